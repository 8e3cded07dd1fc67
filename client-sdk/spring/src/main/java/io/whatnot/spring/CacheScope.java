package io.whatnot.spring;

import io.whatnot.cache.CoherentCache.Lookup;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/**
 * A thread's own view of the data: a transaction, or a persistence context that outlasts transactions. What it loads can be
 * older than the miss, and what it changes may not be committed yet.
 */
interface CacheScope {
    /** Whether a transaction, which may be suspended, can still commit what the thread changes. */
    boolean hasTransaction();

    /** Whether it has changed the data of the key, so that the cache has an older value. */
    boolean evicts(NamedCache cache, Object key);

    /** What it has loaded for the key and not yet stored, unless an eviction has come since. */
    @Nullable
    ValueWrapper loaded(NamedCache cache, Object key);

    /** Stores a loaded value, now or at the commit, if that is safe. */
    void offer(NamedCache cache, Object key, Lookup<ValueWrapper> miss, @Nullable Object value);

    /** Evicts the key when its transactions end. Returns false if the caller must also evict now. A null key stands for all. */
    boolean evictAtEnd(NamedCache cache, @Nullable Object key, Report report);
}
