package io.whatnot.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.whatnot.cache.internal.CacheCounts;
import java.util.concurrent.atomic.LongAdder;

/** Micrometer's {@code cache.*} meters, with the tags that Spring Boot gives them for other providers, and the unstored loads. */
final class StandardCacheMeters extends CacheMeterBinder<CacheCounts.Source> {
    private final CacheCounts counts;
    private final Tags tags;

    StandardCacheMeters(CacheCounts.Source cache, String name, String manager) {
        super(cache, name, Tags.of("cache.manager", manager, "name", name));
        this.counts = cache.counts();
        this.tags = Tags.of("cache", name, "cache.manager", manager, "name", name);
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
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
        counts.unstored.forEachReason(
                (reason, count) -> FunctionCounter.builder("whatnot.cache.unstored", count, LongAdder::sum)
                        .tags(tags)
                        .tag("reason", reason)
                        .description("Loads whose values were not stored")
                        .register(registry));
    }
}
