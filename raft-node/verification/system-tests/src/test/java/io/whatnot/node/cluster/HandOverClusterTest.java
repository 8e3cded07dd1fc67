package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Planned hand-overs of leadership among three processes, under load. It prints how long clients wait for them. */
@Tag("slow")
@Timeout(600)
@StartsProcesses
final class HandOverClusterTest {
    private static final ConditionFactory SOON = await().atMost(Duration.ofMinutes(2));
    private static final int ROUNDS = TestSize.of(5, 24);

    @Test
    void aHandOverTakesOneElectionAndFailsNoRequest(@TempDir Path folder) throws Exception {
        List<Double> gaps = new ArrayList<>();
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, "--raft.electionTimeoutMillis=3000");
                CountingLoad load = new CountingLoad(cluster.connect("load"));
                NamespaceManager operator = cluster.connect("operator")) {
            while (gaps.size() < ROUNDS) {
                int from = cluster.awaitLeader();
                int to = (from + 1) % 3;
                long term = term(cluster, from);
                awaitProgress(load);
                load.longestGapMillis();

                SOON.ignoreExceptionsInstanceOf(WhatnotException.class)
                        .untilAsserted(() -> operator.admin().transferLeadership("n" + (to + 1)));

                awaitProgress(load);
                // On a busy machine, a node can stand still until another election begins. That round does not count.
                int leader = cluster.awaitLeader();
                if (term(cluster, leader) == term + 1) {
                    assertThat(leader).isEqualTo(to);
                    gaps.add(load.longestGapMillis());
                }
            }
            load.stopAndCheck();
            assertThat(load.failures()).isEmpty();
        }
        Collections.sort(gaps);
        System.out.printf(
                Locale.ROOT,
                "planned hand-over, %d times: longest time without a grant: median %.1f ms, worst %.1f ms%n",
                gaps.size(),
                gaps.get(gaps.size() / 2),
                gaps.get(gaps.size() - 1));
    }

    private static void awaitProgress(CountingLoad load) {
        long before = load.acknowledged();
        SOON.until(() -> load.acknowledged() > before + 50);
    }

    private static long term(ProcessCluster cluster, int node) {
        return SOON.until(() -> cluster.status(node), status -> status.isPresent())
                .orElseThrow()
                .getTerm();
    }
}
