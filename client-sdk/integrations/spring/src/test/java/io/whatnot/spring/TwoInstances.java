package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.testing.LocalCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Two instances of an application. The first is busy with another change, so it stays registered as a writer. */
@Timeout(120)
abstract class TwoInstances {
    static final String KEY = "42";

    final LocalCluster cluster = new LocalCluster();
    final CachingInstance a = new CachingInstance(cluster, "a");
    final CachingInstance b = new CachingInstance(cluster, "b");

    TwoInstances() {
        ((CoherentCache<?, ?>) a.products().getNativeCache())
                .announceChange()
                .known()
                .join();
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        cluster.close();
    }

    /** Lets the cluster's time pass in steps. */
    void passUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            cluster.pass(Duration.ofMillis(500));
        }
    }

    void cutOffUntilItKnows(CachingInstance instance) {
        cluster.partition(instance.client);
        CoherentCache<?, ?> cache = (CoherentCache<?, ?>) instance.products().getNativeCache();
        passUntil(() -> {
            try (CoherentCache.Change change = cache.announceChange()) {
                return change.known().isCompletedExceptionally();
            }
        });
    }

    static CompletableFuture<Void> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }
}
