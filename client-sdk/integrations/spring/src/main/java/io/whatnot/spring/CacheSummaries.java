package io.whatnot.spring;

import io.whatnot.cache.internal.CacheCounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/** The caches of this instance, for the {@link WhatnotEndpoint}. It needs the module of the caches. */
final class CacheSummaries {
    private CacheSummaries() {}

    static List<Map<String, Object>> of(ListableBeanFactory beans) {
        List<Map<String, Object>> all = new ArrayList<>();
        BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, CoherentCacheManager.class)
                .forEach((bean, manager) -> manager.caches()
                        .forEach(cache ->
                                all.add(of(bean, cache.name(), cache.core().adapted()))));
        if (beans.containsBean("whatnotSecondLevelCaches")) {
            beans.getBean(SecondLevelCaches.class)
                    .regions()
                    .forEach(region -> all.add(of(region.unit(), region.name(), region.entries())));
        }
        return all;
    }

    private static Map<String, Object> of(String manager, String name, CacheCounts.Source cache) {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("name", name);
        summary.put("manager", manager);
        summary.put("size", cache.size());
        summary.put("hits", cache.counts().hits.sum());
        summary.put("misses", cache.counts().misses.sum());
        summary.put("stored", cache.counts().puts.sum());
        summary.put("unstored", cache.counts().unstored.byLabel());
        return summary;
    }
}
