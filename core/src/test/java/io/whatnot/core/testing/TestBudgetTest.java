package io.whatnot.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands draw from a budget of their own, as on a machine with two cores. */
@StartsProcesses
@Timeout(300)
@SuppressWarnings("NullAway.Init")
final class TestBudgetTest {
    @TempDir
    private Path folder;

    private final List<Process> commands = new ArrayList<>();

    @AfterEach
    void endAll() throws IOException {
        for (Process command : commands) {
            command.getOutputStream().close();
            command.destroyForcibly();
        }
    }

    @Test
    void threeCommandsRunAtOnceAndAFourthGetsTheShareOfOneThatDies() throws Exception {
        List<Process> running = new ArrayList<>();
        for (String name : List.of("first", "second", "third")) {
            running.add(start("processes", "touch " + name + " && cat"));
        }
        await().until(() -> Stream.of("first", "second", "third").allMatch(name -> Files.exists(folder.resolve(name))));

        Process fourth = start("processes", "test -e dying");
        awaitWaiter();
        Files.createFile(folder.resolve("dying"));
        running.get(0).destroyForcibly();

        assertThat(fourth.waitFor()).isZero();
    }

    @Test
    void aCommandWithAllPermitsRunsAloneAndPassesItsShareAndItsExitCodeOn() throws Exception {
        Process small = start("processes", "touch running && cat && rm running");
        await().until(() -> Files.exists(folder.resolve("running")));

        Process large = start("all", "test ! -e running && test -n \"$" + TestBudget.DRAWN + "\" && exit 7");
        awaitWaiter();
        small.getOutputStream().close();

        assertThat(large.waitFor()).isEqualTo(7);
    }

    /** A waiter holds the first byte of the file. */
    private void awaitWaiter() {
        Path file = folder.resolve("whatnot-tests-" + System.getProperty("user.name"));
        await().until(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                return channel.tryLock(0, 1, false) == null;
            }
        });
    }

    private Process start(String share, String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:ActiveProcessorCount=2",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        Path.of("target/test-classes").toAbsolutePath().toString(),
                        TestBudget.class.getName(),
                        share,
                        "sh",
                        "-c",
                        script)
                .directory(folder.toFile());
        builder.environment().remove(TestBudget.DRAWN);
        Process command = builder.start();
        commands.add(command);
        return command;
    }
}
