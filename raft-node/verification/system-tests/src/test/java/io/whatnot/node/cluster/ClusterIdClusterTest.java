package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.node.WhatnotNode;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import io.whatnot.node.members.fixed.recovery.UnsafeRecoveryTool;
import io.whatnot.node.net.NodeTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a cluster keeps its id, and when it gets another. */
@Timeout(240)
final class ClusterIdClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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
    void aNodeHasTheIdFromItsStartOnAndAnotherWithAnEmptyFolder() throws Exception {
        cluster = TestCluster.of(folder, 1);
        cluster.start(0);
        String id = idOf(0);
        assertThat(id).matches("[0-9a-f]{16}");

        cluster.stop(0);
        cluster.start(0);
        assertThat(idOf(0)).isEqualTo(id);

        cluster.stop(0);
        cluster.emptyDisk(0);
        cluster.start(0);
        assertThat(idOf(0)).isNotEmpty().isNotEqualTo(id);
    }

    @Test
    @Tag("slow")
    void theIdStaysThroughALossOfAllMemoryAndAForcedQuorumAndReachesANewMemberInASnapshot() throws Exception {
        cluster = TestCluster.startToGrow(folder, 3, 4, 0, false);
        String id = awaitOneId();

        cluster.close();
        cluster.shortElections();
        for (int node = 0; node < 3; node++) {
            cluster.start(node);
            assertThat(idOf(node)).isEqualTo(id);
        }
        assertThat(awaitOneId()).isEqualTo(id);
        assertThat(cluster.node(0).engine().state().epoch()).isPositive();

        try (NamespaceManager client = cluster.connect("operator")) {
            while (cluster.node(cluster.awaitLeader()).status().getCountersOrThrow("snapshots") < 2) {
                for (int i = 0; i < 200; i++) {
                    client.namespace("app").put("/a", Value.of("x"));
                }
            }
            cluster.start(3);
            assertThat(idOf(3)).isEmpty();
            client.admin().addMember(cluster.raft(3));
            assertThat(awaitOneId()).isEqualTo(id);
            assertThat(client.nodes()).extracting(NodeStatus::clusterId).containsOnly(id);
        }

        cluster.close();
        cluster.start(3);
        // The new member may not have learnt the others' names yet.
        List<String> dead = List.of(cluster.raft(0), cluster.raft(1), cluster.raft(2));
        UnsafeRecoveryTool.run("test", cluster.raft(3), dead, NodeTransport.PLAIN_TEXT);
        assertThat(awaitOneId()).isEqualTo(id);
    }

    @Test
    @Tag("slow")
    void aClusterOfAnOlderVersionGetsItsIdAtLevelTwelveAlsoIfNoFounderIsLeft() throws Exception {
        cluster = TestCluster.at(folder, 1, FreePorts.endpoints(6));
        cluster.logOnDisk(true);
        cluster.start(0, FeatureLevel.STRICTER_ACCESS);
        await().atMost(PATIENCE).until(() -> cluster.node(0).engine().state().isFounded());
        try (NamespaceManager client = cluster.connect("operator")) {
            for (int node = 1; node < 3; node++) {
                cluster.start(node);
                client.admin().addMember(cluster.raft(node));
            }
            assertThat(List.of(idOf(1), idOf(2))).containsOnly("");

            client.admin().removeMember("n1"); // the others then raise the level
            cluster.stop(0);
        }
        awaitOneId();
    }

    @Test
    @Tag("slow")
    void aLeaderWithoutTheIdTakesItFromTheOnlyMemberThatHasIt() throws Exception {
        cluster = TestCluster.startToGrow(folder, 1, 2, 0, false);
        cluster.start(1);
        try (NamespaceManager client = cluster.connect("operator")) {
            client.admin().addLearner(cluster.raft(1));
        }
        awaitOneId();
        cluster.close();
        store(0, 0);
        store(1, 77);

        cluster.startAll();

        assertThat(awaitOneId()).isEqualTo(ClusterId.text(77));
    }

    @Test
    @Tag("slow")
    void aLeaderOfTheOldClusterDoesNotTakeOverANewClusterAtTheAddressOfItsFollower() throws Exception {
        cluster = TestCluster.start(folder, 3);
        String id = awaitOneId();
        int gone = (cluster.awaitLeader() + 1) % 3;
        cluster.stop(gone);
        List<String> endpoints = List.of(cluster.endpoint(gone), cluster.raft(gone));

        try (TestCluster anew = TestCluster.at(folder.resolve("anew"), 1, endpoints)) {
            anew.startAll();
            try (NamespaceManager client =
                    NamespaceManager.builder().followLeader(false).connect(cluster.endpoint(cluster.awaitLeader()))) {
                client.namespace("old").put("/a", Value.of("x"));
            }
            WhatnotNode stranger = anew.node(0);
            await().during(Duration.ofSeconds(3)).atMost(PATIENCE).untilAsserted(() -> {
                assertThat(stranger.status().getRole()).isEqualTo("leader");
                assertThat(stranger.status().getClusterId()).isNotEqualTo(id);
                assertThat(stranger.engine().state().elements().namespaces()).isEmpty();
            });
            assertThat(anew.fatal(0)).isEmpty();
        }
    }

    private String idOf(int node) {
        return cluster.node(node).status().getClusterId();
    }

    /** Waits until all running nodes have the same id, on their disks and in their states. */
    private String awaitOneId() {
        WhatnotNode first = cluster.running().get(0);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.running())
                        .allSatisfy(node -> assertThat(node.status().getClusterId())
                                .isNotEmpty()
                                .isEqualTo(ClusterId.text(node.engine().state().clusterId()))
                                .isEqualTo(first.status().getClusterId())));
        return first.status().getClusterId();
    }

    private void store(int node, long id) throws IOException {
        MetadataFile file = new MetadataFile(cluster.data(node));
        file.write(file.read().orElseThrow().withClusterId(id));
    }
}
