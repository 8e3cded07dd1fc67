package io.whatnot.node.soak;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.WatchSubscription;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What an instance of a service does with the SDK. The data in the cluster stays small. */
final class ServiceWork {
    private static final Value VALUE = Value.of("x".repeat(200));
    private static final int HOT_KEYS = 50;

    private ServiceWork() {}

    static void start(Namespace shop, String name, Workers workers) throws InterruptedException {
        workers.timed(
                100,
                "own-lock",
                round -> shop.lease("/locks/" + name + "/" + round).acquire().close());
        workers.every(
                500,
                "shared-lock",
                round -> shop.lease("/counter")
                        .call(lease -> shop.put("/counter", VALUE, Put.with().lease(lease))));
        workers.every(500, "given-up", round -> {
            CompletableFuture<LeaseContext> asked = shop.lease("/counter").acquireAsync();
            if (!asked.cancel(false)) {
                asked.get().close();
            }
        });
        workers.every(
                200,
                "cached-lock",
                round -> shop.lease("/customers/" + (round / 200 + random(HOT_KEYS)))
                        .cached()
                        .acquire()
                        .close());
        ClusterSemaphore slots = shop.semaphore("/slots", 2);
        workers.every(500, "semaphore", round -> {
            slots.acquire();
            slots.release();
        });

        workers.every(
                200,
                "element",
                round -> shop.put(
                        "/orders/" + name + "-" + round, VALUE, Put.with().ttl(Duration.ofSeconds(5))));
        // Its events fill the history in the first third of a run.
        Op[] puts = IntStream.range(0, 100)
                .mapToObj(i -> Op.put("/stock/" + i, VALUE))
                .toArray(Op[]::new);
        workers.every(1_000, "transaction", round -> shop.transact().then(puts).commit());
        shop.keep("/instances/" + name, VALUE);
        SubtreeCache<String> orders = shop.cache("/orders", Value::text);
        orders.addListener((contents, changes) -> {});
        workers.every(500, "watch", round -> {
            try (WatchSubscription own =
                            shop.watch("/locks/" + name + "/" + round).startInBackground((at, events) -> {});
                    WatchSubscription all =
                            shop.watch("/instances").recursive().initialState().startInBackground((at, events) -> {})) {
                own.started().get();
                all.started().get();
            }
        });
        shop.leadership("/billing").run(term -> TimeUnit.SECONDS.sleep(5));

        CoherentCache<Long, String> products =
                CoherentCache.in(shop, "/products").maximumSize(1_000).build(key -> "product " + key);
        workers.every(20, "cache-read", round -> products.get(round % 10 == 0 ? round : random(HOT_KEYS)));
        workers.every(1_000, "cache-write", round -> products.update(random(HOT_KEYS), () -> {}));
    }

    private static long random(int bound) {
        return ThreadLocalRandom.current().nextLong(bound);
    }
}
