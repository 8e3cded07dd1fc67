package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.read.KnownWrites;
import io.whatnot.client.internal.coherence.read.ReaderInsides;
import io.whatnot.core.model.CacheKeys;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the simulation needs of a cache beyond its methods. */
public final class CacheInsides {
    private CacheInsides() {}

    /** Does what the garbage collector does when the application has forgotten the cache. */
    public static void forget(Coherence cache) {
        ReaderInsides.forget(cache.reader.writes());
    }

    /** Records a key in one cache, and runs out of memory before the next cache of the same step. */
    public static void runOutOfMemoryBetween(Namespace namespace, Coherence first, Coherence second, KeyHash key) {
        Map<KnownWrites, CacheKeys> written = new LinkedHashMap<>();
        written.put(first.reader.writes(), CacheKeys.of(key.asKey()));
        written.put(second.reader.writes(), CacheKeys.of(key.asKey()));
        Map<KnownWrites, CacheKeys> updating = new AbstractMap<>() {
            @Override
            public @Nullable CacheKeys get(Object cache) {
                if (cache.equals(second.reader.writes())) {
                    throw new OutOfMemoryError("planted");
                }
                return null;
            }

            @Override
            public Set<Map.Entry<KnownWrites, CacheKeys>> entrySet() {
                return Set.of();
            }
        };
        CacheClient client = ((CacheClient.Owner) namespace).caches();
        client.context.lock().run(() -> client.generations.drop(written, updating));
    }

    public static CacheKeys keys(Collection<KeyHash> keys) {
        return CacheKeys.of(keys.stream().mapToLong(KeyHash::asKey).toArray());
    }
}
