package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache.Lookup;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a thread that has no transaction, but a source of older data: {@code open-in-view}, or a propagation such as
 * {@code SUPPORTS}, which shares one session.
 *
 * @param thread tells the scopes of two requests apart
 * @param age that of its source
 * @param suspended the transaction around it. If that is of another manager, it still has its connection, so a change may be part of it
 */
public record WithoutTransaction(
        Thread thread, SourceAge age, @Nullable CacheTransaction suspended) implements CacheScope {
    @Override
    public boolean hasTransaction() {
        return suspended != null;
    }

    @Override
    public boolean evicts(TransactionalCache<?> cache, Object key) {
        return suspended != null && suspended.evicts(cache, key);
    }

    @Override
    public <V> @Nullable V loaded(TransactionalCache<V> cache, Object key) {
        return null;
    }

    @Override
    public <V> void offer(TransactionalCache<V> cache, Object key, Lookup<V> miss, Supplier<V> value) {
        cache.store(age, miss, value);
    }

    @Override
    public boolean evictAtEnd(TransactionalCache<?> cache, @Nullable Object key, Consumer<RuntimeException> report) {
        if (suspended != null) {
            suspended.evictAtEnd(cache, key, report);
        }
        return false;
    }
}
