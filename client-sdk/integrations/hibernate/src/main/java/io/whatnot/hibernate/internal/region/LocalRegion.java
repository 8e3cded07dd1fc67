package io.whatnot.hibernate.internal.region;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.session.CacheServices;
import io.whatnot.hibernate.internal.session.Load;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.cache.spi.ExtendedStatisticsSupport;
import org.hibernate.cache.spi.Region;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.stat.CacheRegionStatistics;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The values of one region in this process. Each is served while nobody has written what it depends on. */
public abstract class LocalRegion implements Region, ExtendedStatisticsSupport, CacheCounts.Source, Load.Store {
    /**
     * What a region is built from.
     *
     * @param services they exist only after Hibernate has asked for its first regions
     * @param factory only for {@link Region#getRegionFactory}
     */
    public record Settings(
            String name,
            long size,
            Caffeine<Object, Object> store,
            boolean hasOwnExpiry,
            Supplier<CacheServices> services,
            RegionFactory factory) {}

    private final Settings settings;
    private final CacheCounts counts = new CacheCounts();
    private final Cache<Object, Load> values;

    LocalRegion(Settings settings) {
        this.settings = settings;

        this.values = counts.build(settings.store);
        counts.unstored.warnAs(LoggerFactory.getLogger("io.whatnot.hibernate"), "The region \"" + settings.name + "\"");
    }

    final CacheServices services() {
        return settings.services.get();
    }

    final @Nullable Object get(SessionContext context, Object plainKey) {
        Object key = services().localKey(plainKey);
        Load load = values.getIfPresent(key);
        if (load == null || !context.sees(load)) {
            load = context.ownLoad(this, key);
            if (load == null || !context.sees(load)) {
                counts.misses.increment();
                services().cluster().coherence.subscribe();
                return null;
            }
        }
        counts.hits.increment();
        return load.entry().value();
    }

    final boolean contains(Object key) {
        Load load = values.getIfPresent(services().localKey(key));
        return load != null && load.entry().isCurrent();
    }

    @Override
    public final long capacity() {
        return settings.size;
    }

    @Override
    public final void store(Object key, Load load) {
        if (!settings.hasOwnExpiry) {
            load.entry().expireByDefault();
        }
        values.put(key, load);
        counts.puts.increment();
    }

    /** In all processes. */
    final void invalidate(Consumer<Changes> evicted) {
        Changes changes = new Changes();
        evicted.accept(changes);
        services().cluster().invalidate(changes);
    }

    @Override
    public String getName() {
        return settings.name;
    }

    @Override
    public RegionFactory getRegionFactory() {
        return settings.factory;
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
