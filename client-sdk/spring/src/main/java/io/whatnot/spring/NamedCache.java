package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.CoherentCache.Lookup;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.CacheErrorHandler;

/** What all {@linkplain CacheHandle handles} of one name share. */
final class NamedCache {
    private record Load(Lookup<ValueWrapper> miss, CompletableFuture<ValueWrapper> result) {}

    private final String name;
    private final CoherentCache<Object, ValueWrapper> entries;
    /** The latest asynchronous load of each key, while it runs. */
    private final Map<Object, Load> loads = new ConcurrentHashMap<>();

    private final Shared shared;
    private final AtomicInteger slowSteps = new AtomicInteger();
    private final Keeping keeping;
    private final Turns turns = new Turns();
    private final LongAdder unproven = new LongAdder();
    private final AtomicBoolean hasWarnedOfPut = new AtomicBoolean();

    /** What the caches of a manager share. */
    record Shared(Supplier<@Nullable CacheScope> scopes, Supplier<CacheErrorHandler> handler, Patience patience) {}

    NamedCache(String name, CoherentCache<Object, ValueWrapper> entries, boolean storesByCopy, Shared shared) {
        this.shared = shared;
        this.keeping = new Keeping(name, storesByCopy);
        this.name = name;
        this.entries = entries;
    }

    String name() {
        return name;
    }

    CoherentCache<Object, ValueWrapper> entries() {
        return entries;
    }

    Cache handle(@Nullable CacheCall call) {
        return new CacheHandle(this, call);
    }

    /** That of the current thread; null if it reads only current data. */
    @Nullable
    CacheScope scope() {
        return shared.scopes.get();
    }

    Supplier<CacheErrorHandler> handler() {
        return shared.handler;
    }

    Patience patience() {
        return shared.patience;
    }

    /** How many of its running evictions and registrations {@link Patience} has found slow. */
    AtomicInteger slowSteps() {
        return slowSteps;
    }

    /** See {@link Keeping#wrap}. */
    ValueWrapper wrap(@Nullable Object value) {
        return keeping.wrap(value);
    }

    Turns turns() {
        return turns;
    }

    /** Stores a value whose source may be as old as this time, so an eviction before the miss counts too. */
    void storeIfUnwrittenSince(OptionalLong beganNanos, Lookup<ValueWrapper> miss, ValueWrapper value) {
        if (beganNanos.isPresent() && miss.isUnwrittenSince(beganNanos.getAsLong())) {
            miss.store(value);
        } else if (miss.canStore()) {
            unproven.increment();
        }
    }

    /** How many loaded values were dropped only because their source might be older than the lease. */
    long unproven() {
        return unproven.sum();
    }

    void warnOfPut() {
        if (!hasWarnedOfPut.getAndSet(true)) {
            LoggerFactory.getLogger(CoherentCacheManager.class)
                    .warn(
                            "the cache \"{}\" stores only what it has loaded. Its put and putIfAbsent evict the key and store"
                                    + " nothing, so putIfAbsent can't tell who was first. Use @Cacheable or get(key, loader);"
                                    + " keep data that has no other source in elements of the namespace",
                            name);
        }
    }

    /** Shares a running load of the key if no eviction has come since it began. Otherwise calls the loader. */
    CompletableFuture<?> loadOnce(
            Object key, Lookup<ValueWrapper> miss, Supplier<? extends CompletableFuture<?>> loader) {
        Load own = new Load(miss, new CompletableFuture<>());
        Load load = loads.merge(key, own, (running, next) -> running.miss.canStore() ? running : next);
        if (load.equals(own)) {
            try {
                loader.get().thenApply(this::wrap).whenComplete((value, failure) -> end(key, own, value, failure));
            } catch (RuntimeException | Error e) {
                end(key, own, null, e);
                throw e;
            }
        }
        return load.result.<@Nullable Object>thenApply(
                ValueWrapper::get); // a caller that cancels must not fail the others
    }

    private void end(Object key, Load load, @Nullable ValueWrapper value, @Nullable Throwable failure) {
        if (value != null) {
            load.miss.store(value);
            loads.remove(key, load);
            load.result.complete(value);
        } else {
            loads.remove(key, load);
            load.result.completeExceptionally(Objects.requireNonNull(failure));
        }
    }
}
