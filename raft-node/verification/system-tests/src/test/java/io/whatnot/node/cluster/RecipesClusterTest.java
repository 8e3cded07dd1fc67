package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.ClusterLatch;
import io.whatnot.client.KeptElement;
import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The SDK's recipes go on when the node that leads the cluster dies. */
@Timeout(120)
@Tag("slow")
@StartsProcesses
final class RecipesClusterTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final BlockingQueue<LeaseContext> terms = new LinkedBlockingQueue<>();

    private Candidacy stand(Namespace namespace) {
        return namespace.leadership("/jobs/billing").run(term -> {
            terms.add(term);
            new CountDownLatch(1).await();
        });
    }

    @Test
    void cachesLeadersAndWhatIsKeptOutliveTheLeaderOfTheCluster() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3);
                NamespaceManager one = cluster.connect("one");
                NamespaceManager two = cluster.connect("two")) {
            Namespace a = one.namespace("shop");
            Namespace b = two.namespace("shop");
            // Refused until the first leader has found out what all nodes support.
            await().atMost(SOON)
                    .ignoreException(WhatnotException.class)
                    .until(() -> a.semaphore("/quota", 2).tryAcquire());
            ClusterLatch latch = a.latch("/ready", 2);
            latch.countDown();
            try (SubtreeCache<String> cacheOfOne = a.cache("/services", Value::text);
                    SubtreeCache<String> cacheOfTwo = b.cache("/services", Value::text);
                    KeptElement kept = a.keep("/services/1", Value.of("first"))) {
                Candidacy first = stand(a);
                LeaseContext term = terms.take();
                try (Candidacy second = stand(b)) {
                    int leader = cluster.awaitLeader();

                    cluster.node(leader).kill();
                    Revision last = Revision.NONE;
                    for (int i = 0; i < 200; i++) {
                        last = b.put("/services/x" + i % 10, Value.of("" + i)).revision();
                    }

                    cacheOfOne.await(last, SOON);
                    cacheOfTwo.await(last, SOON);
                    assertThat(cacheOfOne.contents().digest())
                            .isEqualTo(cacheOfTwo.contents().digest())
                            .isEqualTo(SubtreeDigest.of(a.subtree("/services")));
                    assertThat(cacheOfTwo.get("/services/1")).contains("first");
                    kept.value(Value.of("second"));
                    await().atMost(SOON)
                            .until(() ->
                                    cacheOfTwo.get("/services/1").orElse("").equals("second"));
                    assertThat(first.isLeading())
                            .as("its lease outlives the node")
                            .isTrue();
                    assertThat(a.semaphore("/quota", 2).availablePermits()).isEqualTo(1);
                    b.latch("/ready", 2).countDown();
                    assertThat(latch.await(SOON)).isTrue();
                    Instant due = Instant.parse("2020-12-20T12:00:00Z");
                    assertThat(a.runOnce("/jobs/report", due, lease -> {})).isTrue();
                    assertThat(b.runOnce("/jobs/report", due, lease -> {})).isFalse();

                    first.close();
                    assertThat(terms.take().token()).isGreaterThan(term.token());
                    assertThat(second.isLeading()).isTrue();
                }
            }
        }
    }
}
