package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.CoherentCache.Lookup;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * A coherent cache as transactions see it.
 *
 * @param <V> the form in which the adapter stores values
 */
public final class TransactionalCache<V> implements WaitLimit.Subject {
    private final String name;
    private final CoherentCache<Object, V> entries;
    private final WaitLimit waitLimit;
    private final AtomicInteger slowSteps = new AtomicInteger();
    private final LongAdder unproven = new LongAdder();

    /** @param waitLimit the same for all caches whose writers share a pool of connections */
    public TransactionalCache(String name, CoherentCache<Object, V> entries, WaitLimit waitLimit) {
        this.name = name;
        this.entries = entries;
        this.waitLimit = waitLimit;
    }

    @Override
    public String name() {
        return name;
    }

    public CoherentCache<Object, V> entries() {
        return entries;
    }

    WaitLimit waitLimit() {
        return waitLimit;
    }

    @Override
    public AtomicInteger slowSteps() {
        return slowSteps;
    }

    /** Stores a value whose source may be as old as this time, so an eviction before the miss counts too. */
    public void storeIfUnwrittenSince(OptionalLong beganNanos, Lookup<V> miss, V value) {
        if (beganNanos.isPresent() && miss.isUnwrittenSince(beganNanos.getAsLong())) {
            miss.store(value);
        } else if (miss.canStore()) {
            unproven.increment();
        }
    }

    /** How many loaded values were dropped only because their source might be older than an eviction. */
    public long unproven() {
        return unproven.sum();
    }
}
