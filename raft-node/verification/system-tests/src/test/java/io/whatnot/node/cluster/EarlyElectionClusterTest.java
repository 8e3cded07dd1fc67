package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.node.raft.transport.PeerIds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The election time-out is longer than any test here waits, so only closed connections can cause an election. */
@Tag("slow")
final class EarlyElectionClusterTest {
    private static final int ELECTION_MILLIS = 600_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aCrashedLeaderIsReplacedInTheNextTermAndLocksAreKept(int leader, @TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            start(cluster, leader);
            try (NamespaceManager client = patient().connect(cluster.endpoints());
                    NamespaceManager pinned =
                            patient().followLeader(false).connect(cluster.endpoint((leader + 1) % 3));
                    LeaseContext lease = client.namespace("app").lease("/held").acquire()) {
                long term = cluster.node(leader).status().getTerm();

                crash(cluster, leader);

                client.namespace("app").put("/a", Value.of("by the new leader"));
                pinned.namespace("app").put("/b", Value.of("through a former follower"));
                assertThat(cluster.node(cluster.awaitLeader()).status().getTerm())
                        .isEqualTo(term + 1);
                assertThat(lease.isHeld()).isTrue();
            }
        }
    }

    @Test
    void aHealthyLeaderKeepsItsTermWhenTheConnectionsToItsFollowersAreReset(@TempDir Path folder) throws Exception {
        try (FaultyProxy proxy = new FaultyProxy();
                TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.behind(proxy);
            start(cluster, 0);
            long term = cluster.node(0).status().getTerm();
            int accepted = proxy.accepted();

            proxy.reset(cluster.raft(1));
            proxy.reset(cluster.raft(2));

            await().atMost(PATIENCE).until(() -> proxy.accepted() > accepted);
            await().during(Duration.ofSeconds(2))
                    .atMost(PATIENCE)
                    .until(() -> cluster.running().stream()
                            .allMatch(node -> node.status().getTerm() == term
                                    && node.status().getLeader().getEndpoint().equals(cluster.endpoint(0))));
        }
    }

    @Test
    void oneFollowerThatIsCutOffFromTheLeaderDoesNotDeposeIt(@TempDir Path folder) throws Exception {
        try (FaultyProxy proxy = new FaultyProxy();
                TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.behind(proxy);
            start(cluster, 0);
            long term = cluster.node(0).status().getTerm();

            proxy.stopListening(cluster.raft(0));
            proxy.reset(cluster.raft(0)); // the leader's own connections stay
            proxy.stopListening(cluster.raft(1));
            proxy.reset(cluster.raft(1));

            await().atMost(PATIENCE)
                    .until(() -> cluster.node(1).status().getRole().equals("electing"));
            await().during(Duration.ofSeconds(2))
                    .atMost(PATIENCE)
                    .until(() -> cluster.running().stream()
                            .allMatch(node -> node.status().getTerm() == term));
            assertThat(cluster.node(0).status().getRole()).isEqualTo("leader");
        }
    }

    private static NamespaceManager.Builder patient() {
        return NamespaceManager.builder().requestTimeout(PATIENCE).sessionTtl(PATIENCE.multipliedBy(2));
    }

    private static void start(TestCluster cluster, int leader) throws IOException {
        cluster.electionTimeout(ELECTION_MILLIS);
        cluster.firstLeader(leader);
        for (int node = 0; node < 3; node++) {
            cluster.start(node);
        }
        // A node that misses the leader's first request gets the next only after a heartbeat's pause, here two minutes.
        await().atMost(PATIENCE)
                .until(() -> cluster.running().stream().allMatch(node -> FirstElection.isDue(node.status())));
        assertThat(cluster.awaitLeader()).isEqualTo(leader);
    }

    /** Stops a node that can send nothing any more, so that it does not hand over. */
    private static void crash(TestCluster cluster, int node) {
        ((AbstractClientService) jraft(cluster, node).getRpcService())
                .getRpcClient()
                .shutdown();
        cluster.stop(node);
    }

    private static NodeImpl jraft(TestCluster cluster, int node) {
        return (NodeImpl) NodeManager.getInstance().get("test", PeerIds.of(cluster.raft(node)));
    }
}
