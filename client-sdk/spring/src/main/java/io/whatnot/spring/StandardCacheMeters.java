package io.whatnot.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.whatnot.cache.internal.CacheCounts;

/** Micrometer's {@code cache.*} meters, with the tags that Spring Boot gives them for other providers. */
final class StandardCacheMeters extends CacheMeterBinder<CacheCounts.Source> {
    private final CacheCounts counts;

    StandardCacheMeters(CacheCounts.Source cache, String name, String manager) {
        super(cache, name, Tags.of("cache.manager", manager, "name", name));
        this.counts = cache.counts();
    }

    @Override
    protected Long size() {
        CacheCounts.Source cache = getCache();
        return cache == null ? 0 : cache.size();
    }

    @Override
    protected long hitCount() {
        return counts.hits.sum();
    }

    @Override
    protected Long missCount() {
        return counts.misses.sum();
    }

    @Override
    protected Long evictionCount() {
        return counts.evictions.sum();
    }

    @Override
    protected long putCount() {
        return counts.puts.sum();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}
}
