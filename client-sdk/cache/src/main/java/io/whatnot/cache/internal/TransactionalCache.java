package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.CoherentCache.Lookup;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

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

    public AdaptedCache adapted() {
        return (AdaptedCache) entries;
    }

    /** Stores a value whose source may be older than the miss, so an eviction before the miss counts too. */
    public void store(SourceAge age, Lookup<V> miss, Supplier<V> value) {
        if (isProven(age, miss)) {
            miss.store(value.get());
        }
    }

    /** Discards the miss if the answer is no. */
    public boolean isProven(SourceAge age, Lookup<V> miss) {
        if (age instanceof SourceAge.Since since && miss.isUnwrittenSince(since.nanos())) {
            return true;
        }
        discard(miss, age instanceof SourceAge.Unknown unknown ? unknown.why() : Obstacle.WRITTEN);
        return false;
    }

    /** See {@link AdaptedCache#discard}. */
    public void discard(Lookup<V> miss, Reason why) {
        adapted().discard(miss, why);
    }
}
