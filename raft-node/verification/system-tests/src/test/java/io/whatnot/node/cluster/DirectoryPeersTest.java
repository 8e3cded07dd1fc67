package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Processes with {@code Peers.directory}. Their fence is so long that a test which had to wait for it would fail. */
@Tag("slow")
@Timeout(600)
@StartsProcesses
final class DirectoryPeersTest {
    private static final ConditionFactory SOON = await().atMost(Duration.ofMinutes(2));

    private final List<NodeProcess> started = new ArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temporary;

    /** Asks for a lock, and keeps it. The arguments are the directory and the endpoint. */
    public static void main(String[] arguments) throws Exception {
        NamespaceManager whatnot = NamespaceManager.builder()
                .cluster("shop")
                .sessionTtl(Duration.ofMinutes(10))
                .requestTimeout(Duration.ofMinutes(2))
                .withPeers(Peers.directory(Path.of(arguments[0])).fenceAfter(Duration.ofMinutes(10)))
                .withAddress(arguments[1])
                .build();
        var _ = whatnot.namespace("app")
                .lease("/job")
                .onQueued(_ -> IO.println("QUEUED"))
                .acquireAsync()
                .thenAccept(lease -> IO.println("LOCKED " + lease.token()));
        IO.readln();
        Runtime.getRuntime().halt(0);
    }

    @AfterEach
    void close() {
        started.forEach(NodeProcess::close);
    }

    private NodeProcess start() throws IOException {
        NodeProcess process = NodeProcess.start(
                temporary.resolve(started.size() + ".log"),
                DirectoryPeersTest.class,
                List.of("-Djava.io.tmpdir=" + temporary, "-Dorg.slf4j.simpleLogger.defaultLogLevel=info"),
                List.of(
                        temporary.resolve("peers").toString(),
                        FreePorts.pairs(1).get(0)));
        started.add(process);
        return process;
    }

    /** Returns the token of the only holder, once all others wait for the lock. */
    private static long tokenAmong(List<NodeProcess> processes) {
        SOON.untilAsserted(() -> assertThat(processes)
                .allSatisfy(each -> assertThat(each.output()).containsAnyOf("LOCKED ", "QUEUED")));
        List<String> grants = processes.stream()
                .flatMap(each -> each.output().lines())
                .filter(line -> line.startsWith("LOCKED "))
                .toList();
        assertThat(grants).hasSize(1);
        return Long.parseLong(grants.getFirst().substring("LOCKED ".length()));
    }

    /** On these ports, a first start could not find its neighbours. So it begins with the record of a cluster that has ended. */
    @BeforeEach
    void found() throws Exception {
        try (NamespaceManager first = NamespaceManager.builder()
                .cluster("shop")
                .requestTimeout(Duration.ofMinutes(2))
                .withPeers(Peers.directory(temporary.resolve("peers")).fenceAfter(Duration.ofSeconds(5)))
                .withAddress(FreePorts.pairs(1).get(0))
                .build()) {
            first.namespace("app").lease("/job").acquire().close();
        }
    }

    @Test
    void afterACrashOfAllInstancesTheNextWaitNeitherForTheFenceNorForTheOldSessions() throws Exception {
        List<NodeProcess> killed = List.of(start(), start());
        long token = tokenAmong(killed);
        for (NodeProcess each : killed) {
            each.kill();
        }

        List<NodeProcess> next = List.of(start(), start());

        assertThat(tokenAmong(next)).isGreaterThan(token);
    }

    @Test
    void afterACrashOfAMajorityTheRecoveryLastsUntilAllLivingProcessesHaveReportedTheirLeases() throws Exception {
        List<NodeProcess> members = new ArrayList<>();
        while (members.size() < 3) {
            members.add(start());
            tokenAmong(members);
        }
        NodeProcess holder = members.getFirst();
        SOON.ignoreExceptions().until(() -> voters() == 3);

        NodeProcess next;
        // As an instance in another container that is paused, and has no vote.
        Path ofSilent = temporary.resolve("peers/shop/whatnot-process-1-1-0123456789000001-local.lock");
        try (FileChannel silent = FileChannel.open(ofSilent, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            silent.lock();
            members.get(1).kill();
            members.get(2).kill();
            SOON.untilAsserted(() -> assertThat(holder.output()).contains("A recovery is under way"));
            next = start();
            SOON.until(() -> next.output().contains("connected to"));
            Thread.sleep(3_000);
            assertThat(holder.output()).doesNotContain("The recovery has ended");
        }

        tokenAmong(List.of(holder, next));
    }

    private long voters() throws IOException {
        try (Stream<Path> files = Files.list(temporary.resolve("peers/shop/record"))) {
            Path text = files.filter(file -> file.toString().endsWith(".txt"))
                    .findAny()
                    .orElseThrow();
            return Files.readAllLines(text).stream()
                    .filter(line -> line.startsWith("voters"))
                    .count();
        }
    }

    @Test
    void aNewcomerWaitsForTheLockAlthoughTheDirectoryWasDeleted() throws Exception {
        NodeProcess holder = start();
        tokenAmong(List.of(holder));

        SOON.ignoreExceptions().until(() -> {
            MoreFiles.deleteRecursively(temporary.resolve("peers"), RecursiveDeleteOption.ALLOW_INSECURE);
            return true;
        });

        tokenAmong(List.of(holder, start()));
    }
}
