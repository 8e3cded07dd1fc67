package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache.Lookup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The evictions and the loaded values that wait for the end of a database transaction. Futures reach it from other threads. */
public final class CacheTransaction implements CacheScope {
    /** For each cache. Beyond it, loaded values are dropped. */
    private static final int LOADS_MAX = 1_000;

    private record Loaded<V>(TransactionalCache<V> cache, Lookup<V> miss, V value) {
        void discard(Reason why) {
            cache.discard(miss, why);
        }
    }

    private final SourceAge age;
    private final @Nullable CacheTransaction suspended;
    private final Consumer<CompletableFuture<Runnable>> await;
    private final Evictions evictions = new Evictions();

    private final Map<TransactionalCache<?>, Map<Object, Loaded<?>>> loads = new HashMap<>();
    private volatile boolean isChecked;
    private volatile boolean isCompleting;
    private boolean hasEnded;

    /**
     * @param age that of its oldest source
     * @param suspended the transaction around it. If that is of another manager, it still has its connection, so a change may be part
     *     of that one
     * @param await waits for a step of {@link Evictions}, and runs its result
     */
    public CacheTransaction(
            SourceAge age, @Nullable CacheTransaction suspended, Consumer<CompletableFuture<Runnable>> await) {
        this.await = await;
        this.age = age;
        this.suspended = suspended;
    }

    public synchronized boolean isOpen() {
        return !hasEnded;
    }

    @Override
    public boolean hasTransaction() {
        return isOpen() || suspended != null;
    }

    @Override
    public boolean evicts(TransactionalCache<?> cache, Object key) {
        return evictions.has(cache, key) || (suspended != null && suspended.evicts(cache, key));
    }

    @Override
    public synchronized <V> @Nullable V loaded(TransactionalCache<V> cache, Object key) {
        @SuppressWarnings("unchecked") // it is kept under its own cache
        Loaded<V> loaded = (Loaded<V>) loads.getOrDefault(cache, Map.of()).get(key);
        return loaded != null && loaded.miss.canStore() ? loaded.value : null;
    }

    /** Keeps a loaded value until the commit, because it may show changes that are never committed. */
    @Override
    public synchronized <V> void offer(TransactionalCache<V> cache, Object key, Lookup<V> miss, Supplier<V> value) {
        if (hasEnded) {
            cache.discard(miss, Obstacle.ENDING_TRANSACTION);
        } else if (evicts(cache, key)) {
            cache.discard(miss, Obstacle.WRITTEN);
        } else if (loads.getOrDefault(cache, Map.of()).size() >= LOADS_MAX) {
            cache.discard(miss, Obstacle.TOO_MANY);
        } else {
            loads.computeIfAbsent(cache, _ -> new HashMap<>()).put(key, new Loaded<>(cache, miss, value.get()));
        }
    }

    @Override
    public boolean evictAtEnd(TransactionalCache<?> cache, @Nullable Object key, Consumer<RuntimeException> report) {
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

    public boolean hasEvictions() {
        return !evictions.isEmpty();
    }

    public synchronized boolean hasLoads() {
        return !loads.isEmpty();
    }

    /** Forgets the loaded values, which may show changes that are rolled back. */
    public synchronized void dropLoads() {
        loads.values().forEach(ofCache -> ofCache.values().forEach(loaded -> loaded.discard(Obstacle.ROLLED_BACK)));
        loads.clear();
    }

    /** Before the commit. Throws what the application's handler throws if the evictions would fail. */
    public void check() {
        isChecked = true;
        await.accept(evictions.check());
    }

    /** Its connection is about to commit or to roll back. */
    public void beginCompletion() {
        isCompleting = true;
    }

    /** Whether its end, which sends its evictions, is the next thing that happens. */
    public boolean isCompleting() {
        return isCompleting && isOpen();
    }

    /** Its commit has an {@link UnknownOutcome}. */
    public void mayCommitLater() {
        evictions.hide();
    }

    /**
     * Evicts whatever the outcome, because an inner transaction may have committed the change. Does nothing a second time. Throws what
     * the application's handler throws if an eviction fails.
     */
    public void end(boolean hasCommitted) {
        synchronized (this) {
            hasEnded = true;
            if (hasCommitted) {
                loads.values().forEach(ofCache -> ofCache.forEach(this::store));
                loads.clear();
            } else {
                dropLoads();
            }
        }
        await.accept(evictions.send("the transaction has " + (hasCommitted ? "committed" : "ended")));
    }

    private <V> void store(Object key, Loaded<V> loaded) {
        if (evicts(loaded.cache, key)) {
            loaded.discard(Obstacle.WRITTEN);
        } else {
            loaded.cache.store(age, loaded.miss, loaded::value);
        }
    }
}
