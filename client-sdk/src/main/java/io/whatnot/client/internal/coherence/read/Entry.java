package io.whatnot.client.internal.coherence.read;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The result of a load, and the proof of when the load began. An entry is created before its load, and is current until its key or one
 * of its groups is written. So it may be stored at any time, but served only if it {@linkplain #isCurrent is current}.
 */
public final class Entry<V extends @Nullable Object> {
    private static final long LIFE_NANOS_MIN = TimeUnit.MINUTES.toNanos(4);
    private static final long LIFE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private final WriteTimes times;
    private final long key;
    private final long @Nullable [] groups;

    /** The latest generation in which it is known to have been current. */
    private volatile long generation;

    @SuppressWarnings("NullAway.Init") // filled after the load
    private V value;

    private boolean expires;
    private long expiresNanos;

    Entry(WriteTimes times, long key, long @Nullable [] groups, long generation) {
        this.times = times;
        this.key = key;
        this.groups = groups;
        this.generation = generation;
    }

    /** Sets the result of the load. Call it once, before you store the entry in a concurrent map. */
    public Entry<V> fill(V loaded) {
        value = loaded;
        return this;
    }

    /**
     * Bounds the harm of a change that nobody reports, if the user has set no expiry. Call it before you store the entry. The time is
     * random, so that entries that were loaded together don't expire together. Unlike Caffeine's expiry, it costs a hit no look at a clock.
     */
    public void expireByDefault() {
        long now = times.leaseNanos.getAsLong();
        expiresNanos = now + new SplittableRandom(now ^ key).nextLong(LIFE_NANOS_MIN, LIFE_NANOS_MAX);
        expires = true;
    }

    public V value() {
        return value;
    }

    /**
     * Whether the client can prove that no write of the key has returned since the load began, and it has not expired. Takes no lock. It can become true
     * again when the client has caught up.
     */
    public boolean isCurrent() {
        long now = times.leaseNanos.getAsLong();
        return (!expires || now - expiresNanos < 0)
                && times.mayServeAt.test(now)
                && !isOutdated(); // in this order: the right to serve comes after the keys
    }

    /** Whether it is certain that the entry will never be current again. */
    public boolean isOutdated() {
        long latest = times.latestGeneration();
        long known = generation;
        if (known < latest) {
            if (times.lastWrite(key, groups).generation > known) {
                return true;
            }
            generation = latest;
        }
        return false;
    }

    /** Whether it would also be current if its load had begun at this earlier time of the cache's clock. */
    public boolean isUnwrittenSince(long nanos) {
        return isCurrent()
                && (times.latest().isBefore(nanos)
                        || (times.lastWrite(key, groups).isBefore(nanos) && times.allHidden.isBefore(nanos)));
    }
}
