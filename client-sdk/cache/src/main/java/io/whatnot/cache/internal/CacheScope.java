package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache.Lookup;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread's own view of the data: a transaction, or a persistence context that outlasts transactions. What it loads can be
 * older than the miss, and what it changes may not be committed yet.
 */
public interface CacheScope {
    /** Whether a transaction, which may be suspended, can still commit what the thread changes. */
    boolean hasTransaction();

    /** Whether it has changed the data of the key, so that the cache has an older value. */
    boolean evicts(TransactionalCache<?> cache, Object key);

    /** What it has loaded for the key and not yet stored, unless an eviction has come since. */
    <V> @Nullable V loaded(TransactionalCache<V> cache, Object key);

    /** Stores a loaded value, now or at the commit, if that is safe. */
    <V> void offer(TransactionalCache<V> cache, Object key, Lookup<V> miss, Supplier<V> value);

    /** Evicts the key when its transactions end. Returns false if the caller must also evict now. A null key stands for all. */
    boolean evictAtEnd(TransactionalCache<?> cache, @Nullable Object key, Consumer<RuntimeException> report);
}
