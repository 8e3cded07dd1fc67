package io.whatnot.client.internal.coherence;

import io.whatnot.client.internal.coherence.write.Invalidator;
import io.whatnot.client.internal.coherence.write.Registration;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Collects the keys of several caches, whose data has changed. Those of one namespace of one client take effect together. If an
 * invalidation fails, the client repeats it until it succeeds. For one thread.
 */
public final class WriteSet {
    private record Destination(Invalidator invalidator, String namespace) {}

    private final Map<Destination, Map<Registration, CacheKeys>> parts = new LinkedHashMap<>();

    public WriteSet add(Coherence coherence, CacheKeys keys) {
        if (keys.size() > 0) {
            Destination to = new Destination(
                    coherence.client.invalidator, coherence.cache.paths().namespace());
            parts.computeIfAbsent(to, unused -> new LinkedHashMap<>())
                    .merge(coherence.cache.writer().registration, keys, CacheKeys::and);
        }
        return this;
    }

    /** For a thread that waits. The future completes where no user's code may run. */
    public CompletableFuture<Void> invalidate(Duration wait) {
        return forAll((invalidator, keys) -> invalidator.run(keys, wait));
    }

    /** The future is for the user. It fails at once if the client is cut off, or too many of these calls are running. */
    public CompletableFuture<Void> invalidateUnattended(Duration wait) {
        return forAll((invalidator, keys) -> invalidator.runUnattended(keys, wait));
    }

    private CompletableFuture<Void> forAll(
            BiFunction<Invalidator, Map<Registration, CacheKeys>, CompletableFuture<Void>> run) {
        return parts.entrySet().stream()
                .map(part -> run.apply(part.getKey().invalidator, new LinkedHashMap<>(part.getValue())))
                .reduce(CompletableFuture::allOf)
                .orElse(CompletableFuture.completedFuture(null));
    }
}
