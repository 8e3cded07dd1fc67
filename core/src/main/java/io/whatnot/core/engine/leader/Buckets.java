package io.whatnot.core.engine.leader;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Token buckets, one per key. Each holds up to the burst size and refills at the rate. Only the time at which a bucket
 * will be full is stored, and full buckets are removed. Above {@link #BYTES_MAX}, the least recently used bucket is
 * evicted and then counts as full: the memory bound takes precedence over the rate. Not thread-safe.
 */
final class Buckets {
    /** The approximate memory limit for keys, in bytes. */
    static final long BYTES_MAX = 16L << 20;

    private static final long ENTRY_BYTES = 100;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final Map<String, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true);
    private long keyBytes;
    private long perTokenNanos;
    private long burstNanos;

    /**
     * Sets the rate and refills all buckets.
     *
     * @param rate tokens a second; 0 for no limit
     * @param burst the capacity of a bucket; 0 to use the rate
     */
    void limit(int rate, int burst) {
        clear();
        perTokenNanos = rate == 0 ? 0 : SECOND_NANOS / rate;
        burstNanos = (burst == 0 ? rate : burst) * perTokenNanos;
    }

    /** Refills all buckets. */
    void clear() {
        fullAtNanos.clear();
        keyBytes = 0;
    }

    /** In how many nanoseconds the bucket of that key will have a token; 0 if it has one now. */
    long waitNanos(String key, long nowNanos) {
        Long fullAt = fullAtNanos.get(key);
        if (perTokenNanos == 0 || fullAt == null) {
            return 0;
        }
        return Math.max(0, fullAt - nowNanos + perTokenNanos - burstNanos);
    }

    /** Takes a token from the key's bucket. */
    void take(String key, long nowNanos) {
        if (perTokenNanos == 0) {
            return;
        }
        Long fullAt = fullAtNanos.get(key);
        long from = fullAt == null || fullAt - nowNanos < 0 ? nowNanos : fullAt;
        if (fullAtNanos.put(key, from + perTokenNanos) == null) {
            keyBytes += bytesOf(key);
        }
        forget(nowNanos);
    }

    /** Removes buckets that are full or exceed the memory limit, least recently used first. */
    private void forget(long nowNanos) {
        Iterator<Map.Entry<String, Long>> eldest = fullAtNanos.entrySet().iterator();
        while (eldest.hasNext()) {
            Map.Entry<String, Long> bucket = eldest.next();
            if (bucket.getValue() - nowNanos > 0 && keyBytes <= BYTES_MAX) {
                return;
            }
            keyBytes -= bytesOf(bucket.getKey());
            eldest.remove();
        }
    }

    /** The number of stored buckets. Some may have refilled since they were last checked. */
    int size() {
        return fullAtNanos.size();
    }

    /** The approximate memory usage of the buckets, in bytes. */
    long bytes() {
        return keyBytes;
    }

    private static long bytesOf(String key) {
        return ENTRY_BYTES + 2L * key.length();
    }
}
