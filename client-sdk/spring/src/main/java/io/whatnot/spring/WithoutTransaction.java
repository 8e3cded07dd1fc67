package io.whatnot.spring;

import io.whatnot.cache.CoherentCache.Lookup;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/**
 * The scope of a thread that has no transaction, but a source of older data: {@code open-in-view}, or a propagation such as
 * {@code SUPPORTS}, which shares one session.
 *
 * @param thread tells the scopes of two requests apart
 * @param beganNanos a {@link System#nanoTime} before that source read anything; empty if none is known
 * @param suspended the transaction around it. If that is of another manager, it still has its connection, so a change may be part of it
 */
record WithoutTransaction(
        Thread thread, OptionalLong beganNanos, @Nullable CacheTransaction suspended) implements CacheScope {
    @Override
    public boolean hasTransaction() {
        return suspended != null;
    }

    @Override
    public boolean evicts(NamedCache cache, Object key) {
        return suspended != null && suspended.evicts(cache, key);
    }

    @Override
    public @Nullable ValueWrapper loaded(NamedCache cache, Object key) {
        return null;
    }

    @Override
    public void offer(NamedCache cache, Object key, Lookup<ValueWrapper> miss, @Nullable Object value) {
        cache.storeIfUnwrittenSince(beganNanos, miss, cache.wrap(value));
    }

    @Override
    public boolean evictAtEnd(NamedCache cache, @Nullable Object key, Report report) {
        if (suspended != null) {
            suspended.evictAtEnd(cache, key, report);
        }
        return false;
    }
}
