package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code lock} as a process, with a process of its own below it. */
@Timeout(120)
@StartsProcesses
final class LockProcessTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    private final List<Process> locks = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        cluster = new SmallCluster(folder.resolve("cluster"), 1);
    }

    @AfterEach
    void stop() {
        for (Process lock : locks) {
            lock.descendants().forEach(ProcessHandle::destroyForcibly);
            lock.destroyForcibly().onExit().join();
        }
        cluster.close();
    }

    @Test
    void whenTheLockIsLostTheCommandIsAskedToStopAndKilledAfterTheGraceAndTheExitCodeSaysSo() throws Exception {
        Locked obedient = lock("obedient", "trap 'echo stopped > obedient.told; exit 0' TERM");
        Locked deaf = lock("deaf", "trap 'echo no > deaf.told' TERM");

        cluster.close(); // so that nobody knows any more who holds what

        for (Locked locked : List.of(obedient, deaf)) {
            assertThat(locked.lock.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(locked.lock.exitValue()).isEqualTo(76);
            assertThat(ProcessHandle.of(locked.command)).isEmpty();
            assertThat(locked.output()).contains("is lost").doesNotContain("Exception");
        }
        assertThat(folder.resolve("obedient.told")).hasContent("stopped");
        assertThat(folder.resolve("deaf.told")).hasContent("no");
    }

    @Test
    void whenLockIsAskedToStopTheCommandIsTooAndTheLockIsReleasedAtOnce() throws Exception {
        Locked locked = lock("job", "trap 'echo stopped > job.told; exit 0' TERM");
        try (NamespaceManager other = NamespaceManager.connect(cluster.endpoints())) {
            assertThat(other.namespace("default").lease("/job").tryAcquire()).isEmpty();

            locked.lock.destroy();

            assertThat(locked.lock.waitFor(15, TimeUnit.SECONDS)).isTrue();
            assertThat(locked.lock.exitValue()).isEqualTo(143);
            assertThat(folder.resolve("job.told")).hasContent("stopped");
            assertThat(ProcessHandle.of(locked.command)).isEmpty();
            Optional<LeaseContext> next =
                    other.namespace("default").lease("/job").tryAcquire();
            assertThat(next).as("nobody has to wait for a session to run out").isPresent();
            assertThat(locked.output()).doesNotContain("Exception");
        }
    }

    @Test
    void noProcessOfTheCommandOutlivesTheLockNotEvenOrphansAndThoseInSessionsOfTheirOwn() throws Exception {
        Locked revoked = lock("revoked", BACKGROUND);
        Locked stopped = lock("stopped", BACKGROUND);
        try (NamespaceManager other = NamespaceManager.connect(cluster.endpoints())) {
            Namespace namespace = other.namespace("default");
            LeaseId lease =
                    namespace.locks("/revoked", Scope.ELEMENT).held().get(0).id();

            other.admin().revoke(lease);
            stopped.lock.destroy();

            for (Locked locked : List.of(revoked, stopped)) {
                assertThat(locked.lock.waitFor(20, TimeUnit.SECONDS)).isTrue();
                assertThat(locked.background()).hasSize(3).noneMatch(pid -> isRunning(pid));
            }
            assertThat(revoked.lock.exitValue()).isEqualTo(76);
            assertThat(stopped.lock.exitValue()).isEqualTo(143);
        }
    }

    @Test
    void aWaitingCommandThatIsStoppedLeavesTheQueueAtOnce() throws Exception {
        try (NamespaceManager other = NamespaceManager.connect(cluster.endpoints());
                LeaseContext held = other.namespace("default").lease("/job").acquire()) {
            Process waiter = start("waiter", List.of("/job", "--", "touch", "never"));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> other.namespace("default")
                                    .locks("/job", Scope.ELEMENT)
                                    .waiting()
                                    .size()
                            == 1);

            waiter.destroy();

            assertThat(waiter.waitFor(15, TimeUnit.SECONDS)).isTrue();
            assertThat(other.namespace("default").locks("/job", Scope.ELEMENT).waiting())
                    .isEmpty();
            assertThat(held.isHeld()).isTrue();
            assertThat(Files.readString(folder.resolve("waiter.output"))).doesNotContain("SESSION", "Exception");
            assertThat(folder.resolve("never")).doesNotExist();
        }
    }

    @Test
    void aWatchEndsWhenNobodyReadsItsOutput() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\" -r --state / | head -n 1", "sh"));
        command.addAll(whatnot("watch"));
        try (NamespaceManager other = NamespaceManager.connect(cluster.endpoints())) {
            other.namespace("default").put("/first", Value.of("x"));
            Process watch = start("watch", command, List.of());
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                other.namespace("default").put("/next", Value.of("x"));
                return !watch.isAlive();
            });
            assertThat(Files.readString(folder.resolve("watch.output")))
                    .hasLineCount(1)
                    .contains("/");
        }
    }

    @Test
    void inALocaleThatCannotReadThePathNothingIsLocked() throws Exception {
        List<String> ran = new ArrayList<>();
        for (String locale : List.of("C", "C.UTF-8")) {
            Path script = folder.resolve("script-" + locale);
            Files.writeString(
                    script, "exec \"$@\" /gr\u00f6\u00dfe sh -c 'echo $0 > ran-" + locale + "' gr\u00f6\u00dfe\n");
            List<String> command = new ArrayList<>(List.of("env", "LC_ALL=" + locale, "sh", script.toString()));
            command.addAll(whatnot("lock"));
            Process process = start(locale, command, List.of());
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            ran.add(process.exitValue() + " " + Files.exists(folder.resolve("ran-" + locale)));
        }
        assertThat(ran).containsExactly("2 false", "0 true");
        assertThat(Files.readString(folder.resolve("C.output"))).contains("set LC_ALL=C.UTF-8");
        assertThat(folder.resolve("ran-C.UTF-8")).hasContent("gr\u00f6\u00dfe");
    }

    /** Starts a child, an orphan, and an orphan in a session of its own; the ids of all three are in {@code $0.background}. */
    private static final String BACKGROUND = "sleep 1000 & echo $! >> $0.background;"
            + " sh -c 'sleep 1000 & echo $! >> $0.background' $0;"
            + " sh -c 'setsid sleep 1000 & echo $! >> $0.background' $0";

    private static boolean isRunning(String pid) {
        return ProcessHandle.of(Long.parseLong(pid))
                .map(process -> process.info().command().isPresent()) // a zombie has none
                .orElse(false);
    }

    /**
     * A command under a lock.
     *
     * @param lock the process of {@code whatnot lock}
     * @param command the process below it
     * @param file what the former prints
     */
    private record Locked(Process lock, long command, Path file) {
        String output() throws IOException {
            return Files.readString(file);
        }

        List<String> background() throws IOException {
            return Files.readAllLines(Path.of(file.toString().replace(".output", ".background")));
        }
    }

    /** Runs a shell, which begins so and goes on for ever, under the lock of that name; returns once it runs. */
    private Locked lock(String name, String beginning) throws IOException {
        Process lock = start(
                name,
                List.of(
                        "--grace",
                        "2",
                        "/" + name,
                        "--",
                        "sh",
                        "-c",
                        beginning + "; echo $$ > " + name + ".pid; while :; do sleep 0.1; done",
                        name));
        Path pid = folder.resolve(name + ".pid");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> Files.exists(pid) && Files.readString(pid).endsWith("\n"));
        return new Locked(lock, Long.parseLong(Files.readString(pid).strip()), folder.resolve(name + ".output"));
    }

    private Process start(String name, List<String> arguments) throws IOException {
        return start(name, whatnot("lock"), arguments);
    }

    /** Starts a process whose output goes into a file of that name. */
    private Process start(String name, List<String> command, List<String> arguments) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(arguments);
        Process process = new ProcessBuilder(all)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name + ".output").toFile())
                .start();
        locks.add(process);
        return process;
    }

    /** The command line, connected to the cluster. */
    private List<String> whatnot(String name) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--"))
                .forEach(command::add);
        command.addAll(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Whatnot.class.getName()));
        command.addAll(List.of("-c", cluster.endpoints(), name));
        return command;
    }
}
