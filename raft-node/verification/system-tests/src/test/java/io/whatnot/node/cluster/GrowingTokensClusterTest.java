package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Recovered;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens of a cluster that takes the place of another one. */
@Tag("slow")
@Timeout(300)
final class GrowingTokensClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void freshRaisesTokensIfOneFounderHasItsMetadataAndErasesOnlyOnce(boolean onDisk) throws Exception {
        try (TestCluster cluster = TestCluster.startToGrow(folder, 3, 3, 0, onDisk)) {
            List<Recovered> told = new CopyOnWriteArrayList<>();
            try (NamespaceManager client = builder().onRecovered(told::add).connect(cluster.endpoints())) {
                client.admin().raiseTokensAbove(Revision.startOf(20));
                client.namespace("old").put("/a", Value.of("x"));
                long before = token(cluster);
                await().atMost(PATIENCE)
                        .until(() -> cluster.node(2).engine().state().epoch() == 21);
                cluster.stopAll();
                cluster.shortElections();
                cluster.emptyDisk(0);
                cluster.emptyDisk(1);
                told.clear();

                cluster.fresh(true);
                cluster.startAll();

                assertThat(token(cluster)).isGreaterThan(before);
                assertThat(client.namespace("old").exists("/a")).isFalse();
                client.namespace("new").put("/a", Value.of("x"));
                await().atMost(PATIENCE).until(() -> !told.isEmpty());
                assertThat(told).extracting(Recovered::epoch).containsExactly(0L);
            }

            String id = cluster.node(0).status().getClusterId();
            long before = token(cluster);
            cluster.stopAll();
            cluster.shortElections();
            cluster.startAll();
            assertThat(cluster.node(0).status().getClusterId()).isEqualTo(id);
            assertThat(token(cluster)).isGreaterThan(before);
            try (NamespaceManager client = connect(cluster)) {
                assertThat(client.namespace("new").exists("/a")).isEqualTo(onDisk);
            }
        }
    }

    @Test
    void aRestoreExceedsLaterEpochsOfTheOldClusterAndALossOfMemoryExceedsThat() throws Exception {
        Path file = folder.resolve("backup");
        long old;
        try (TestCluster cluster = TestCluster.startToGrow(folder.resolve("old"), 1, 1, 0, false)) {
            try (NamespaceManager client = connect(cluster);
                    OutputStream out = Files.newOutputStream(file)) {
                client.namespace("shop").put("/a", Value.of("x"));
                token(cluster);
                client.admin().backup(out);

                long term = cluster.node(0).status().getTerm();
                assertThat(client.admin().restore(file).notes()).isEmpty();
                assertThat(cluster.node(0).status().getTerm())
                        .as("its own backup")
                        .isEqualTo(term);
                assertThat(Revision.epochOf(token(cluster))).isZero();
            }
            cluster.stopAll();
            cluster.shortElections();
            cluster.startAll();
            old = token(cluster);
            assertThat(Revision.epochOf(old)).isPositive();
        }
        try (TestCluster cluster = TestCluster.startToGrow(folder.resolve("new"), 3, 3, 0, false)) {
            long restored;
            try (NamespaceManager client = connect(cluster);
                    LeaseContext held = client.namespace("locks").lease("/held").acquire()) {
                await().atMost(PATIENCE)
                        .until(() -> cluster.running().stream()
                                .allMatch(node -> node.engine().state().isFounded()));
                cluster.stop((cluster.awaitLeader() + 1) % 3);
                assertThat(client.admin().restore(file).notes()).isEmpty();
                restored = token(cluster);
                assertThat(restored).isGreaterThan(old);
                assertThat(held.isHeld()).isTrue();

                client.admin().restore(file);
                assertThat(Revision.epochOf(token(cluster))).as("repeated").isEqualTo(Revision.epochOf(restored));
            }
            cluster.stopAll();
            cluster.shortElections();
            cluster.startAll();
            assertThat(token(cluster)).isGreaterThan(restored);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {8_700, 499_799})
    @Tag("thorough")
    void serversExceedTheBackupOfAnElasticCluster(long epoch) throws Exception {
        long old = Revision.startOf(epoch) + (3_599L << 32);
        Path file = Files.writeString(folder.resolve("backup"), """
                {"backup":"whatnot","version":1,"clusterId":"00000000000000ab","term":2,"epoch":%d,"revision":%d}
                {"namespace":"shop"}
                {"end":2}
                """.formatted(epoch, old));
        try (TestCluster cluster = TestCluster.startToGrow(folder.resolve("new"), 3, 3, 0, false)) {
            long restored;
            try (NamespaceManager client = connect(cluster)) {
                await().atMost(PATIENCE)
                        .until(() -> cluster.running().stream()
                                .allMatch(node -> node.engine().state().isFounded()));
                assertThat(client.admin().restore(file).notes()).isEmpty();
                restored = token(cluster);
                assertThat(restored).isGreaterThan(old);
            }
            cluster.stopAll();
            cluster.shortElections();
            cluster.startAll();
            assertThat(token(cluster)).isGreaterThan(restored);
        }
    }

    @Test
    void aBackupWithoutItsOriginRaisesTokensOnlyInAClusterWithoutData() throws Exception {
        Path file = Files.writeString(folder.resolve("backup"), """
                {"backup":"whatnot","version":1}
                {"namespace":"shop"}
                {"end":2}
                """);
        try (TestCluster cluster = TestCluster.start(folder, 1);
                NamespaceManager client = connect(cluster)) {
            await().atMost(PATIENCE)
                    .until(() -> cluster.node(0).engine().state().isFounded());
            client.namespace("shop").put("/a", Value.of("x"));
            assertThat(client.admin().restore(file).notes())
                    .singleElement()
                    .asString()
                    .contains("not raised", "raise-tokens");
            assertThat(Revision.epochOf(token(cluster))).isZero();

            client.namespace("shop").delete("/a");
            assertThat(client.admin().restore(file).notes())
                    .singleElement()
                    .asString()
                    .contains("continue above");
            assertThat(Revision.epochOf(token(cluster))).isEqualTo(201);

            assertThatThrownBy(() -> client.admin().raiseTokensAbove(Long.MAX_VALUE))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static NamespaceManager.Builder builder() {
        return NamespaceManager.builder().requestTimeout(PATIENCE);
    }

    private static NamespaceManager connect(TestCluster cluster) {
        return builder().connect(cluster.endpoints());
    }

    private static long token(TestCluster cluster) throws InterruptedException {
        try (NamespaceManager client = connect(cluster);
                LeaseContext lease = client.namespace("locks").lease("/a").acquire()) {
            return lease.token().value();
        }
    }
}
