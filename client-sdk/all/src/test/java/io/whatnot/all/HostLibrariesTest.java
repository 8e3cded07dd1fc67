package io.whatnot.all;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.all.host.Application;
import io.whatnot.all.host.FixedApplication;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link Application} runs beside the libraries of other people. The working folder is target. */
@StartsProcesses
final class HostLibrariesTest {
    private static final String JAR = System.getProperty("jar");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    private Path runtime = Path.of(System.getProperty("java.home"));
    private Class<?> program = Application.class;

    @Test
    void itWorksAndIsQuietBesideOldVersionsOfItsLibraries() throws Exception {
        String output = run(
                0,
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
                "-cp",
                path("host/*", "jboss/*", JAR, "test-classes", jarOf("slf4j-api"), jarOf("h2")));

        // The last instance rightly warns that the data ends with it.
        assertThat(output.replaceFirst(".*This is the last instance", ""))
                .contains("A new cluster begins")
                .doesNotContain("WARN", "ERROR", "SEVERE", "jraft");
    }

    @Test
    void aFixedListOfInstancesNeedsNoOtherJar() throws Exception {
        program = FixedApplication.class;

        assertThat(run(0, "-cp", path(JAR, "test-classes", jarOf("slf4j-api"), jarOf("slf4j-simple"))))
                .contains("the second gets Optional.empty")
                .doesNotContain("NoClassDefFoundError", "ClassNotFoundException", "WARNING:");
    }

    /** The runtime has only the modules that the jar requires. */
    @Test
    void itWorksInARuntimeFromJlink() throws Exception {
        runtime = folder.resolve("runtime");
        StringWriter errors = new StringWriter();
        int exitCode = ToolProvider.findFirst("jlink")
                .orElseThrow()
                .run(
                        new PrintWriter(errors),
                        new PrintWriter(errors),
                        "--module-path",
                        path(JAR, jarOf("slf4j-api"), jarOf("slf4j-simple")),
                        "--add-modules=io.whatnot.all,org.slf4j.simple",
                        "--output",
                        runtime.toString());
        assertThat(exitCode).as("%s", errors).isZero();

        assertThat(run(0, "-cp", path("test-classes", jarOf("h2"))))
                .contains("A new cluster begins")
                .doesNotContain("jraft");
    }

    @Test
    void itNamesTheSeparateArtifactsInEitherOrder() throws Exception {
        for (String classPath : List.of(path(JAR, separate()), path(separate(), JAR))) {
            assertThat(run(1, "-cp", classPath)).contains("remove or exclude all dependencies of the group io.whatnot");
        }
    }

    private static String separate() {
        String own = Path.of("classes").toAbsolutePath().toString();
        return path(entries().filter(entry -> !entry.equals(own)).toArray(String[]::new));
    }

    private static String jarOf(String artifact) {
        return entries()
                .filter(entry -> entry.contains(File.separator + artifact + File.separator))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<String> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    private static String path(String... entries) {
        return String.join(File.pathSeparator, entries);
    }

    private String run(int exitCode, String... flags) throws Exception {
        ProcessBuilder java = new ProcessBuilder(
                runtime.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + folder);
        java.command().addAll(List.of(flags));
        java.command().add(program.getName());
        java.command().addAll(FreePorts.pairs(2));
        Path log = folder.resolve("log");
        Process process =
                java.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process.waitFor(3, TimeUnit.MINUTES);
        assertThat(process.destroyForcibly().waitFor())
                .as("%s", Files.readString(log))
                .isEqualTo(exitCode);
        return Files.readString(log);
    }
}
