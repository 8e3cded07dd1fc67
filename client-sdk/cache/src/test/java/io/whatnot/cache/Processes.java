package io.whatnot.cache;

import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.testing.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A reader and a writer that cache one database. Reads wait for the start, and a slow machine costs no hits, so that the tests can count loads. */
@Timeout(120)
abstract class Processes {
    static final long KEY = 42;
    /** Other keys of the same stripe. */
    static final List<Long> NEIGHBOURS = LongStream.iterate(KEY + 1, key -> key + 1)
            .filter(key -> stripeOf(key) == stripeOf(KEY))
            .limit(2)
            .boxed()
            .toList();

    static final long NEIGHBOUR = NEIGHBOURS.get(0);

    final LocalCluster cluster = new LocalCluster();
    final Map<Long, String> database = new ConcurrentHashMap<>();
    final List<Long> loads = new CopyOnWriteArrayList<>();
    final NamespaceManager readerClient = cluster.client("reader");
    final NamespaceManager writerClient = cluster.client("writer");
    final CoherentCache<Long, String> reader = builder(readerClient).build(this::load);
    final CoherentCache<Long, String> writer = builder(writerClient).build(this::load);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    static CoherentCache.Builder<Object> builder(NamespaceManager client) {
        return CoherentCache.in(client.namespace("shop"), "/products")
                .announcesChanges()
                .readWait(Duration.ofMinutes(1))
                .readerTimeout(Duration.ofMinutes(1));
    }

    static int stripeOf(long key) {
        return KeyHash.of(KeyText.of(key)).stripe();
    }

    String load(Long key) {
        loads.add(key);
        return database.getOrDefault(key, "old");
    }

    long marks() throws InterruptedException {
        return readerClient.namespace("shop").subtree("/products/coherent-cache/marks").stream()
                .filter(element -> element.value().size() > 0)
                .count();
    }

    void change(long key) {
        database.put(key, "new");
    }

    static <T> Future<T> inThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    /** Lets the cluster's time pass in steps. */
    void passUntil(Callable<Boolean> condition) {
        until(() -> {
            if (condition.call()) {
                return true;
            }
            cluster.pass(Duration.ofMillis(500));
            return false;
        });
    }
}
