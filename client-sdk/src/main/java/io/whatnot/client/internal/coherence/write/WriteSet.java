package io.whatnot.client.internal.coherence.write;

import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the keys of several caches, whose data has changed. Those of one namespace of one client take effect together. If an
 * invalidation fails, the client repeats it until it succeeds. For one thread.
 */
public final class WriteSet {
    private record Destination(Invalidator invalidator, String namespace) {}

    private final Map<Destination, Map<Registration, CacheKeys>> parts = new LinkedHashMap<>();

    public WriteSet add(CacheWriter writer, CacheKeys keys) {
        if (keys.size() > 0) {
            parts.computeIfAbsent(
                            new Destination(writer.invalidator, writer.cache.namespace()), to -> new LinkedHashMap<>())
                    .merge(writer.registration, keys, CacheKeys::and);
        }
        return this;
    }

    /** For a thread that waits. The future completes where no user's code may run. */
    public CompletableFuture<Void> invalidate(Duration wait) {
        return invalidate(wait, true);
    }

    /** The future is for the user. It fails at once if the client is cut off, or too many of these calls are running. */
    public CompletableFuture<Void> invalidateUnattended(Duration wait) {
        return invalidate(wait, false);
    }

    private CompletableFuture<Void> invalidate(Duration wait, boolean isAttended) {
        return parts.entrySet().stream()
                .map(part -> part.getKey().invalidator.run(part.getValue(), wait, isAttended))
                .reduce(CompletableFuture::allOf)
                .orElse(CompletableFuture.completedFuture(null));
    }
}
