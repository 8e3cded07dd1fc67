package io.whatnot.spring;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;

/** Hands the failure of one operation to the application's handler, which mostly throws it. */
@FunctionalInterface
interface Report {
    /** For code that calls a cache by itself. */
    Report THROW = (failure, cache) -> {
        throw failure;
    };

    void tell(RuntimeException failure, Cache cache);

    /** A null key stands for all. */
    static Report ofEviction(Supplier<CacheErrorHandler> handler, @Nullable Object key) {
        return key == null
                ? (failure, cache) -> handler.get().handleCacheClearError(failure, cache)
                : (failure, cache) -> handler.get().handleCacheEvictError(failure, cache, key);
    }

    static Report ofPut(Supplier<CacheErrorHandler> handler, Object key, @Nullable Object value) {
        return (failure, cache) -> handler.get().handleCachePutError(failure, cache, key, value);
    }
}
