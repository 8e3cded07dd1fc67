package io.whatnot.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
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
                .forEach((bean, manager) -> manager.forEachCache(cache -> new StandardCacheMeters(
                                cache.core().adapted(), cache.name(), bean.replaceFirst("(?i)(?<=.)cacheManager$", ""))
                        .bindTo(registry)));
    }
}
