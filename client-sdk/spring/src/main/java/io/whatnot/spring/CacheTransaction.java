package io.whatnot.spring;

import io.whatnot.cache.CoherentCache.Lookup;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/** The evictions and the loaded values that wait for the end of a database transaction. Futures reach it from other threads. */
final class CacheTransaction implements CacheScope {
    /** For each cache. Beyond it, loaded values are dropped. */
    private static final int LOADS_MAX = 1_000;

    private record Loaded(Lookup<ValueWrapper> miss, ValueWrapper value) {}

    private final OptionalLong beganNanos;
    private final @Nullable CacheTransaction suspended;
    private final Evictions evictions = new Evictions();

    /** The caches to clear for methods that have failed before their keys were known. Mostly the transaction is rolled back then. */
    final Evictions ifCommitted = new Evictions();

    private final Map<NamedCache, Map<Object, Loaded>> loads = new HashMap<>();
    private volatile boolean isChecked;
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

    synchronized boolean isOpen() {
        return !hasEnded;
    }

    @Override
    public boolean hasTransaction() {
        return isOpen() || suspended != null;
    }

    @Override
    public boolean evicts(NamedCache cache, Object key) {
        return evictions.has(cache, key)
                || ifCommitted.has(cache, key)
                || (suspended != null && suspended.evicts(cache, key));
    }

    @Override
    public synchronized @Nullable ValueWrapper loaded(NamedCache cache, Object key) {
        Loaded loaded = loads.getOrDefault(cache, Map.of()).get(key);
        return loaded != null && loaded.miss.canStore() ? loaded.value : null;
    }

    /** Keeps a loaded value until the commit, because it may show changes that are never committed. */
    @Override
    public synchronized void offer(NamedCache cache, Object key, Lookup<ValueWrapper> miss, @Nullable Object value) {
        if (!hasEnded && !evicts(cache, key)) {
            Map<Object, Loaded> ofCache = loads.computeIfAbsent(cache, unused -> new HashMap<>());
            if (ofCache.size() < LOADS_MAX) {
                ofCache.put(key, new Loaded(miss, cache.wrap(value)));
            }
        }
    }

    @Override
    public boolean evictAtEnd(NamedCache cache, @Nullable Object key, Report report) {
        if (suspended != null) {
            suspended.evictAtEnd(cache, key, report);
        }
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            evictions.add(cache, key, report);
        }
        if (isChecked) { // a later callback, or a listener of the flush
            check();
        }
        return true;
    }

    /** Forgets the loaded values, after a rollback to a savepoint. */
    synchronized void dropLoads() {
        loads.clear();
    }

    /** Before the commit. Throws what the application's handler throws if the evictions would fail. */
    void check() {
        isChecked = true;
        ifCommitted.moveTo(evictions);
        Patience.await(evictions.check());
    }

    /**
     * Evicts whatever the outcome, because an inner transaction may have committed the change. Does nothing a second time. Throws what
     * the application's handler throws if an eviction fails.
     */
    void end(boolean hasCommitted) {
        synchronized (this) {
            hasEnded = true;
            if (hasCommitted) {
                loads.forEach((cache, ofCache) -> ofCache.forEach((key, loaded) -> store(cache, key, loaded)));
            }
            loads.clear();
        }
        ifCommitted.drop();
        Patience.await(evictions.send("the transaction has " + (hasCommitted ? "committed" : "ended")));
    }

    private void store(NamedCache cache, Object key, Loaded loaded) {
        if (!evicts(cache, key)) {
            cache.storeIfUnwrittenSince(beganNanos, loaded.miss, loaded.value);
        }
    }
}
