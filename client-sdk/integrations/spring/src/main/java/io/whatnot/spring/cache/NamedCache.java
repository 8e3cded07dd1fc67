package io.whatnot.spring.cache;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.LoadQueue;
import io.whatnot.cache.internal.TenantKey;
import io.whatnot.cache.internal.TransactionalCache;
import io.whatnot.cache.internal.WaitLimit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.CacheErrorHandler;

/** What all {@linkplain CacheHandle handles} of one name share. */
public final class NamedCache {
    /** @param result empty if the value can't be shared */
    private record Load(Miss miss, CompletableFuture<Optional<ValueWrapper>> result) {}

    private final TransactionalCache<ValueWrapper> core;
    /** The latest asynchronous load of each key, while it runs. */
    private final Map<Object, Load> loads = new ConcurrentHashMap<>();

    private final Shared shared;
    private final ValueCopier copier;
    private final @Nullable CacheAside cacheAside;
    private final ReadGuard guard;
    private final LoadQueue loadQueue = new LoadQueue();
    private final AtomicBoolean hasWarnedOfPut = new AtomicBoolean();

    /** What the caches of a manager share. */
    public record Shared(
            Supplier<@Nullable CacheScope> scopes,
            Supplier<@Nullable Object> tenants,
            Supplier<CacheErrorHandler> handler,
            WaitLimit waitLimit) {}

    /**
     * What the adapter does differently for one cache.
     *
     * @param copies whether each reader gets a copy of a mutable value
     */
    public record Options(boolean copies, boolean isCacheAside, ReadGuard guard) {}

    public NamedCache(String name, CoherentCache<Object, ValueWrapper> entries, Options options, Shared shared) {
        this.shared = shared;
        this.copier = new ValueCopier(name, options.copies);
        this.cacheAside = options.isCacheAside ? new CacheAside() : null;
        this.guard = options.guard;
        this.core = new TransactionalCache<>(name, entries, shared.waitLimit);
        core.adapted().counts().unstored.warnAs(Adapter.LOG, "The cache \"" + name + "\"");
    }

    public TransactionalCache<ValueWrapper> core() {
        return core;
    }

    public String name() {
        return core.name();
    }

    public CoherentCache<Object, ValueWrapper> entries() {
        return core.entries();
    }

    /** A new handle, for the call whose caches Spring is resolving on this thread, if there is one. */
    public Cache handle() {
        CacheCall call = CacheCall.resolving();
        if (call != null) {
            call.uses(this);
        }
        return handle(call);
    }

    Cache handle(@Nullable CacheCall call) {
        return new CacheHandle(this, call);
    }

    /** That of the current thread; null if it reads only current data. */
    public @Nullable CacheScope scope() {
        return shared.scopes.get();
    }

    Supplier<CacheErrorHandler> handler() {
        return shared.handler;
    }

    /** The key under which it keeps the value for the thread's tenant. */
    Object localKey(Object key) {
        return TenantKey.of(shared.tenants.get(), Objects.requireNonNull(key, "the key is null"));
    }

    /** See {@link ValueCopier#wrap}. */
    @Nullable
    ValueWrapper wrap(@Nullable Object value) {
        return copier.wrap(value);
    }

    /** Hands the failure of an eviction of all keys to the application's handler. */
    public Consumer<RuntimeException> reportOfClearing() {
        return FailureReport.ofEviction(handler(), null).about(this);
    }

    ReadGuard guard() {
        return guard;
    }

    /** Null unless the cache is filled by hand. */
    @Nullable
    CacheAside cacheAside() {
        return cacheAside;
    }

    LoadQueue loadQueue() {
        return loadQueue;
    }

    /** A put by hand has found no miss. With cache-aside, that is no mistake to warn of. */
    void putHasEvicted() {
        if (cacheAside != null) {
            return;
        }
        core.adapted().counts().unstored.count(SpringReason.PUT_BY_HAND);
        if (!hasWarnedOfPut.getAndSet(true)) {
            Adapter.LOG.warn(
                    "the cache \"{}\" stores only what it has loaded. Its put evicts the key and stores"
                            + " nothing. Use @Cacheable or get(key, loader)."
                            + " If your code gets, loads and puts, set whatnot.cache.caches.{}.cache-aside=true, or call"
                            + " cacheAside of the CoherentCacheManager. Keep data that has no other source in elements of"
                            + " the namespace",
                    name(),
                    name());
        }
    }

    /** Shares a running load of the key if no eviction has come since it began. Otherwise calls the loader. */
    CompletableFuture<?> loadOnce(Miss miss, Supplier<? extends CompletableFuture<?>> loader) {
        Object key = miss.key;
        Load own = new Load(miss, new CompletableFuture<>());
        Load load = loads.merge(key, own, (running, next) -> running.miss.canStore() ? running : next);
        if (!load.equals(own)) {
            return load.result.thenCompose(value -> value.isPresent()
                    ? CompletableFuture.<@Nullable Object>completedFuture(
                            value.get().get())
                    : loader.get().<@Nullable Object>thenApply(loaded -> loaded));
        }
        try {
            // The last step is the caller's own, because one that cancels must not fail the others.
            return loader.get()
                    .whenComplete((value, failure) -> end(key, own, value, failure))
                    .copy();
        } catch (RuntimeException | Error e) {
            end(key, own, null, e);
            throw e;
        }
    }

    private void end(Object key, Load load, @Nullable Object value, @Nullable Throwable failure) {
        ValueWrapper kept = failure == null ? wrap(value) : null;
        if (failure == null) {
            load.miss.storeWrapped(kept);
        }
        loads.remove(key, load);
        if (failure == null) {
            load.result.complete(Optional.ofNullable(kept));
        } else {
            load.result.completeExceptionally(failure);
        }
    }
}
