package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.node.net.LogLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Proves with Java's flight recorder that nothing blocks the loops of the log. */
@Tag("cluster")
final class LogLoopClusterTest {
    private static final List<String> BLOCKING =
            List.of("FileRead", "FileWrite", "FileForce", "SocketRead", "ThreadSleep", "ThreadPark", "JavaMonitorWait");

    /** Loading a class, writing a line of the node's log, taking a lock, random numbers for TLS, and the loop's end. */
    private static final Pattern ALLOWED = Pattern.compile(
            "ClassLoader\\.|\\.<clinit>|org\\.slf4j\\.|Lock\\.(lock|readLock|writeLock)$|NativePRNG|confirmShutdown");

    /** JRaft opens the small index of the latest snapshot where it finds that a follower needs it. */
    private static final String SNAPSHOT_INDEX = "com.alipay.sofa.jraft.core.Replicator.installSnapshot";

    @TempDir
    Path folder;

    private interface Work {
        void run() throws Exception;
    }

    /** The stacks of all blocking calls that a log's loop has made during the work. */
    private Set<String> blockingCalls(Work work) throws Exception {
        Path file = folder.resolve("recording.jfr");
        try (Recording recording = new Recording()) {
            BLOCKING.forEach(event -> recording
                    .enable("jdk." + event)
                    .withThreshold(Duration.ZERO)
                    .withStackTrace());
            recording.start();
            work.run();
            recording.dump(file);
        }
        return RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getThread() != null && event.getStackTrace() != null)
                .filter(event -> String.valueOf(event.getThread().getJavaName()).matches("whatnot-log-\\d.*"))
                .filter(event -> !awaitsClass(event))
                .map(LogLoopClusterTest::calls)
                .filter(calls -> calls.stream().noneMatch(ALLOWED.asPredicate()) && !calls.contains(SNAPSHOT_INDEX))
                .map(calls -> String.join("\n", calls) + "\n\n")
                .collect(Collectors.toSet());
    }

    /** The JVM waits without a call of {@code wait} while another thread initializes a class. */
    private static boolean awaitsClass(RecordedEvent event) {
        return event.getEventType().getName().endsWith("JavaMonitorWait")
                && calls(event).stream().noneMatch(call -> call.startsWith("java.lang.Object.wait"));
    }

    private static List<String> calls(RecordedEvent event) {
        return event.getStackTrace().getFrames().stream()
                .map(frame -> frame.getMethod().getType().getName() + "."
                        + frame.getMethod().getName())
                .toList();
    }

    @Test
    void theRecorderSeesAWriteAndAPause() throws Exception {
        Runnable blocking = () -> {
            try {
                Files.writeString(folder.resolve("file"), "x");
                LockSupport.parkNanos(1_000_000);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        try (LogLoop loop = new LogLoop(false)) {
            assertThat(blockingCalls(
                            () -> CompletableFuture.runAsync(blocking, loop).join()))
                    .anyMatch(calls -> calls.contains("Files.writeString"))
                    .anyMatch(calls -> calls.contains("parkNanos"));
        }
    }

    @Test
    void neitherCommandsNorSnapshotsNorElectionsBlockALoop() throws Exception {
        ClusterSecret secret = ClusterSecret.create("test");
        try (TestCluster cluster = TestCluster.of(folder, 3, 200)) {
            cluster.logOnDisk(false);
            cluster.secret(secret);

            assertThat(blockingCalls(() -> live(cluster, secret))).isEmpty();
        }
    }

    private static void live(TestCluster cluster, ClusterSecret secret) throws Exception {
        cluster.shortElections();
        cluster.startAll();
        try (NamespaceManager manager =
                NamespaceManager.builder().tls(Tls.secret(secret.text())).connect(cluster.endpoints())) {
            manager.admin().changeSettings(Map.of("valueBytesMax", 200_000L));
            Namespace ns = manager.namespace("n");
            work(ns);
            int follower = (cluster.awaitLeader() + 1) % 3;
            cluster.stop(follower);
            work(ns);
            cluster.start(follower); // it needs a snapshot
            work(ns);
            cluster.awaitSameState();
            manager.admin().transferLeadership("n" + ((cluster.awaitLeader() + 1) % 3 + 1));
            work(ns);
            cluster.stop(cluster.awaitLeader());
            work(ns);
        }
    }

    private static void work(Namespace ns) throws Exception {
        for (int i = 0; i < 200; i++) {
            ns.lease("/locks/" + i).acquire().close();
            ns.put("/elements/" + i, Value.of(i % 100 == 0 ? "x".repeat(200_000) : "x"));
            assertThat(ns.get("/elements/" + i)).isPresent();
        }
    }
}
