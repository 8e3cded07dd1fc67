package io.whatnot.compare.hibernate;

import com.github.benmanes.caffeine.jcache.configuration.CaffeineConfiguration;
import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import io.whatnot.client.NamespaceManager;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import javax.cache.Caching;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cfg.Configuration;

/** Three instances of a service with one kind of cache, and with a schema of their own. */
final class Service {
    static final int ROWS = 10_000;

    /** The row of the workloads. */
    @Entity(name = "Item")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "items")
    static class Item {
        @Id
        int id;

        int changes;
        String name = "an item with a name of a usual length";
    }

    final LongAdder reads = new LongAdder();
    final LongAdder staleReads = new LongAdder();

    private final List<SessionFactory> instances = new ArrayList<>();

    /** For each row, how many commits have returned. */
    private final AtomicIntegerArray committed = new AtomicIntegerArray(ROWS);

    /** @param cache none, caffeine or whatnot */
    Service(String cache, List<DataSource> pools, List<NamespaceManager> managers) {
        for (int i = 0; i < pools.size(); i++) {
            Configuration settings = new Configuration()
                    .addAnnotatedClass(Item.class)
                    .setProperty("hibernate.default_schema", "with_" + cache)
                    .setProperty("hibernate.hbm2ddl.create_namespaces", true)
                    .setProperty("hibernate.hbm2ddl.auto", i == 0 ? "create-only" : "none")
                    .setProperty("hibernate.jdbc.batch_size", 100)
                    .setProperty("hibernate.cache.use_second_level_cache", !cache.equals("none"))
                    .setProperty("hibernate.cache.region_prefix", "instance" + i)
                    .setProperty("hibernate.cache.region.factory_class", cache.equals("whatnot") ? cache : "jcache");
            if (cache.equals("caffeine")) {
                settings.setProperty("hibernate.javax.cache.provider", CaffeineCachingProvider.class.getName())
                        .setProperty("hibernate.javax.cache.missing_cache_strategy", "fail");
                createByReference("instance" + i + ".items");
            }
            settings.getProperties().put("hibernate.connection.datasource", pools.get(i));
            if (cache.equals("whatnot")) {
                settings.getProperties()
                        .put(
                                "hibernate.cache.whatnot.namespace",
                                managers.get(i).namespace("compare"));
            }
            instances.add(settings.buildSessionFactory());
        }
        instances
                .get(0)
                .inTransaction(session -> IntStream.range(0, ROWS).forEach(id -> {
                    Item item = new Item();
                    item.id = id;
                    session.persist(item);
                }));
    }

    /** A cache that Hibernate creates would copy each value. */
    private static void createByReference(String region) {
        Caching.getCachingProvider(CaffeineCachingProvider.class.getName())
                .getCacheManager()
                .createCache(
                        region,
                        new CaffeineConfiguration<>().setStoreByValue(false).setMaximumSize(OptionalLong.of(ROWS)));
    }

    /** Loads random rows, and may change one. Each thread has its own rows to change, so that a stale read can't lose an update. */
    void transaction(int thread, int threads, int loads, boolean writes) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int own = random.nextInt(ROWS / threads) * threads + thread;
        int first = writes ? own : random.nextInt(ROWS);
        int step = 1 + random.nextInt(ROWS / loads - 1);
        instances.get(thread % instances.size()).inTransaction(session -> {
            for (int i = 0; i < loads; i++) {
                int id = (first + i * step) % ROWS; // no row twice, because the session would answer
                int atLeast = committed.get(id);
                Item item = session.find(Item.class, id);
                if (item.changes < atLeast) {
                    staleReads.increment();
                }
                if (writes && i == 0) {
                    item.changes = atLeast + 1;
                }
            }
        });
        reads.add(loads);
        if (writes) {
            committed.incrementAndGet(own);
        }
    }

    void changeAll() {
        instances
                .get(0)
                .inTransaction(session -> session.createSelectionQuery("from Item", Item.class)
                        .list()
                        .forEach(item -> item.changes++));
    }
}
