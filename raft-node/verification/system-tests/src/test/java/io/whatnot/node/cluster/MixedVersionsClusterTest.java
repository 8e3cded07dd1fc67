package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Outcome;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of this version together with one that is as older software is, which supports only the level of the previous release. */
@Timeout(120)
final class MixedVersionsClusterTest {
    private static final int OLD = 2;
    private static final int PREVIOUS = FeatureLevel.PREVIOUS;
    private static final int NEWEST = FeatureLevel.NEWEST;

    /** The latest level that adds a command. */
    private static final int OF_THE_NEWEST_COMMAND = FeatureLevel.FIFTEENTH;

    private static final int FEW_ENTRIES = 30;
    private static final int MANY_ENTRIES = 100_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aClusterIsUpgradedByRollingAndRaisedWhenTheLastNodeIs() throws Exception {
        int oldLevel = OF_THE_NEWEST_COMMAND - 1;
        startWithAnOldNode(MANY_ENTRIES, oldLevel);
        awaitFoundedAt(oldLevel);

        writeThroughEveryNode("while one is old");
        for (int node = 0; node < 3; node++) {
            WhatnotException refused = theNewestCommandFails(node);
            assertThat(refused.code()).isEqualTo(ErrorCode.UNSUPPORTED);
            assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(refused).hasMessageContaining("feature level " + OF_THE_NEWEST_COMMAND);
        }
        cluster.awaitSameState();

        assertThat(raiseFails())
                .hasMessageContaining("the cluster stays at feature level " + oldLevel)
                .hasMessageMatching("(?s).*(n3 .*|the leader, " + cluster.endpoint(OLD) + ",) supports levels up to "
                        + oldLevel + ".*");
        cluster.stop(OLD);
        cluster.awaitLeader();
        assertThat(raiseFails())
                .hasMessageContaining(
                        "the node at " + cluster.config(OLD).self().raft() + " did not report");

        cluster.start(OLD);
        cluster.awaitLeader();
        try (NamespaceManager operator = cluster.connect("operator")) {
            operator.admin().raiseLevel(NEWEST);
            assertThat(operator.nodes()).extracting(NodeStatus::levelMax).containsOnly(FeatureLevel.NEWEST);
        }
        awaitFoundedAt(NEWEST);
        writeThroughEveryNode("when none is");
        useTheNewestCommandThroughEveryNode();
        cluster.awaitSameState();
    }

    @Test
    void oldSoftwareThatComesBackAfterTheRaiseStopsWithAClearWordAndHarmsNobody() throws Exception {
        startWithAnOldNode(MANY_ENTRIES);
        awaitFoundedAt(PREVIOUS);
        upgradeAndRaise();

        cluster.stop(OLD);
        cluster.start(OLD, PREVIOUS);

        assertThat(theWordOfTheOldNode())
                .contains("its version is too old for its cluster")
                .contains("the cluster is raised to feature level " + NEWEST)
                .contains("supports levels up to " + PREVIOUS)
                .contains("start the node with a version that supports level " + NEWEST);
        othersGoOnAndTheOldNodeComesBackUpgraded();
    }

    @Test
    void oldSoftwareThatIsSentASnapshotOfTheRaisedClusterStopsWithAClearWordToo() throws Exception {
        startWithAnOldNode(FEW_ENTRIES);
        awaitFoundedAt(PREVIOUS);
        upgradeAndRaise();
        cluster.stop(OLD);
        try (NamespaceManager writer = cluster.connect("writer")) {
            for (int i = 0; i < 10 * FEW_ENTRIES; i++) {
                writer.namespace("shop").put("/many", Value.of("" + i));
            }
        }

        cluster.start(OLD, PREVIOUS);

        assertThat(theWordOfTheOldNode())
                .contains("its version is too old for its cluster: the image is of feature level " + NEWEST);
        othersGoOnAndTheOldNodeComesBackUpgraded();
    }

    @Test
    void aClusterRisesToThePreviousReleaseByItselfWhenItsLastNodeIsUpgraded() throws Exception {
        cluster = TestCluster.of(folder, 3, MANY_ENTRIES);
        cluster.start(0);
        cluster.start(1);
        cluster.start(OLD, FeatureLevel.TWELFTH);
        awaitFoundedAt(FeatureLevel.TWELFTH);

        cluster.stop(OLD);
        cluster.start(OLD, PREVIOUS);

        awaitFoundedAt(PREVIOUS);
        writeThroughEveryNode("after the rise");
        cluster.awaitSameState();
    }

    @Test
    void aNewClusterIsFoundedAtTheNewestCommandOnceAllItsNodesAreThere() throws Exception {
        cluster = TestCluster.of(folder, 3, MANY_ENTRIES);
        cluster.start(0);
        cluster.start(1);
        cluster.start(2);

        awaitFoundedAt(FeatureLevel.NEWEST);
        writeThroughEveryNode("when all are there");
        useTheNewestCommandThroughEveryNode();
        cluster.awaitSameState();
    }

    // ---- how it is told

    private void startWithAnOldNode(int snapshotEntries) throws Exception {
        startWithAnOldNode(snapshotEntries, PREVIOUS);
    }

    private void startWithAnOldNode(int snapshotEntries, int levelMax) throws Exception {
        cluster = TestCluster.of(folder, 3, snapshotEntries);
        cluster.start(0);
        cluster.start(1);
        cluster.start(OLD, levelMax);
        cluster.awaitLeader();
    }

    private void awaitFoundedAt(int level) {
        cluster.awaitLeader();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> cluster.running().stream()
                        .map(node -> node.engine().state())
                        .allMatch(state -> state.isFounded() && state.level() == level));
    }

    private void upgradeAndRaise() throws Exception {
        cluster.stop(OLD);
        cluster.start(OLD);
        cluster.awaitLeader();
        try (NamespaceManager operator = cluster.connect("operator")) {
            operator.admin().raiseLevel(NEWEST);
        }
        awaitFoundedAt(NEWEST);
    }

    private void writeThroughEveryNode(String text) throws Exception {
        for (int node = 0; node < cluster.running().size(); node++) {
            try (NamespaceManager client = NamespaceManager.connect(cluster.endpoint(node))) {
                Namespace shop = client.namespace("shop");
                shop.put("/a/" + node, Value.of(text));
                assertThat(shop.get("/a/" + node).map(e -> e.value().text())).contains(text);
            }
        }
    }

    private void useTheNewestCommandThroughEveryNode() throws Exception {
        for (int node = 0; node < 3; node++) {
            try (NamespaceManager client = NamespaceManager.connect(cluster.endpoint(node))) {
                Namespace shop = client.namespace("shop");
                shop.registerUnique("/queue" + node, Value.of("x"), Put.with().ephemeral());
                assertThat(shop.children("/queue" + node)).hasSize(1);
            }
        }
    }

    private WhatnotException theNewestCommandFails(int node) throws InterruptedException {
        try (NamespaceManager client = NamespaceManager.connect(cluster.endpoint(node))) {
            return catchThrowableOfType(
                    WhatnotException.class,
                    () -> client.namespace("shop")
                            .registerUnique("/queue", Value.of("x"), Put.with().ephemeral()));
        }
    }

    private WhatnotException raiseFails() {
        try (NamespaceManager operator = cluster.connect("operator")) {
            WhatnotException refused = catchThrowableOfType(
                    WhatnotException.class, () -> operator.admin().raiseLevel(NEWEST));
            assertThat(refused.code()).isEqualTo(ErrorCode.UNSUPPORTED);
            return refused;
        }
    }

    private String theWordOfTheOldNode() {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(cluster.fatal(OLD)).isNotEmpty());
        return cluster.fatal(OLD).get(0);
    }

    private void othersGoOnAndTheOldNodeComesBackUpgraded() throws Exception {
        try (NamespaceManager client = cluster.connect("client")) {
            client.namespace("shop").put("/b", Value.of("with the old one failing"));
            cluster.stop(OLD);
            client.namespace("shop")
                    .put("/b", Value.of("with it gone"), Put.with().ifPresent());
            cluster.start(OLD);
            cluster.awaitLeader();
            cluster.awaitSameState();
            assertThat(client.namespace("shop").get("/b").map(e -> e.value().text()))
                    .contains("with it gone");
        }
        assertThat(cluster.fatal(0)).isEmpty();
        assertThat(cluster.fatal(1)).isEmpty();
    }
}
