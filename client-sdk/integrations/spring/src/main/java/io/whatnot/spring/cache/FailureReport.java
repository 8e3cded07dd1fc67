package io.whatnot.spring.cache;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;

/** Hands the failure of one operation to the application's handler, which mostly throws it. */
@FunctionalInterface
interface FailureReport {
    /** For code that calls a cache by itself. */
    FailureReport THROW = (failure, cache) -> {
        throw failure;
    };

    void tell(RuntimeException failure, Cache cache);

    default Consumer<RuntimeException> about(NamedCache cache) {
        return failure -> tell(failure, cache.handle(null));
    }

    /** A null key stands for all. */
    static FailureReport ofEviction(Supplier<CacheErrorHandler> handler, @Nullable Object key) {
        return key == null
                ? (failure, cache) -> handler.get().handleCacheClearError(failure, cache)
                : (failure, cache) -> handler.get().handleCacheEvictError(failure, cache, key);
    }

    static FailureReport ofPut(Supplier<CacheErrorHandler> handler, Object key, @Nullable Object value) {
        return (failure, cache) -> handler.get().handleCachePutError(failure, cache, key, value);
    }
}
