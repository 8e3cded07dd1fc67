package io.whatnot.spring.cache;

import io.whatnot.cache.CoherentCache.Lookup;
import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.Evictions;
import io.whatnot.cache.internal.TenantKey;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * Spring's view of a cache.
 *
 * <p>Spring calls {@code put} for a loaded value, which must be stored only here, and for a changed one, which must be evicted
 * everywhere. The handle tells them apart: Spring gets a new one for each annotation in each call. So only the {@code put} of a
 * {@code @Cacheable} finds a miss in its handle, on whichever thread it comes. A miss without a {@code put} is garbage with its handle.
 */
final class CacheHandle implements Cache {
    private static final String ASPECT_PACKAGE = "org.springframework.cache.interceptor.";
    private static final String ASPECT_READER = ASPECT_PACKAGE + "AbstractCacheInvoker";
    /** Leaves room for decorators and proxies of the cache. */
    private static final int ASPECT_DEPTH_MAX = 32;

    private final NamedCache cache;

    /** The call for which Spring has asked for this handle; null for other code, and for plain reads. */
    private final @Nullable CacheCall call;

    private boolean hasMissed;
    private @Nullable Miss awaitingPut;

    CacheHandle(NamedCache cache, @Nullable CacheCall call) {
        this.cache = cache;
        this.call = call;
    }

    @Override
    public String getName() {
        return cache.name();
    }

    @Override
    public Object getNativeCache() {
        return cache.entries();
    }

    // ---- reading

    @Override
    public @Nullable ValueWrapper get(Object given) {
        Object key = cache.localKey(given);
        return readForPut(key, cache.entries().lookup(key));
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        ValueWrapper hit = get(key);
        Object value = hit == null ? null : hit.get();
        if (value != null && type != null && !type.isInstance(value)) {
            throw new IllegalStateException("the value in the cache \"" + getName() + "\" is a "
                    + value.getClass().getName() + ", but the caller has asked for a " + type.getName());
        }
        @SuppressWarnings("unchecked") // without a type, the caller is trusted
        T typed = (T) value;
        return typed;
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object given) {
        Object key = cache.localKey(given);
        ValueWrapper hit = readForPut(key, cache.entries().lookupNow(key));
        return hit == null ? null : CompletableFuture.completedFuture(hit);
    }

    private @Nullable ValueWrapper readForPut(Object key, Lookup<ValueWrapper> lookup) {
        CacheScope scope = cache.scope();
        ValueWrapper hit = read(key, lookup, scope);
        CacheAside byHand = cache.cacheAside();
        if (hit == null && isCalledByAspect()) {
            awaitPut(new Miss(cache, key, lookup, scope));
        } else if (hit == null && byHand != null) {
            byHand.add(new Miss(cache, key, lookup, scope));
        }
        return hit;
    }

    private @Nullable ValueWrapper read(Object key, Lookup<ValueWrapper> lookup, @Nullable CacheScope scope) {
        if (scope != null && scope.evicts(cache.core(), key)) {
            return null;
        }
        ValueWrapper found = lookup.isHit() ? lookup.value() : scope == null ? null : scope.loaded(cache.core(), key);
        if (found == null || !cache.guard().admitsHit()) {
            return null;
        }
        if (call != null && lookup.isHit()) {
            call.hit(lookup);
        }
        return found;
    }

    /** Other callers may miss, change the data, and put the new value. Storing that would leave the old one in other processes. */
    private static boolean isCalledByAspect() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(ASPECT_DEPTH_MAX)
                        .map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith(ASPECT_PACKAGE))
                        .findFirst())
                .filter(ASPECT_READER::equals)
                .isPresent();
    }

    private synchronized void awaitPut(Miss miss) {
        if (hasMissed) {
            awaitingPut = null;
            throw new IllegalStateException("several calls of @Cacheable methods share one Cache object of \""
                    + getName() + "\", so it can't tell their loads from changes. Let your CacheResolver or"
                    + " CacheManager call CoherentCacheManager.getCache each time, instead of keeping the result");
        }
        hasMissed = true;
        awaitingPut = miss;
    }

    // ---- reading with a loader

    @Override
    @SuppressWarnings("unchecked") // Spring's caches have no type of values
    public <T> @Nullable T get(Object given, Callable<T> loader) {
        Object key = cache.localKey(given);
        CacheScope scope = cache.scope();
        Lookup<ValueWrapper> lookup = cache.entries().lookup(key);
        ValueWrapper hit = read(key, lookup, scope);
        if (hit != null) {
            return (T) hit.get();
        }
        return (T) cache.loadQueue()
                .take(
                        key,
                        scope != null && scope.hasTransaction(),
                        hasWaited -> loadInTurn(key, hasWaited ? cache.entries().lookup(key) : lookup, scope, loader))
                .get();
    }

    private ValueWrapper loadInTurn(
            Object key, Lookup<ValueWrapper> lookup, @Nullable CacheScope scope, Callable<?> loader) {
        ValueWrapper hit = read(key, lookup, scope);
        if (hit != null) {
            return hit;
        }
        Miss miss = new Miss(cache, key, lookup, scope);
        ValueWrapper loaded = new SimpleValueWrapper(load(TenantKey.plain(key), loader));
        miss.store(loaded.get());
        return loaded;
    }

    private static @Nullable Object load(Object key, Callable<?> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's caches have no type of values
    public <T> CompletableFuture<T> retrieve(Object given, Supplier<CompletableFuture<T>> loader) {
        Object key = cache.localKey(given);
        CacheScope scope = cache.scope();
        Lookup<ValueWrapper> lookup = cache.entries().lookupNow(key);
        ValueWrapper hit = read(key, lookup, scope);
        if (hit != null) {
            return (CompletableFuture<T>) CompletableFuture.completedFuture(hit.get());
        }
        Miss miss = new Miss(cache, key, lookup, scope);
        if (miss.readsCurrentData()) {
            return (CompletableFuture<T>) cache.loadOnce(miss, loader);
        }
        return loader.get().thenApply(value -> {
            miss.store(value);
            return value;
        });
    }

    // ---- writing

    @Override
    public void put(Object key, @Nullable Object value) {
        Miss miss = takeMiss(key);
        if (miss == null && !isCalledByAspect()) {
            miss = takeMissByHand(key);
            if (miss == null) {
                cache.putHasEvicted();
            }
        }
        if (miss == null) {
            evict(key, FailureReport.ofPut(handler(), key, value));
            return;
        }
        CacheScope current = cache.scope();
        if (current != null && !current.equals(miss.scope)) {
            miss.discard(SpringReason.OTHER_SCOPE); // it may show the data of that scope
        } else if (call != null && call.isInReactiveTransaction()) {
            miss.discard(SpringReason.REACTIVE_TRANSACTION);
        } else {
            miss.store(value);
        }
    }

    /** Its own miss must not count, because the value was there before it. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        if (cache.cacheAside() == null) {
            throw new UnsupportedOperationException(
                    "putIfAbsent of the cache \"" + getName() + "\" would tell every caller"
                            + " that it was first, because a coherent cache shares no values. To fill the cache, use"
                            + " get(key, loader). To find out who is first, put an element of the namespace with ifAbsent()");
        }
        Object local = cache.localKey(key);
        ValueWrapper present = read(local, cache.entries().lookup(local), cache.scope());
        if (present == null) {
            put(key, value);
        } else {
            takeMissByHand(key);
        }
        return present;
    }

    private @Nullable Miss takeMissByHand(Object key) {
        CacheAside byHand = cache.cacheAside();
        return byHand == null ? null : byHand.take(cache.localKey(key), cache.scope());
    }

    private synchronized @Nullable Miss takeMiss(Object key) {
        Miss miss = awaitingPut;
        awaitingPut = null;
        return miss != null && TenantKey.plain(miss.key).equals(key) ? miss : null;
    }

    @Override
    public void evict(Object key) {
        evict(Objects.requireNonNull(key, "the key is null"), FailureReport.ofEviction(handler(), key));
    }

    /** Evicts at once, and again at the end of a transaction or a call. Returns false, because other processes may have had the key. */
    @Override
    public boolean evictIfPresent(Object key) {
        evictTwice(Objects.requireNonNull(key, "the key is null"));
        return false;
    }

    @Override
    public void clear() {
        evict(null, FailureReport.ofEviction(handler(), null));
    }

    /** Like {@link #evictIfPresent}, for all keys. */
    @Override
    public boolean invalidate() {
        evictTwice(null);
        return false;
    }

    // A null key stands for all keys.

    private void evict(@Nullable Object key, FailureReport later) {
        boolean isDeferred = evictAfterTransaction(key, later) && !(call != null && call.hasCommitted());
        if (!isDeferred && !(call != null && call.evictAtEnd(cache, key, later))) {
            cache.core().adapted().stayRegistered(); // nothing has announced the change, which may be committed
            evictNow(key);
        }
    }

    private void evictTwice(@Nullable Object key) {
        boolean isRepeated = evictAfterTransaction(key, FailureReport.ofEviction(handler(), key));
        if (call != null && call.isReplayed()) {
            return; // the call has made the first eviction already
        }
        if (call == null || !call.evictFirst(cache, key, !isRepeated)) {
            if (!isRepeated) {
                cache.core().adapted().stayRegistered();
            }
            evictNow(key);
        }
    }

    /** Returns false if no transaction is running. */
    private boolean evictAfterTransaction(@Nullable Object key, FailureReport report) {
        CacheScope scope = cache.scope();
        return scope != null && scope.evictAtEnd(cache.core(), key, report.about(cache));
    }

    private void evictNow(@Nullable Object key) {
        Evictions now = new Evictions();
        now.add(cache.core(), key, FailureReport.THROW.about(cache));
        Adapter.await(now.send("the call has dropped the entries of this process"));
    }

    private Supplier<CacheErrorHandler> handler() {
        return call != null ? call.handler() : cache.handler();
    }
}
