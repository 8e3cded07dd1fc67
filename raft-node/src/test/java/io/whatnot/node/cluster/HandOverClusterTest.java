package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients notice of a planned hand-over of leadership, with three processes. */
@Tag("cluster")
@Tag("benchmark")
@Timeout(180)
final class HandOverClusterTest {
    private static final int WARM_UP = 4;
    private static final int ROUNDS = 20;

    /** The aim is 100; a machine that is busy with other things may take longer. */
    private static final double MEDIAN_MILLIS_MAX = 500;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void clientsHardlyNoticeThatLeadershipIsHandedOver() throws Exception {
        List<Double> gaps = new ArrayList<>();
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3);
                CountingLoad load = new CountingLoad(cluster.connect("load"));
                NamespaceManager operator = cluster.connect("operator")) {
            for (int round = 0; round < WARM_UP + ROUNDS; round++) {
                int to = (cluster.awaitLeader() + 1) % 3;
                long before = load.acknowledged();
                await().atMost(Duration.ofSeconds(30)).until(() -> load.acknowledged() > before + 100);
                load.longestGapMillis();

                operator.admin().transferLeadership("n" + (to + 1));

                assertThat(cluster.awaitLeader()).isEqualTo(to);
                long then = load.acknowledged();
                await().atMost(Duration.ofSeconds(30)).until(() -> load.acknowledged() > then + 100);
                double gap = load.longestGapMillis();
                if (round >= WARM_UP) {
                    gaps.add(gap);
                }
            }
            load.stopAndCheck();
        }
        Collections.sort(gaps);
        System.out.printf(
                Locale.ROOT,
                "planned hand-over, %d times: longest time without a grant: median %.1f ms, worst %.1f ms%n",
                gaps.size(),
                gaps.get(gaps.size() / 2),
                gaps.get(gaps.size() - 1));
        assertThat(gaps.get(gaps.size() / 2)).isLessThan(MEDIAN_MILLIS_MAX);
    }
}
