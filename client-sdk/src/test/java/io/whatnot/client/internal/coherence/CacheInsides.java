package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.CacheKeys;
import java.util.Collection;

/** What the simulation needs of a cache beyond its methods. */
public final class CacheInsides {
    private CacheInsides() {}

    /** Does what the garbage collector does when the application has forgotten the cache. */
    public static void forget(Coherence cache) {
        cache.cache.times.clear();
    }

    public static CacheKeys keys(Collection<KeyHash> keys) {
        return CacheKeys.of(keys.stream().mapToLong(KeyHash::asKey).toArray());
    }
}
