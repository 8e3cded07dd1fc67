package io.whatnot.compare.distance;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Codec;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Topic;
import io.whatnot.spring.WhatnotAutoConfiguration;
import io.whatnot.spring.WhatnotCacheAutoConfiguration;
import io.whatnot.spring.WithLease;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The operations that only Whatnot has, and those of its adapter for Spring. */
final class WhatnotCalls {
    private WhatnotCalls() {}

    @EnableCaching
    @ImportAutoConfiguration({WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class})
    public static class Application {
        @CacheEvict("prices")
        public void evict(long id) {}

        @WithLease("/locks/annotated")
        public void locked() {}
    }

    static void addTo(Calls calls, NamespaceManager manager) throws Exception {
        Namespace namespace = manager.namespace("compare");
        ClusterSemaphore semaphore = namespace.semaphore("/permits", 3);
        calls.add(
                () -> {
                    semaphore.acquire();
                    semaphore.release();
                },
                Operation.PERMIT);
        AtomicLong due = new AtomicLong();
        calls.add(
                () -> namespace.runOnce("/job", Instant.ofEpochSecond(due.incrementAndGet()), lease -> {}),
                Operation.RUN_ONCE);

        Topic<String> topic = namespace.topic("/topic", Codec.text());
        calls.add(() -> topic.publish("news"), Operation.MESSAGE);
        if (!calls.isCaller()) {
            topic.subscribe(message -> calls.stamp(), () -> {});
        }

        CoherentCache<Long, Long> cache = CoherentCache.in(namespace, "/cache").build(key -> key);
        cache.get(1L);
        calls.add(() -> cache.update(1L, () -> {}), Operation.UPDATE);

        AnnotationConfigApplicationContext spring = startSpring(manager);
        Application application = spring.getBean(Application.class);
        JdbcTemplate jdbc = new JdbcTemplate(spring.getBean(DataSource.class));
        CacheManager caches = spring.getBean(CacheManager.class);
        Objects.requireNonNull(caches.getCache("prices")).get(1L, () -> 1L);
        Objects.requireNonNull(caches.getCache("roles")).get(1L, () -> 1L);
        calls.add(application::locked, Operation.ANNOTATION);
        calls.add(() -> application.evict(1), Operation.EVICTION, Operation.FIRST_EVICTION);
        calls.add(() -> jdbc.update("update roles set changes = changes + 1"), Operation.TABLE_WRITE);
    }

    private static AnnotationConfigApplicationContext startSpring(NamespaceManager manager) {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:spring;DB_CLOSE_DELAY=-1");
        new JdbcTemplate(database).execute("create table roles as select 0 as changes");
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        Map<String, Object> properties = Map.of(
                "whatnot.namespace",
                "compare",
                "whatnot.cache.enabled",
                "true",
                "whatnot.cache.caches.roles.tables",
                "roles");
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("comparison", properties));
        context.registerBean(NamespaceManager.class, () -> manager);
        context.registerBean(DataSource.class, () -> database);
        context.registerBean(Application.class, Application::new);
        context.refresh();
        return context;
    }
}
