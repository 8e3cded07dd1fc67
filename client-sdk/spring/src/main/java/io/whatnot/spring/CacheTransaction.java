package io.whatnot.spring;

import io.whatnot.cache.CoherentCache.Lookup;
import io.whatnot.client.WhatnotException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/** The evictions and the loaded values that wait for the end of a database transaction. Futures reach it from other threads. */
final class CacheTransaction implements CacheScope {
    /** For each cache. Beyond it, evictions clear the cache, and loaded values are dropped. */
    static final int KEYS_MAX = 1_000;

    private record Loaded(Lookup<ValueWrapper> miss, ValueWrapper value) {}

    /** What waits for one cache. */
    private static final class Pending {
        final Map<Object, Loaded> loads = new HashMap<>();
        final Set<Object> evictions = new HashSet<>();
        boolean evictsAll;
    }

    private final OptionalLong beganNanos;
    private final @Nullable CacheTransaction suspended;
    private final Map<NamedCache, Pending> caches = new LinkedHashMap<>();
    private boolean hasEnded;

    /**
     * @param beganNanos a {@link System#nanoTime} before any of its sources read anything; empty if none is known
     * @param suspended the transaction around it. If that is of another manager, it still has its connection, so a change may be part
     *     of that one
     */
    CacheTransaction(OptionalLong beganNanos, @Nullable CacheTransaction suspended) {
        this.beganNanos = beganNanos;
        this.suspended = suspended;
    }

    @Override
    public synchronized boolean evicts(NamedCache cache, Object key) {
        Pending pending = caches.get(cache);
        return (pending != null && (pending.evictsAll || pending.evictions.contains(key)))
                || (suspended != null && suspended.evicts(cache, key));
    }

    @Override
    public synchronized @Nullable ValueWrapper loaded(NamedCache cache, Object key) {
        Pending pending = caches.get(cache);
        Loaded loaded = pending == null ? null : pending.loads.get(key);
        return loaded != null && loaded.miss.canStore() ? loaded.value : null;
    }

    /** Keeps a loaded value until the commit, because it may show changes that are never committed. */
    @Override
    public synchronized void offer(NamedCache cache, Object key, Lookup<ValueWrapper> miss, @Nullable Object value) {
        if (!hasEnded && !evicts(cache, key)) {
            Map<Object, Loaded> loads = pending(cache).loads;
            if (loads.size() < KEYS_MAX) {
                loads.put(key, new Loaded(miss, cache.wrap(value)));
            }
        }
    }

    @Override
    public synchronized boolean evictAtEnd(NamedCache cache, @Nullable Object key) {
        if (suspended != null) {
            suspended.evictAtEnd(cache, key);
        }
        if (hasEnded) {
            return false;
        }
        Pending pending = pending(cache);
        if (key != null && !pending.evictsAll) {
            pending.evictions.add(key);
            pending.loads.remove(key);
        }
        if (key == null || pending.evictions.size() > KEYS_MAX) {
            pending.evictsAll = true;
            pending.evictions.clear();
            pending.loads.clear();
        }
        return true;
    }

    private Pending pending(NamedCache cache) {
        return caches.computeIfAbsent(cache, unused -> new Pending());
    }

    /** Forgets the loaded values, after a rollback to a savepoint. */
    synchronized void dropLoads() {
        caches.values().forEach(pending -> pending.loads.clear());
    }

    /**
     * Evicts whatever the outcome, because an inner transaction may have committed the change. Does nothing a second time.
     *
     * @throws WhatnotException if an eviction has failed; those of the other caches were tried
     */
    void end(boolean hasCommitted) {
        WhatnotException failure = null;
        for (Map.Entry<NamedCache, Pending> entry : takeAll().entrySet()) {
            try {
                evict(entry.getKey(), entry.getValue());
                if (hasCommitted) {
                    entry.getValue()
                            .loads
                            .values()
                            .forEach(loaded ->
                                    entry.getKey().storeIfUnwrittenSince(beganNanos, loaded.miss, loaded.value));
                }
            } catch (WhatnotException e) {
                if (failure == null) {
                    failure = explained(entry.getKey(), hasCommitted, e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private synchronized Map<NamedCache, Pending> takeAll() {
        hasEnded = true;
        Map<NamedCache, Pending> all = new LinkedHashMap<>(caches);
        caches.clear();
        return all;
    }

    private static void evict(NamedCache cache, Pending pending) {
        if (pending.evictsAll) {
            cache.entries().invalidateAll();
        } else {
            cache.entries().invalidateAll(pending.evictions);
        }
    }

    private static WhatnotException explained(NamedCache cache, boolean hasCommitted, WhatnotException cause) {
        WhatnotException failure = new WhatnotException(
                cause.code(),
                cause.outcome(),
                "the transaction has " + (hasCommitted ? "committed" : "ended")
                        + ", but its evictions from the cache \""
                        + cache.name() + "\" have failed. Other processes may serve old values until you evict again: "
                        + cause.explanation());
        failure.initCause(cause);
        return failure;
    }
}
