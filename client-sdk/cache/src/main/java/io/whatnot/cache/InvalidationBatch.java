package io.whatnot.cache;

import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keys of several caches that are invalidated together. Use it if one cache loads from another: with two calls, the outer cache could
 * load the inner one's old value again, and keep it.
 *
 * <pre>{@code
 * new InvalidationBatch().key(prices, 42L).key(pages, "/products/42").invalidate();
 * }</pre>
 *
 * <p>That holds for the caches of one namespace of one client; others get a step of their own. With more than 10,000 keys, a cache is
 * emptied instead. A batch is for one thread, and keeps its keys when it is sent. All caches must come from a {@link
 * CoherentCache.Builder}.
 */
public final class InvalidationBatch {
    private final Map<CaffeineCache<?, ?>, Set<Long>> items = new LinkedHashMap<>();

    /** An empty batch. */
    public InvalidationBatch() {}

    /** Adds a key. */
    public <K> InvalidationBatch key(CoherentCache<K, ?> cache, K key) {
        return add(cache, Collections.singleton(key));
    }

    /** Adds keys. */
    public <K> InvalidationBatch keys(CoherentCache<K, ?> cache, Collection<? extends K> keys) {
        return add(cache, keys);
    }

    /** Adds all keys of a {@linkplain CoherentCache.Builder#groupBy group}. */
    public InvalidationBatch group(CoherentCache<?, ?> cache, Object group) {
        return add(cache, List.of(KeyGroup.of(group)));
    }

    /** Adds all keys of a cache. */
    public InvalidationBatch all(CoherentCache<?, ?> cache) {
        itemsOf(built(cache)).add(KeyHash.UNKNOWN.asKey());
        return this;
    }

    private InvalidationBatch add(CoherentCache<?, ?> cache, Collection<?> keys) {
        CaffeineCache<?, ?> built = built(cache);
        Set<Long> known = itemsOf(built);
        for (Object key : keys) {
            if (known.size() > CacheKeys.ITEMS_MAX) {
                break; // they stand for all keys already
            }
            built.hasher.itemsOfAny(key).forEach(known::add);
        }
        return this;
    }

    private Set<Long> itemsOf(CaffeineCache<?, ?> cache) {
        return items.computeIfAbsent(cache, _ -> new HashSet<>());
    }

    private static CaffeineCache<?, ?> built(CoherentCache<?, ?> cache) {
        if (Objects.requireNonNull(cache, "the cache is null") instanceof CaffeineCache<?, ?> built) {
            return built;
        }
        throw new IllegalArgumentException(
                "a batch needs the caches that CoherentCache.in(...).build() has returned, but has got a "
                        + cache.getClass().getName() + "; pass the wrapped cache");
    }

    /** Like {@link CoherentCache#invalidate}. It waits for the longest {@code writeWait} among the caches. */
    public void invalidate() {
        writer().invalidate(writes());
    }

    /** Like {@link CoherentCache#invalidateAllAsync(Collection)}. */
    public CompletableFuture<Void> invalidateAsync() {
        return writer().invalidateAsync(writes());
    }

    private Writer writer() {
        return new Writer(items.keySet().stream()
                .map(cache -> cache.writeWait)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO));
    }

    private WriteSet writes() {
        WriteSet writes = new WriteSet();
        items.forEach((cache, ofCache) -> cache.addTo(
                writes,
                cache.hasher.list(ofCache.stream().mapToLong(Long::longValue).toArray())));
        return writes;
    }
}
