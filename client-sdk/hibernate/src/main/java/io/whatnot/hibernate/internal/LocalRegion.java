package io.whatnot.hibernate.internal;

import com.github.benmanes.caffeine.cache.Cache;
import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.client.internal.coherence.Entry;
import org.hibernate.cache.spi.ExtendedStatisticsSupport;
import org.hibernate.cache.spi.Region;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.stat.CacheRegionStatistics;
import org.jspecify.annotations.Nullable;

/** The values of one region in this process. Each depends on a key and a role, and is served while nobody has written either. */
public abstract class LocalRegion implements Region, ExtendedStatisticsSupport, CacheCounts.Source {
    private record Stored(Entry<Object> entry, long hash) {}

    final CoherentRegionFactory factory;

    private final String name;
    private final boolean storesNothing;
    private final CacheCounts counts = new CacheCounts();
    private final Cache<Object, Stored> values;

    LocalRegion(CoherentRegionFactory factory, String name) {
        this.factory = factory;
        this.name = name;
        this.storesNothing = factory.options().sizeOf(name) == 0; // Caffeine would evict only later
        this.values = counts.build(factory.options().storeOf(name));
    }

    final @Nullable Object get(SharedSessionContractImplementor session, Object key, long role) {
        SessionContext context = SessionContext.of(session);
        Stored stored = values.getIfPresent(key);
        if (stored != null && context.sees(stored.entry, role, stored.hash)) {
            counts.hits.increment();
            return stored.entry.value();
        }
        counts.misses.increment();
        context.cluster.coherence.subscribe();
        return null;
    }

    final boolean contains(Object key) {
        Stored stored = values.getIfPresent(key);
        return stored != null && stored.entry.isCurrent();
    }

    /** A load can be as old as its session's snapshot, so the time of the miss proves nothing. */
    final boolean put(SharedSessionContractImplementor session, Object key, Object value, long role, long hash) {
        SessionContext context = SessionContext.of(session);
        Entry<Object> entry = storesNothing ? null : context.cluster.coherence.beginLoad(hash, new long[] {role});
        return entry != null
                && context.sees(entry, role, hash)
                && entry.isUnwrittenSince(
                        context.getCachingTimestamp() - factory.options().replicaLag.toNanos())
                && context.offer(role, () -> {
                    if (!entry.isOutdated()) {
                        values.put(key, new Stored(entry.fill(value), hash));
                        counts.puts.increment();
                    }
                });
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public RegionFactory getRegionFactory() {
        return factory;
    }

    /** Frees the memory of this process. */
    @Override
    public void destroy() {
        values.invalidateAll();
    }

    @Override
    public CacheCounts counts() {
        return counts;
    }

    @Override
    public long size() {
        values.cleanUp();
        return values.estimatedSize();
    }

    @Override
    public long getElementCountInMemory() {
        return size();
    }

    @Override
    public long getElementCountOnDisk() {
        return 0;
    }

    @Override
    public long getSizeInMemory() {
        return CacheRegionStatistics.NO_EXTENDED_STAT_SUPPORT_RETURN;
    }
}
