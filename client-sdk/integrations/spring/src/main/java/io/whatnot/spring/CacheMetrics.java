package io.whatnot.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.cache.CoherentCache.Stats;
import io.whatnot.spring.cache.NamedCache;
import java.util.function.ToDoubleFunction;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/** Publishes the counts of each cache, from its first use on. */
final class CacheMetrics implements MeterBinder {
    private final ListableBeanFactory beans;

    CacheMetrics(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, CoherentCacheManager.class)
                .forEach((bean, manager) -> manager.forEachCache(cache -> {
                    bind(cache, registry);
                    new StandardCacheMeters(
                                    cache.core().adapted(),
                                    cache.name(),
                                    bean.replaceFirst("(?i)(?<=.)cacheManager$", ""))
                            .bindTo(registry);
                }));
    }

    private static void bind(NamedCache cache, MeterRegistry registry) {
        counter("whatnot.cache.hits", cache, Stats::hits)
                .description("Reads that found a stored value")
                .register(registry);
        counter("whatnot.cache.misses", cache, Stats::misses)
                .description("Reads that found no stored value")
                .register(registry);
        counter("whatnot.cache.misses.unleased", cache, Stats::loadsWithoutLease)
                .description(
                        "Misses that could store nothing, because this process had no lease, or a replica might lag")
                .register(registry);
        FunctionCounter.builder(
                        "whatnot.cache.misses.unproven",
                        cache,
                        same -> same.core().unproven())
                .tags("cache", cache.name(), "name", cache.name())
                .description(
                        "Misses that stored nothing, because their transaction or session might be older than the lease")
                .register(registry);
        Gauge.builder("whatnot.cache.size", cache, of(Stats::size))
                .tags("cache", cache.name(), "name", cache.name())
                .description("The approximate number of entries in this process")
                .register(registry);
    }

    private static FunctionCounter.Builder<NamedCache> counter(
            String name, NamedCache cache, ToDoubleFunction<Stats> count) {
        return FunctionCounter.builder(name, cache, of(count)).tags("cache", cache.name(), "name", cache.name());
    }

    private static ToDoubleFunction<NamedCache> of(ToDoubleFunction<Stats> count) {
        return cache -> count.applyAsDouble(cache.entries().stats());
    }
}
