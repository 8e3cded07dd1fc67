package io.whatnot.compare.load;

import io.whatnot.compare.clients.Connections;
import io.whatnot.spring.CoherentCacheAdvice;
import io.whatnot.spring.CoherentCacheManager;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Hits of an annotated method, through Spring's proxy. */
public final class CacheableLoad {
    private static final String NAME = "values";

    private CacheableLoad() {}

    /** The bean. */
    @EnableCaching
    public static class Values {
        private final CacheLoads counter;

        Values(CacheLoads counter) {
            this.counter = counter;
        }

        @Cacheable(NAME)
        public String find(Long key) {
            return counter.loaded(CacheLoads.VALUE);
        }
    }

    public static Load of(CacheManager caches, Connections connections) throws Exception {
        CacheLoads counter = new CacheLoads();
        AnnotationConfigApplicationContext context = connections.add(new AnnotationConfigApplicationContext());
        if (caches instanceof CoherentCacheManager) {
            context.register(CoherentCacheAdvice.class);
        }
        context.registerBean(CacheManager.class, () -> caches);
        context.registerBean(Values.class, () -> new Values(counter));
        context.refresh();
        return counter.hits(1_000, context.getBean(Values.class)::find);
    }

    /** Spring's own cache over any map. */
    public static CacheManager over(ConcurrentMap<Object, Object> map) {
        SimpleCacheManager manager = new SimpleCacheManager();
        manager.setCaches(List.of(new ConcurrentMapCache(NAME, map, false)));
        return manager;
    }
}
