package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.CoherentCache.Lookup;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;

/** What all {@linkplain CacheHandle handles} of one name share. */
final class NamedCache {
    private record Load(Lookup<ValueWrapper> miss, CompletableFuture<@Nullable Object> result) {}

    private final String name;
    private final CoherentCache<Object, ValueWrapper> entries;
    /** The latest asynchronous load of each key, while it runs. */
    private final Map<Object, Load> loads = new ConcurrentHashMap<>();

    NamedCache(String name, CoherentCache<Object, ValueWrapper> entries) {
        this.name = name;
        this.entries = entries;
    }

    String name() {
        return name;
    }

    CoherentCache<Object, ValueWrapper> entries() {
        return entries;
    }

    /** Shares a running load of the key if no eviction has come since it began. Otherwise calls the loader. */
    CompletableFuture<?> loadOnce(
            Object key, Lookup<ValueWrapper> miss, Supplier<? extends CompletableFuture<?>> loader) {
        Load own = new Load(miss, new CompletableFuture<>());
        Load load = loads.merge(key, own, (running, next) -> running.miss.canStore() ? running : next);
        if (load.equals(own)) {
            try {
                loader.get().whenComplete((value, failure) -> end(key, own, value, failure));
            } catch (RuntimeException | Error e) {
                end(key, own, null, e);
                throw e;
            }
        }
        return load.result.copy(); // a caller that cancels must not fail the others
    }

    private void end(Object key, Load load, @Nullable Object value, @Nullable Throwable failure) {
        if (failure == null) {
            load.miss.store(new SimpleValueWrapper(value));
            loads.remove(key, load);
            load.result.complete(value);
        } else {
            loads.remove(key, load);
            load.result.completeExceptionally(failure);
        }
    }
}
