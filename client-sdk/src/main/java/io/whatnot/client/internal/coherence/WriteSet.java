package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Collects the keys of several caches, whose data has changed. Those of one namespace of one client take effect together. If an
 * invalidation fails, the client repeats it until it succeeds. For one thread. {@link Coherence#update} explains owner and wait.
 */
public final class WriteSet {
    private record Destination(CacheClient client, String namespace) {}

    private final Map<Destination, Map<CacheState, CacheKeys>> parts = new LinkedHashMap<>();

    public WriteSet add(Coherence coherence, CacheKeys keys) {
        CacheState cache = coherence.cache;
        if (keys.size() > 0) {
            parts.computeIfAbsent(
                            new Destination(cache.client, cache.paths.namespace()), unused -> new LinkedHashMap<>())
                    .merge(cache, keys, CacheKeys::and);
        }
        return this;
    }

    /** For a thread that waits. The future completes where no user's code may run. */
    public CompletableFuture<Void> invalidate(String owner, Duration wait) {
        return forAll(invalidation -> invalidation.run(owner, wait));
    }

    /** The future is for the user. It fails at once if the client is cut off, or too many of these calls are running. */
    public CompletableFuture<Void> invalidateUnattended(String owner, Duration wait) {
        return forAll(invalidation -> invalidation.runUnattended(owner, wait));
    }

    private CompletableFuture<Void> forAll(Function<Invalidation, CompletableFuture<Void>> run) {
        CompletableFuture<Void> all = null;
        for (Map<CacheState, CacheKeys> keys : parts.values()) {
            CompletableFuture<Void> next = run.apply(new Invalidation(keys));
            all = all == null ? next : CompletableFuture.allOf(all, next);
        }
        return all == null ? CompletableFuture.completedFuture(null) : all;
    }
}
