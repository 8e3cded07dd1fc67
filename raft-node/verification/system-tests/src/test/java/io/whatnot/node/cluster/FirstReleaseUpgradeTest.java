package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the first release can't be upgraded node by node. Today's node says so, and the way that it names works. */
@Tag("releases")
@Tag("thorough")
@Timeout(900)
@StartsProcesses
final class FirstReleaseUpgradeTest {
    @Test
    void todaysNodeRefusesToJoinAndARestartOfAllNodesKeepsDataAndLocks(@TempDir Path folder) throws Exception {
        Jars first = Release.first().jars();
        try (UpgradedCluster cluster = UpgradedCluster.start(folder, Release.first(), "rocksdb");
                NamespaceManager client = cluster.connect("client");
                NamespaceManager rival = cluster.connect("rival")) {
            client.admin().changeSettings(RefusedRequests.LIMITS);
            Namespace shop = client.namespace("shop");
            LeaseContext held = shop.lease("/held").acquire();
            shop.put("/held", Value.of("before"), Put.with().lease(held));
            CachingUsers caching = new CachingUsers(client, rival);
            caching.assertNothingIsCached();
            cluster.storeRefusalsInSnapshots(client);

            cluster.stop(0);
            NodeProcess refused = cluster.start(0, Jars.TODAY);
            await("today's node stops").atMost(Duration.ofMinutes(2)).until(() -> !refused.isAlive());
            assertThat(refused.awaitExit()).isEqualTo(1);
            assertThat(refused.output())
                    .contains("it can't join its cluster", "run the first release")
                    .contains("stop all nodes, and then start all of them with the new version")
                    .contains("docs/servers/compatibility.md");

            cluster.start(0, first);
            cluster.awaitLeader();
            shop.put("/held", Value.of("after the refusal"), Put.with().lease(held));

            for (int node = 0; node < UpgradedCluster.NODES; node++) {
                cluster.stop(node);
            }
            for (int node = 0; node < UpgradedCluster.NODES; node++) {
                cluster.start(node, Jars.TODAY);
            }
            int leader = cluster.awaitLeader();
            client.admin().raiseLevel(FeatureLevel.NEWEST);
            cluster.awaitLevel(FeatureLevel.NEWEST);

            assertThat(shop.get("/held").orElseThrow().value().text()).isEqualTo("after the refusal");
            assertThat(shop.put("/held", Value.of("upgraded"), Put.with().lease(held))
                            .version())
                    .isEqualTo(3);
            try (CountingLoad load = new CountingLoad(cluster.connect("counter"))) {
                cluster.compareStatesUnder(leader, client);
                load.stopAndCheck();
            }
            caching.awaitCaching();
        }
    }
}
