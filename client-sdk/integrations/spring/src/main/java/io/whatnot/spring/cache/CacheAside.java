package io.whatnot.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.SourceAge;
import java.time.Duration;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The misses of a cache that is filled by hand, until their threads put the loaded values. A put that finds no miss evicts, so forgetting
 * one is safe. A miss counts only in its own request and transaction, because the next work of a pooled thread may put a changed value.
 * Outside both, nothing tells one piece of work from the next, so a miss counts only for a moment.
 */
final class CacheAside {
    private static final int MISSES_MAX = 10_000;
    private static final Duration LOAD_TIME_MAX = Duration.ofMinutes(1);

    private static final Duration UNSCOPED_LOAD_TIME_MAX = Duration.ofSeconds(2);

    private record Place(
            Thread thread, SourceAge request, @Nullable CacheScope scope, Object key) {
        static Place of(Object key, @Nullable CacheScope scope) {
            return new Place(Thread.currentThread(), SpringReason.ageOfRequest(), scope, key);
        }
    }

    private final ConcurrentMap<Place, Miss> scoped = missesFor(LOAD_TIME_MAX);
    private final ConcurrentMap<Place, Miss> unscoped = missesFor(UNSCOPED_LOAD_TIME_MAX);

    private static ConcurrentMap<Place, Miss> missesFor(Duration time) {
        return Caffeine.newBuilder()
                .maximumSize(MISSES_MAX)
                .expireAfterWrite(time)
                .executor(Runnable::run)
                .<Place, Miss>build()
                .asMap();
    }

    private ConcurrentMap<Place, Miss> missesIn(@Nullable CacheScope scope) {
        return scope == null && RequestStart.nanos() == null ? unscoped : scoped;
    }

    /** Keeps the first of several misses, because the value may have been loaded between them. */
    void add(Miss miss) {
        missesIn(miss.scope).putIfAbsent(Place.of(miss.key, miss.scope), miss);
    }

    /** Returns this thread's miss of the key, and forgets it. */
    @Nullable
    Miss take(Object key, @Nullable CacheScope scope) {
        return missesIn(scope).remove(Place.of(key, scope));
    }
}
