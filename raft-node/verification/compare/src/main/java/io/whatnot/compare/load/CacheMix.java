package io.whatnot.compare.load;

import io.whatnot.compare.clients.SharedCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;

/**
 * A cache that is also written. Threads choose an instance at random, and read or invalidate a key; a tenth of the keys get almost
 * half of the calls. The database is an array of versions. A read is stale if its version is older than one whose invalidation had
 * returned before the read began.
 */
public final class CacheMix {
    public static final int KEYS = 10_000;
    private static final int THREADS = 12;

    private record Counts(double seconds, long operations, long loads, long stale) {}

    private final AtomicLongArray stored = new AtomicLongArray(KEYS);
    private final AtomicLongArray invalidated = new AtomicLongArray(KEYS);
    private final LongAdder loads = new LongAdder();
    private final List<SharedCache> instances = new ArrayList<>();
    private final boolean isCoherent;
    private volatile long loadNanos;

    /** @param isCoherent whether a stale read fails the turn */
    public CacheMix(SharedCache.Factory system, int count, boolean isCoherent) throws Exception {
        this.isCoherent = isCoherent;
        for (int instance = 0; instance < count; instance++) {
            instances.add(system.open(instance, this::load));
        }
    }

    private long load(int key) {
        loads.increment();
        long version = stored.get(key);
        LockSupport.parkNanos(loadNanos);
        return version;
    }

    public Load rate(double writes) throws Exception {
        return mix(writes, counts -> counts.operations / counts.seconds);
    }

    public Load loadsInTenThousand() throws Exception {
        return mix(0.01, counts -> 10_000.0 * counts.loads / counts.operations);
    }

    public Load staleReadsPerSecond() throws Exception {
        Load load = mix(0.01, counts -> counts.stale / counts.seconds);
        loadNanos = TimeUnit.MILLISECONDS.toNanos(1);
        return load;
    }

    /** The time of one invalidation, after all instances but the writer have read its key. */
    public Load writeTime() {
        return Latency.of(
                () -> instances.stream().skip(1).forEach(reader -> read(reader, 0)),
                () -> instances.get(0).invalidate().accept(0));
    }

    private Load mix(double writes, ToDoubleFunction<Counts> figure) throws Exception {
        Threads.forEach(KEYS, key -> instances.forEach(instance -> read(instance, key)));
        return length -> figure.applyAsDouble(run(writes, length));
    }

    private Counts run(double writes, Duration length) throws Exception {
        LongAdder operations = new LongAdder();
        LongAdder stale = new LongAdder();
        loads.reset();
        long start = System.nanoTime();
        long end = start + length.toNanos();
        Threads.forEach(THREADS, thread -> {
            do {
                if (!step(writes)) {
                    stale.increment();
                }
                operations.increment();
            } while (end - System.nanoTime() > 0);
        });
        if (isCoherent && stale.sum() > 0) {
            throw new IllegalStateException(stale + " reads were stale.");
        }
        return new Counts((System.nanoTime() - start) / 1e9, operations.sum(), loads.sum(), stale.sum());
    }

    /** Returns false after a stale read. */
    private boolean step(double writes) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        SharedCache instance = instances.get(random.nextInt(instances.size()));
        int key = (int) (KEYS * Math.pow(random.nextDouble(), 3));
        if (random.nextDouble() < writes) {
            long version = stored.incrementAndGet(key);
            instance.invalidate().accept(key);
            invalidated.accumulateAndGet(key, version, Math::max);
            return true;
        }
        long least = invalidated.get(key);
        return instance.get().applyAsLong(key) >= least;
    }

    private static void read(SharedCache cache, int key) {
        long _ = cache.get().applyAsLong(key);
    }
}
