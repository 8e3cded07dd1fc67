package io.whatnot.tables;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.NamespaceManager;
import io.whatnot.testing.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Instances of the {@link Portal} on a schema of their own, and all that a program has seen there. */
final class Side implements AutoCloseable {
    private static final String URL = System.getProperty("database.url");
    private static final boolean IS_POSTGRESQL = URL.startsWith("jdbc:postgresql:");

    final List<String> trace = new ArrayList<>();

    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final LocalCluster cluster = new LocalCluster();
    private final ExecutorService otherThread = Executors.newSingleThreadExecutor();

    Side(String schema, int count, String... properties) {
        JdbcTemplate server = new JdbcTemplate(new DriverManagerDataSource(URL, "shop", "test"));
        server.execute("drop schema if exists " + schema + (IS_POSTGRESQL ? " cascade" : ""));
        server.execute("create schema " + schema);
        String url = IS_POSTGRESQL ? URL + "?currentSchema=" + schema : URL.replace("/shop", "/" + schema);
        JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url, "shop", "test"));
        for (Table table : Table.values()) {
            database.execute(table.definition());
        }
        database.execute("create view all_menus as select * from menu union all select * from role_menu");
        while (instances.size() < count) {
            NamespaceManager client = cluster.client("instance-" + instances.size());
            instances.add(new SpringApplicationBuilder(Portal.class)
                    .web(WebApplicationType.NONE)
                    .initializers((GenericApplicationContext context) ->
                            context.registerBean(NamespaceManager.class, () -> client))
                    .properties(
                            "spring.main.banner-mode=off",
                            "logging.level.root=warn",
                            "logging.level.org.hibernate=off",
                            "logging.level.org.mariadb=off",
                            "spring.datasource.url=" + url,
                            "spring.datasource.username=shop",
                            "spring.datasource.password=test",
                            "spring.datasource.hikari.minimum-idle=1",
                            "spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED",
                            "spring.jpa.properties.hibernate.cache.use_second_level_cache=false",
                            "spring.jpa.properties.hibernate.jdbc.batch_size=" + 10 * instances.size(),
                            "whatnot.namespace=portal",
                            "whatnot.cache.defaults.read-wait=1m",
                            "whatnot.cache.defaults.reader-timeout=1m",
                            "whatnot.cache.defaults.expire-after-write=1d")
                    .properties(properties)
                    .run());
        }
    }

    <T> T bean(int instance, Class<T> type) {
        return instances.get(instance % instances.size()).getBean(type);
    }

    void read(int instance, String cache, int id) {
        Portal.Reads reads = bean(instance, Portal.Reads.class);
        trace.add(cache + " " + id + " in instance " + instance + ": "
                + switch (cache) {
                    case "roles" -> reads.roles(id);
                    case "menus" -> reads.menus(id);
                    case "staff" -> reads.staff(id);
                    default -> reads.pages(id);
                });
    }

    /** Outside of any transaction of the caller. It also fills the caches, so that a missing or early eviction shows. */
    void readEverywhere(int id) {
        Runnable all = () -> Portal.CACHES.forEach(cache -> {
            read(0, cache, id);
            read(1, cache, id);
        });
        CompletableFuture.runAsync(all, otherThread).join();
    }

    CoherentCache.Stats stats(String cache) {
        return ((CoherentCache<?, ?>)
                        bean(0, CacheManager.class).getCache(cache).getNativeCache())
                .stats();
    }

    @Override
    public void close() {
        otherThread.shutdown();
        instances.forEach(ConfigurableApplicationContext::close);
        cluster.close();
    }
}
