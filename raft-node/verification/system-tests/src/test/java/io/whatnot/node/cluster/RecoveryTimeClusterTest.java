package io.whatnot.node.cluster;

import static io.whatnot.core.state.rules.TtlBounds.USUAL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the nodes' disks say about the length of the next recovery. */
@Tag("slow")
final class RecoveryTimeClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static NamespaceManager connect(TestCluster cluster, Duration sessionTtl) {
        return NamespaceManager.builder()
                .sessionTtl(sessionTtl)
                .requestTimeout(PATIENCE)
                .connect(cluster.endpoints());
    }

    private static TestCluster start(Path folder) throws Exception {
        TestCluster cluster = TestCluster.of(folder, 3);
        cluster.logOnDisk(false);
        cluster.startAll();
        await().atMost(PATIENCE)
                .until(() -> cluster.node(cluster.awaitLeader()).status().getFeatureLevel() == FeatureLevel.NEWEST);
        return cluster;
    }

    private static void awaitOnAllDisks(TestCluster cluster, long millis) {
        for (int node = 0; node < cluster.size(); node++) {
            MetadataFile file = new MetadataFile(cluster.data(node));
            await().atMost(PATIENCE).until(() -> storedTtlMillis(file) == millis);
        }
    }

    private static long storedTtlMillis(MetadataFile file) throws IOException {
        return file.read().orElseThrow().longestTtlMillis();
    }

    /** Restarts all nodes, and returns the time that the recovery has left. */
    private static long restart(TestCluster cluster) throws Exception {
        cluster.stopAll();
        cluster.shortElections();
        cluster.startAll();
        return cluster.node(cluster.awaitLeader()).status().getRecoveryLeftMillis();
    }

    @Test
    void aLongLeaseAndAnEndedLongSessionLeaveAShortRecovery(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = start(folder)) {
            try (NamespaceManager patient = connect(cluster, Duration.ofHours(1))) {
                patient.namespace("n")
                        .lease("/job")
                        .ttl(Duration.ofDays(1))
                        .acquire()
                        .close();
                awaitOnAllDisks(cluster, 1L << 22);
            }
            awaitOnAllDisks(cluster, USUAL_MILLIS);

            assertThat(restart(cluster)).isLessThanOrEqualTo(USUAL_MILLIS);
        }
    }

    @Test
    void anAdministratorEndsALongRecoveryAndTheNextOneIsShort(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = start(folder)) {
            try (NamespaceManager patient = connect(cluster, Duration.ofHours(1))) {
                patient.namespace("n").put("/before", Value.of("1"));
                assertThat(restart(cluster)).isGreaterThan(Duration.ofHours(1).toMillis());
            }

            try (NamespaceManager operator = connect(cluster, Duration.ofSeconds(10))) {
                operator.admin().endRecoveryAcceptingOverlappingLocks();
                operator.namespace("n").put("/after", Value.of("2"));
            }
            awaitOnAllDisks(cluster, USUAL_MILLIS);
        }
    }
}
