package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators read in the logs of real nodes. */
@Timeout(180)
@Tag("slow")
@StartsProcesses
final class NodeLogClusterTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void aStartARestartAndTheDeathOfALeaderAreToldInPlainWordsAndWithoutWarnings() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, "--raft.log=memory")) {
            int leader = cluster.awaitLeader();
            int follower = (leader + 1) % 3;
            try (NamespaceManager client = cluster.connect("client")) {
                client.namespace("shop").put("/a", Value.of("1"));
                cluster.node(follower).terminate();
                cluster.restart(follower);
                cluster.awaitLeader();
                cluster.awaitCaughtUp(follower, leader);

                cluster.node(leader).kill();
                cluster.awaitLeader(follower, (leader + 2) % 3);
                client.namespace("shop").put("/a", Value.of("2"));
            }

            assertThat(cluster.node(follower).output())
                    .contains("Restarted with an empty log, as is normal with raft.log: memory.")
                    .contains(
                            "Caught up. Before you restart the next node, check with whatnot status that no node is behind.")
                    // Which of the two comes first depends on which follower notices the leader's death first.
                    .containsAnyOf(
                            "No longer following " + cluster.raftEndpoint(leader) + ": it does not answer.",
                            "No longer following " + cluster.raftEndpoint(leader)
                                    + ": another node has started an election.");
            for (int node = 0; node < 3; node++) {
                List<String> lines = cluster.node(node).output().lines().toList();
                assertThat(lines)
                        .noneMatch(line -> line.contains("WARN") || line.contains("ERROR"))
                        .noneMatch(line -> line.contains("leader_id") || line.contains("Majority of the group dies"));
                assertThat(lines.stream().filter(line -> line.contains("Epoch ")))
                        .hasSizeLessThanOrEqualTo(1);
            }
        }
    }
}
