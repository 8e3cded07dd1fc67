package io.whatnot.cache.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.concurrent.atomic.LongAdder;

/** What a cache has done in this process. */
public final class CacheCounts {
    public final LongAdder hits = new LongAdder();
    public final LongAdder misses = new LongAdder();
    public final LongAdder puts = new LongAdder();
    public final UnstoredLoads unstored = new UnstoredLoads(puts);

    /** The entries that were dropped for their age, or for lack of room. */
    public final LongAdder evictions = new LongAdder();

    /** A cache that counts. */
    public interface Source {
        CacheCounts counts();

        /** The approximate number of entries. */
        long size();
    }

    /** Builds a store whose evictions are counted here. */
    public <K, V> Cache<K, V> build(Caffeine<Object, Object> options) {
        return options.evictionListener((key, value, cause) -> evictions.increment())
                .build();
    }
}
