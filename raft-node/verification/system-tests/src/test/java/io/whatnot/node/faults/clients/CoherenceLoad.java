package io.whatnot.node.faults.clients;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * W18: a coherent cache of {@link Rows}, which the threads of a client share. No read returns less than what a write had stored
 * that returned before the read began (C4). Loads and writes take their time, so that recalls and faults meet them.
 */
final class CoherenceLoad {
    private static final int READS_AT_A_TIME = 20;
    /** Half of the writes go to so few rows, so that one write often meets the loads after another. */
    private static final int HOT_ROWS = 2;

    private final Client client;
    private final Rows rows;
    private final CoherentCache<Integer, Long> cache;

    CoherenceLoad(Client client, Namespace namespace, Rows rows) {
        this.client = client;
        this.rows = rows;
        this.cache = CoherentCache.in(namespace, "/w18")
                .readWait(Duration.ofMillis(500))
                .writeWait(Duration.ofSeconds(4))
                .build();
    }

    void read(Random random) {
        int[] loads = {0};
        for (int i = 0; i < READS_AT_A_TIME; i++) {
            int row = anyRow(random);
            long promised = rows.promised(row);
            long value = cache.get(row, key -> {
                loads[0]++;
                long loaded = rows.read(key);
                takeTime();
                return loaded;
            });
            if (value < promised) {
                client.history()
                        .violation("C4 a coherent cache is not stale: row " + row + " was read as " + value
                                + " after the write of " + promised + " had returned");
            }
        }
        client.history().note('c', 0, "reads " + READS_AT_A_TIME + " " + loads[0]);
    }

    void write(Random random) throws InterruptedException {
        int row = anyRow(random);
        write(row, random);
        if (random.nextInt(4) == 0) {
            overtakeALoad(row, random);
        }
    }

    /** Chance seldom does this: a load stores its value after a write, and after the cache has got its lease again. */
    private void overtakeALoad(int row, Random random) throws InterruptedException {
        CoherentCache.Lookup<Long> lookup = cache.lookup(row);
        if (!lookup.isHit() && !client.isStopped()) {
            long loaded = rows.read(row);
            write(row, random);
            cache.getIfPresent(row);
            lookup.store(loaded);
        }
    }

    /** A write that fails promises nothing. */
    private void write(int row, Random random) throws InterruptedException {
        int choice = random.nextInt(100);
        long id = client.history().begin("update " + row);
        try {
            long value;
            if (choice < 70) {
                value = cache.update(row, lease -> {
                    takeTime();
                    return rows.increase(row);
                });
            } else {
                value = rows.increase(row);
                if (choice < 99) {
                    cache.invalidate(row);
                } else {
                    cache.invalidateAll();
                }
            }
            rows.promise(row, value);
            client.history().answer(id, "ok " + value);
        } catch (WhatnotException e) {
            client.failed(id, e);
        }
    }

    private static int anyRow(Random random) {
        return random.nextInt(random.nextBoolean() ? HOT_ROWS : Rows.COUNT);
    }

    private static void takeTime() throws InterruptedException {
        Random random = ThreadLocalRandom.current();
        TimeUnit.MILLISECONDS.sleep(random.nextInt(random.nextInt(10) == 0 ? 500 : 20));
    }
}
