package io.whatnot.compare.load;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.whatnot.cache.CoherentCache;
import io.whatnot.compare.clients.Mutex;
import io.whatnot.compare.clients.WhatnotClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Workloads of caches. Each counts the calls of its loader, and so knows that a hit is a hit. */
public final class CacheLoads {
    public static final int READERS = 10;

    private static final int ENTRIES = 1_000_000;
    private static final long KEY = 42;

    /** The value of all entries, so that checking it reads no further memory. */
    static final String VALUE = "value";

    private static final Duration FILL_TIME_MAX = Duration.ofMinutes(1);

    @FunctionalInterface
    interface Reader {
        String get(Long key) throws Exception;
    }

    private final AtomicLong loads = new AtomicLong();

    CacheLoads() {}

    public static Load caffeineHits() throws Exception {
        CacheLoads counter = new CacheLoads();
        LoadingCache<Long, String> cache = Caffeine.newBuilder()
                .maximumSize(ENTRIES)
                .expireAfterWrite(Duration.ofHours(1))
                .build(key -> counter.loaded(VALUE));
        return counter.hits(ENTRIES, cache::get);
    }

    public static Load coherentHits(WhatnotClients clients, String folder) throws Exception {
        CacheLoads counter = new CacheLoads();
        CoherentCache<Long, String> cache = CoherentCache.in(clients.namespace(0), folder)
                .maximumSize(ENTRIES)
                .readWait(FILL_TIME_MAX)
                .build(key -> counter.loaded(VALUE));
        return counter.hits(ENTRIES, cache::get);
    }

    /** The caches share 100,000 entries. */
    public static Load hitsInCaches(WhatnotClients clients, String folder, int count) throws Exception {
        CacheLoads counter = new CacheLoads();
        List<CoherentCache<Long, String>> caches = new ArrayList<>();
        for (int cache = 0; cache < count; cache++) {
            caches.add(CoherentCache.in(clients.namespace(0), folder + "/" + cache)
                    .maximumSize(ENTRIES / count)
                    .readWait(FILL_TIME_MAX)
                    .build(key -> counter.loaded(VALUE)));
        }
        return counter.hits(100_000, key -> caches.get((int) (key % count)).get(key));
    }

    /** The time of an update, when each of the other clients has the entry. No reader may see the old value afterwards. */
    public static Load updates(WhatnotClients clients, String folder) {
        CacheLoads counter = new CacheLoads();
        AtomicLong database = new AtomicLong();
        List<CoherentCache<Long, Long>> readers = new ArrayList<>();
        for (int client = 0; client <= READERS; client++) {
            readers.add(CoherentCache.in(clients.namespace(client), folder)
                    .maximumSize(ENTRIES)
                    .readWait(FILL_TIME_MAX)
                    .build(key -> counter.loaded(database.get())));
        }
        CoherentCache<Long, Long> writer = readers.remove(READERS);
        Latency.Step readAll = () -> {
            for (CoherentCache<Long, Long> reader : readers) {
                if (reader.get(KEY) != database.get()) {
                    throw new IllegalStateException("A reader got the old value after an update.");
                }
            }
        };
        return Latency.of(
                () -> counter.repeatUntilAllHit(readAll),
                () -> writer.update(KEY, () -> {
                    database.incrementAndGet();
                }));
    }

    <V> V loaded(V value) {
        loads.incrementAndGet();
        return value;
    }

    /** One thread reads random keys. */
    Load hits(int entries, Reader cache) throws Exception {
        repeatUntilAllHit(() -> {
            for (long key = 0; key < entries; key++) {
                cache.get(key);
            }
        });
        Load reads = Rate.ofThreads(1, worker -> {
            if (!VALUE.equals(cache.get((long) ThreadLocalRandom.current().nextInt(entries)))) {
                throw new IllegalStateException("The cache has returned a wrong value.");
            }
            return Mutex.DONE;
        });
        return length -> {
            long before = loads.get();
            double perSecond = reads.turn(length);
            if (loads.get() != before) {
                throw new IllegalStateException((loads.get() - before) + " reads were no hits.");
            }
            return perSecond;
        };
    }

    private void repeatUntilAllHit(Latency.Step reads) throws Exception {
        reads.run();
        long start = System.nanoTime();
        long before;
        do {
            if (System.nanoTime() - start > FILL_TIME_MAX.toNanos()) {
                throw new IllegalStateException(
                        "The cache still loads entries after " + FILL_TIME_MAX.toSeconds() + " s.");
            }
            before = loads.get();
            reads.run();
        } while (loads.get() != before);
    }
}
