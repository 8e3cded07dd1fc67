package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes go from the jars of the latest release to today's jars, one by one and under load. */
@Tag("releases")
@Timeout(900)
@StartsProcesses
final class RollingUpgradeTest {
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        background.shutdownNow();
    }

    @Test
    void statesStayEqualAndNothingIsLost(@TempDir Path folder) throws Exception {
        String log = ClusterLog.ON_DISK ? "rocksdb" : "memory";
        try (UpgradedCluster cluster = UpgradedCluster.start(folder, Release.latest(), log);
                NamespaceManager operator = cluster.connect("operator");
                NamespaceManager rival = cluster.connect("rival");
                CountingLoad load = new CountingLoad(cluster.connect("counter"))) {
            operator.admin().changeSettings(RefusedRequests.LIMITS);
            Namespace shop = operator.namespace("shop");
            LeaseContext held = shop.lease("/held").acquire();
            Result.Written before =
                    shop.put("/held", Value.of("before"), Put.with().lease(held));
            background.scheduleWithFixedDelay(
                    () -> sendRefusedWrites(rival.namespace("shop")), 0, 20, TimeUnit.MILLISECONDS);
            cluster.storeRefusalsInSnapshots(operator);

            upgrade(cluster, operator, new CachingUsers(operator, rival));

            load.stopAndCheck();
            assertThatThrownBy(() -> rival.namespace("shop").put("/held", Value.of("rival")))
                    .hasMessageContaining("/held is locked");
            assertThat(held.isHeld()).isTrue();
            Result.Written after =
                    shop.put("/held", Value.of("after"), Put.with().lease(held));
            assertThat(after.version()).as("no refused write has taken effect").isEqualTo(2);
            assertThat(after.revision().epoch())
                    .as("the cluster never lost its state")
                    .isEqualTo(before.revision().epoch());
            cluster.assertHealthy();
        }
    }

    private static void upgrade(UpgradedCluster cluster, NamespaceManager operator, CachingUsers caching)
            throws Exception {
        caching.awaitCaching();
        cluster.useEtcdPorts();
        cluster.restart(0, Jars.TODAY);
        cluster.compareStatesUnder(1, operator); // an old leader
        caching.awaitCaching();
        cluster.useEtcdPorts();
        cluster.compareStatesUnder(0, operator); // a new leader
        caching.awaitCaching();
        cluster.useEtcdPorts();

        cluster.restart(1, Jars.TODAY);
        cluster.compareStatesUnder(0, operator); // the old node is now the minority

        cluster.restart(1, Release.latest().jars()); // the way back
        cluster.compareStatesUnder(1, operator);

        cluster.restart(1, Jars.TODAY);
        cluster.restart(2, Jars.TODAY);
        operator.admin().raiseLevel(FeatureLevel.NEWEST);
        cluster.awaitLevel(FeatureLevel.NEWEST);
        cluster.compareStatesUnder(2, operator);
        caching.awaitCaching();
    }

    /** These refusals are also under way while a node stops or catches up. */
    private static void sendRefusedWrites(Namespace shop) {
        Value value = Value.of("refused");
        shop.putAsync("/held", value, Put.with())
                .exceptionallyCompose(
                        locked -> shop.putAsync("/", value, Put.with().ifAbsent()))
                .exceptionallyCompose(
                        exists -> shop.putAsync("/missing", value, Put.with().ifPresent()))
                .handle((written, missing) -> "answered")
                .join();
    }
}
