package io.whatnot.node.members.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.TestSize;
import io.whatnot.node.raft.jraft.JRaftOptions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a log runs on its loop, and what it keeps off it. */
@Timeout(60)
@StartsProcesses
final class RaftLogLoopTest extends WithLogs {
    @Test
    void aHeartbeatIsNotQuickIfItsTermIsNewOrTheNodeIsFarBehind() throws IOException {
        RaftLog log = open("shop", "n1");
        assertThat(log.replica().isQuick(heartbeat(0, 0)))
                .as("before the start")
                .isFalse();
        Told told = start(log);
        awaitLeading(told);

        assertThat(log.replica().isQuick(heartbeat(told.term, 10))).isTrue();
        assertThat(log.replica().isQuick(heartbeat(told.term + 1, 10))).isFalse();
        assertThat(log.replica().isQuick(heartbeat(told.term, JRaftOptions.QUEUE_SIZE)))
                .isFalse();
    }

    @Test
    void noHeartbeatIsQuickWhileTheMetadataIsWritten() throws Exception {
        RaftLog log = open("shop", "n1");
        Told told = start(log);
        awaitLeading(told);
        log.append(told.term, new byte[1], () -> {});
        await().until(() -> told.applied.size() == 1 && log.replica().isQuick(heartbeat(told.term, 0)));
        Path stalledDisk = folder.resolve("raft-metadata.new");
        assertThat(new ProcessBuilder("mkfifo", stalledDisk.toString()).start().waitFor())
                .isZero();

        log.raiseStoredTtl(3_600_000, () -> {});

        try {
            await().until(() -> !log.replica().isQuick(heartbeat(told.term, 0)));
        } finally {
            try (InputStream written = Files.newInputStream(stalledDisk)) {
                Files.delete(stalledDisk);
                written.readAllBytes();
            }
        }
        await().until(() -> log.replica().isQuick(heartbeat(told.term, 0)));
    }

    @Test
    void noHeartbeatIsQuickIfTheLogIsOnDisk() throws IOException {
        onDisk = true;
        RaftLog log = open("shop", "n1");
        Told told = start(log);
        awaitLeading(told);

        assertThat(log.replica().isQuick(heartbeat(told.term, 0))).isFalse();
    }

    private static AppendEntriesRequest heartbeat(long term, long committedIndex) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setCommittedIndex(committedIndex)
                .buildPartial();
    }

    @Test
    void aNodeThatIsFarBehindWhenASnapshotIsDueGoesOnApplying() throws IOException {
        snapshotBytes = 1 << 16;
        RaftLog log = open("shop", "n1");
        Told told = start(log);
        awaitLeading(told);
        log.append(told.term, new byte[1], () -> {});
        await().until(() -> told.applied.size() == 1);
        told.applied.clear();
        try {
            holdBack(List.of(told), log);
            // Entries that are committed one by one take one place each in the queue of the apply thread.
            for (int i = 1; i < JRaftOptions.QUEUE_SIZE; i++) {
                long last = log.entries().getLastLogIndex();
                log.append(told.term, new byte[100], () -> {});
                while (log.entries().getLastLogIndex() == last
                        && !Thread.currentThread().isInterrupted()) {
                    LockSupport.parkNanos(10_000);
                }
            }
        } finally {
            told.mayApply.complete(true);
        }

        await().atMost(Duration.ofSeconds(20)).until(() -> told.applied.size() == JRaftOptions.QUEUE_SIZE);
        await().atMost(Duration.ofSeconds(20)).until(() -> log.counters().getOrDefault("snapshots", 0L) > 0);
    }

    @Test
    void aCommandThatHoldsUpTheLoopsOfAMajorityCostsNoLeadership() throws Exception {
        Map<Told, RaftLog> nodes = startThree();
        Told leader = awaitLeader(nodes);
        RaftLog leading = Objects.requireNonNull(nodes.get(leader));
        long term = leader.term;
        List<Told> all = List.copyOf(nodes.keySet());
        await().until(() -> {
            int before = leader.applied.size();
            leading.append(term, new byte[1], () -> {});
            await().until(() -> all.stream().allMatch(told -> told.applied.size() > before));
            return all.stream().allMatch(told -> told.isOnLoop);
        });
        try {
            all.forEach(told -> told.mayApply = new CompletableFuture<>());
            leading.append(term, new byte[1], () -> {});
            // A heartbeat tells of the commit, but only a follower whose acknowledgement the leader has read.
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> all.stream()
                                    .filter(told -> told.mayApply.getNumberOfDependents() > 0)
                                    .count()
                            >= 2);

            assertThat(all).anyMatch(told -> told.isOnLoop);
            await().during(Duration.ofSeconds(4))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> leading.role().equals("leader")
                            && nodes.values().stream().allMatch(log -> log.term() == term));
        } finally {
            all.forEach(told -> told.mayApply.complete(true));
        }
    }

    @Test
    void aSmallEntryIsAppliedOnTheLoopAndALargeOneBesideIt() throws IOException {
        RaftLog log = open("shop", "n1");
        Told told = start(log);
        awaitLeading(told);

        log.append(told.term, new byte[BACKLOG_BYTES], () -> {});
        await().until(() -> told.applied.size() == 1);
        assertThat(told.isOnLoop).isFalse();

        // An entry may also be applied beside the loop while the metadata is written.
        await().until(() -> {
            log.append(told.term, new byte[1], () -> {});
            return told.isOnLoop;
        });
    }

    @Test
    @Timeout(300)
    void aFollowerThatLacksTheWholeLogCostsNoLeadership() throws IOException {
        int entries = TestSize.of(100_000, 1_000_000);
        snapshotEntries = 2 * entries;
        snapshotBytes = 200 << 20;
        System.gc(); // what earlier tests have left would cause a long pause when the logs are large
        Map<Told, RaftLog> nodes = startThree();
        Told leader = awaitLeader(nodes);
        RaftLog leading = Objects.requireNonNull(nodes.get(leader));
        long term = leader.term;
        Told behind =
                nodes.keySet().stream().filter(told -> told.term == 0).findAny().orElseThrow();
        Objects.requireNonNull(nodes.remove(behind)).close();
        while (leader.applied.size() < entries) {
            appendAndAwait(leading, leader, 1_000);
        }

        startAmong(nodes, behind.name);

        await().atMost(Duration.ofMinutes(2)).until(() -> {
            appendAndAwait(leading, leader, 1);
            return nodes.keySet().stream().allMatch(told -> told.applied.size() >= entries);
        });
        assertThat(leading.role()).isEqualTo("leader");
        assertThat(nodes.values()).allMatch(log -> log.term() == term);
    }

    private static void appendAndAwait(RaftLog leading, Told leader, int entries) {
        int expected = leader.applied.size() + entries;
        for (int i = 0; i < entries; i++) {
            leading.append(leader.term, new byte[1], () -> {});
        }
        await().pollInterval(Duration.ofMillis(1)).until(() -> leader.applied.size() >= expected);
    }

    @Test
    void anotherVersionOfJRaftKeepsItsThreadsAndTheLogSaysSo() throws Exception {
        Path classes = folder.resolve("classes");
        Path description = classes.resolve("META-INF/maven/com.alipay.sofa/jraft-core/pom.properties");
        Files.createDirectories(description.getParent());
        Files.writeString(description, "version=1.5.0");

        Process other = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classes + File.pathSeparator + System.getProperty("java.class.path"),
                        Alone.class.getName(),
                        folder.resolve("data").toString())
                .redirectErrorStream(true)
                .start();

        try {
            assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("JRaft keeps its own threads", "use jraft-core 1.4.1", "applied 100, on the loop: false");
        } finally {
            other.destroyForcibly();
        }
    }

    /** A process with one log. */
    static final class Alone extends WithLogs {
        public static void main(String[] arguments) throws IOException {
            Alone logs = new Alone();
            logs.folder = Path.of(arguments[0]);
            try {
                RaftLog log = logs.open("shop", "n1");
                Told told = start(log);
                awaitLeading(told);
                appendAndAwait(log, told, 100);
                System.out.println("applied " + told.applied.size() + ", on the loop: " + told.isOnLoop);
            } finally {
                System.exit(0);
            }
        }
    }
}
