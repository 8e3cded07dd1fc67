package io.whatnot.node.cluster;

import static com.google.common.io.RecursiveDeleteOption.ALLOW_INSECURE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot that comes from a leader whose disk has changed a byte of it. */
@Timeout(120)
@Tag("slow")
final class DamagedSnapshotClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest(name = "log on disk: {0}")
    @ValueSource(booleans = {false, true})
    void aNodeRefusesADamagedSnapshotAndTakesTheNextOne(boolean onDisk) throws Exception {
        cluster = TestCluster.of(folder, 3, 100);
        cluster.logOnDisk(true);
        cluster.startAll();
        int leader = cluster.awaitLeader();
        int behind = (leader + 1) % 3;
        // On a busy machine, either of them may lead by the time that the snapshot is sent.
        List<Integer> senders = List.of(leader, (leader + 2) % 3);
        try (NamespaceManager client = cluster.connect("client")) {
            Namespace ns = client.namespace("shop");
            cluster.stop(behind);
            List<Path> images = freshSnapshots(ns, senders);
            for (Path image : images) {
                byte[] bytes = Files.readAllBytes(image);
                bytes[bytes.length - 3] ^= 1; // of its checksum
                Files.write(image, bytes);
            }

            if (onDisk) {
                cluster.start(behind);
                await().atMost(PATIENCE).until(() -> !cluster.fatal(behind).isEmpty());
                assertThat(cluster.fatal(behind).get(0))
                        .contains("is damaged and was not used (its image is damaged or can't be read: the"
                                + " image is damaged: its checksum is ");
            } else {
                removeLog(behind);
                cluster.logOnDisk(false);
                PrintStream original = System.err;
                ByteArrayOutputStream log = new ByteArrayOutputStream();
                System.setErr(new PrintStream(log, true, UTF_8));
                try {
                    cluster.start(behind);
                    await().atMost(PATIENCE)
                            .until(() -> log.toString(UTF_8).contains("the image is damaged: its checksum is"));
                } finally {
                    System.setErr(original);
                }
                assertThat(cluster.fatal(behind)).isEmpty();
            }
            assertThat(cluster.node(behind).engine().state().elements().namespaces())
                    .isEmpty();
            assertThat(senders).flatMap(cluster::fatal).isEmpty();
            cluster.stop(behind);
            write(ns, 250);
            for (int sender : senders) {
                await().atMost(PATIENCE)
                        .until(() -> images.stream().noneMatch(Files::exists)
                                && image(sender).isPresent());
            }
            if (onDisk) {
                removeLog(behind); // as the error says
            }
            cluster.start(behind);
            cluster.awaitLeader();
            cluster.awaitSameState();
        }
    }

    private void removeLog(int node) throws IOException {
        MoreFiles.deleteRecursively(cluster.data(node).resolve("raft-log"), ALLOW_INSECURE);
    }

    private static void write(Namespace ns, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            ns.put("/" + i, Value.of("x"));
        }
    }

    /** Writes until each node has cut its log at a snapshot, and has just made another, which stays for a while. */
    private List<Path> freshSnapshots(Namespace ns, List<Integer> nodes) throws Exception {
        write(ns, 250);
        for (int i = 0; i < 100; i++) {
            write(ns, 20);
            long applied = nodes.stream().mapToLong(this::applied).max().orElseThrow();
            List<Path> fresh = new ArrayList<>();
            for (int node : nodes) {
                image(node).filter(image -> applied - index(image) < 50).ifPresent(fresh::add);
            }
            if (fresh.size() == nodes.size()) {
                return fresh;
            }
        }
        throw new AssertionError("no snapshot was made of 2,000 entries");
    }

    private long applied(int node) {
        return cluster.node(node).engine().status().getAppliedIndex();
    }

    private static long index(Path image) {
        String name = image.resolveSibling(".").normalize().getFileName().toString();
        return Long.parseLong(name.substring("snapshot_".length()));
    }

    /** A node's snapshot, if it has one of at least the 250th entry and makes none. */
    private Optional<Path> image(int node) throws IOException {
        try (Stream<Path> all =
                Files.list(cluster.data(node).resolve("raft-log").resolve("snapshots"))) {
            List<Path> images = all.map(each -> each.resolve("image")).toList();
            return images.size() == 1 && images.get(0).toString().contains("snapshot_") && index(images.get(0)) >= 250
                    ? Optional.of(images.get(0))
                    : Optional.empty();
        }
    }
}
