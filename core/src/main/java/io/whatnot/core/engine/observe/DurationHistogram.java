package io.whatnot.core.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts durations in buckets whose upper bounds grow by a constant factor. Any thread may add and read; an addition costs some nanoseconds. */
public final class DurationHistogram {
    private final long firstMicros;
    private final int factorBits;
    private final AtomicLongArray counts;
    private final LongAdder sumMicros = new LongAdder();

    /**
     * Creates an empty histogram.
     *
     * @param firstMicros the upper bound of the first bucket
     * @param factorBits each bound is {@code 1 << factorBits} times the one before
     * @param bounds the number of bounds; one extra bucket counts all longer durations
     */
    DurationHistogram(long firstMicros, int factorBits, int bounds) {
        this.firstMicros = firstMicros;
        this.factorBits = factorBits;
        this.counts = new AtomicLongArray(bounds + 1);
    }

    void add(long micros) {
        int bucket = 0;
        while (bucket < counts.length() - 1 && micros > bound(bucket)) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumMicros.add(micros);
    }

    private long bound(int bucket) {
        return firstMicros << (bucket * factorBits);
    }

    /** The upper bounds of the buckets, in seconds; the last is infinite. */
    public List<Double> bounds() {
        List<Double> bounds = new ArrayList<>();
        for (int i = 0; i < counts.length() - 1; i++) {
            bounds.add(bound(i) / 1e6);
        }
        bounds.add(Double.POSITIVE_INFINITY);
        return bounds;
    }

    /** How many durations each bucket has. */
    public List<Long> counts() {
        List<Long> read = new ArrayList<>();
        for (int i = 0; i < counts.length(); i++) {
            read.add(counts.get(i));
        }
        return read;
    }

    /** How many durations there are. */
    public long count() {
        return counts().stream().mapToLong(Long::longValue).sum();
    }

    /** The sum of all durations, in microseconds. */
    public long sumMicros() {
        return sumMicros.sum();
    }
}
