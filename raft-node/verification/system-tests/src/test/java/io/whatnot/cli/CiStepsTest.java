package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.StartsProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The functions behind .ci/run, with steps that only print what Maven and the checks would. */
@EnabledOnOs(OS.LINUX)
@StartsProcesses
@Timeout(120)
@SuppressWarnings("NullAway.Init")
final class CiStepsTest {
    private static final String MAVEN = """
            [ERROR] Tests run: 3, Failures: 1, Errors: 1, Skipped: 0, Time elapsed: 2.0 s <<< FAILURE! -- in io.whatnot.ChurnTest
            [ERROR] io.whatnot.ChurnTest.theDataSurvives(int, Path)[2] -- Time elapsed: 1.2 s <<< FAILURE!
            java.lang.AssertionError: repeat with -Dchurn.seeds=1 -Dseed=17
            \tat org.junit.Assertions.fail(Assertions.java:3)
            \tat io.whatnot.ChurnTest.check(ChurnTest.java:40)
            \tat io.whatnot.ChurnTest.theDataSurvives(ChurnTest.java:20)
            [ERROR] io.whatnot.ChurnTest.executionError -- Time elapsed: 2.0 s <<< ERROR!
            java.lang.IllegalStateException: ChurnTest has left behind a TestCluster
            [WARNING] Tests run: 1, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 0.1 s -- in io.whatnot.ConsoleTest
            [ERROR] Tests run: 4, Failures: 1, Errors: 1, Skipped: 1
            [ERROR] Crashed tests:
            [ERROR] io.whatnot.HeapTest
            [INFO] BUILD SUCCESS
            """;

    @TempDir
    private Path folder;

    private record Run(int code, String output) {}

    @Test
    void theWorkflowForGitHubNamesEachStepOnce() throws Exception {
        List<String> steps = Files.readAllLines(Path.of("../../../.ci/run")).stream()
                .filter(line -> line.startsWith("step "))
                .map(line -> line.split(" +", -1)[1])
                .filter(step -> !List.of("packages", "engine", "install").contains(step)) // the others need them
                .toList();

        assertThat(Files.readAllLines(Path.of("../../../.github/workflows/ci.yml")))
                .filteredOn(line -> line.matches(" {10}- [a-z -]+"))
                .flatMap(line -> List.of(line.substring(12).split(" ", -1)))
                .containsExactlyInAnyOrderElementsOf(steps);
    }

    @Test
    void aRunGoesOnAfterFailuresAndListsEachWithItsSeedItsCommandAndItsCause() throws Exception {
        Files.writeString(folder.resolve("maven"), MAVEN);

        Run run = run("""
                steps_of_plain_tests=verify
                step verify     first - cat maven
                step simulation idle  - 'echo "Again: scripts/checks/simulate --seed 9 --seeds 1"; exit 1'
                step faults     plain - false --seed 5
                step api        plain - true
                """);

        assertThat(run.code).isOne();
        assertThat(run.output).containsPattern("api +passed").endsWith("""
                        == The failures, each with the command that repeats it
                        verify: ChurnTest.theDataSurvives, seed 17
                            scripts/test ChurnTest.theDataSurvives -Dchurn.seeds=1 -Dseed=17
                            | java.lang.AssertionError: repeat with -Dchurn.seeds=1 -Dseed=17
                            | at io.whatnot.ChurnTest.check(ChurnTest.java:40)
                        verify: ChurnTest
                            scripts/test ChurnTest
                            | java.lang.IllegalStateException: ChurnTest has left behind a TestCluster
                        verify: ConsoleTest (skipped)
                            scripts/test ConsoleTest
                        verify: HeapTest (crashed)
                            scripts/test HeapTest
                        simulation: see target/ci/simulation.log, seed 9
                            scripts/checks/simulate --seed 9 --seeds 1
                        faults: see target/ci/faults.log, seed 5
                            .ci/run faults
                        1 passed, 2 failed, 1 skipped
                        """);
    }

    @Test
    void aFailedBuildStopsOnlyTheStepsThatNeedIt() throws Exception {
        Run run = run("""
                step install first -       false
                step api     plain install touch api
                step lint    plain -       touch lint
                """);

        assertThat(run.code).isOne();
        assertThat(run.output)
                .contains("api: it has not run, because install has failed or the run was interrupted\n")
                .contains("    .ci/run api");
        assertThat(folder.resolve("api")).doesNotExist();
        assertThat(folder.resolve("lint")).exists();
    }

    @Test
    void aNamedStepRunsWithOnlyWhatItNeeds() throws Exception {
        String steps = """
                step packages first -        touch packages
                step verify   first packages false
                step install  first packages test -e packages
                step api      plain install  touch api
                """;

        assertThat(run(steps, "api").code).isZero();
        assertThat(folder.resolve("api")).exists();
        assertThat(run(steps, "apis"))
                .isEqualTo(
                        new Run(
                                2,
                                "\"apis\" is no step of CI. The steps are: packages verify install api. To run all, name none.\n"));
    }

    @Test
    void aSecondRunInOneCheckoutIsRefusedAndALostLogIsAFailure() throws Exception {
        Run second = run("""
                step api plain - true
                exec 8<.; flock 8
                """);
        assertThat(second.code).isEqualTo(2);
        assertThat(second.output).startsWith("CI runs in this checkout already");

        assertThat(run("step api plain - rm target/ci/api.log\n").code).isOne();
    }

    private Run run(String steps, String... names) throws Exception {
        String script = "set -euo pipefail; . \"$0/steps\"; . \"$0/report\"\n" + steps
                + "choose_steps \"$@\"; run_steps; report";
        List<String> command = new ArrayList<>(List.of(
                "bash", "-c", script, Path.of("../../../.ci").toAbsolutePath().toString()));
        command.addAll(List.of(names));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }
}
