package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.RateLimiter;
import io.whatnot.client.WhatnotException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A limit holds although clients come and go, and the leader dies. */
@Timeout(120)
@Tag("slow")
final class RateLimiterClusterTest {
    private static final int LIMIT = 10;
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofSeconds(30);

    /** A permit that was granted at some moment between two. */
    private record Granted(long askedNanos, long toldNanos) {}

    private final Queue<Granted> granted = new ConcurrentLinkedQueue<>();

    private static RateLimiter limiter(NamespaceManager client) {
        return client.namespace("shop").rateLimiter("/limits/mail", LIMIT, PERIOD);
    }

    private void acquire(RateLimiter limiter) throws InterruptedException {
        long asked = System.nanoTime();
        limiter.acquire();
        granted.add(new Granted(asked, System.nanoTime()));
    }

    @Test
    void noPeriodHasMoreThanTheLimitWhoeverDies(@TempDir Path folder) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestCluster cluster = TestCluster.start(folder, 3);
                NamespaceManager first = cluster.connect("first")) {
            // Refused until the first leader has found out what all nodes support.
            await().atMost(SOON)
                    .ignoreException(WhatnotException.class)
                    .until(() -> limiter(first).tryAcquire());
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                String name = "client-" + i;
                Callable<Void> comesAndGoes = () -> {
                    for (int visit = 0; visit < 5; visit++) {
                        try (NamespaceManager client = cluster.connect(name)) {
                            for (int permit = 0; permit < 4; permit++) {
                                acquire(limiter(client));
                            }
                        }
                    }
                    return null;
                };
                clients.add(threads.submit(comesAndGoes));
            }
            await().atMost(SOON).until(() -> granted.size() > 2 * LIMIT);
            cluster.stop(cluster.awaitLeader());

            for (Future<?> client : clients) {
                client.get(); // everybody has got all
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(granted).hasSize(80);
        for (Granted each : granted) {
            assertThat(granted.stream()
                            .filter(other -> other.askedNanos >= each.askedNanos
                                    && other.toldNanos < each.askedNanos + PERIOD.toNanos()))
                    .hasSizeLessThanOrEqualTo(LIMIT);
        }
    }
}
