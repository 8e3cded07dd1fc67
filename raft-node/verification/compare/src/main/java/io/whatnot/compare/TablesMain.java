package io.whatnot.compare;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.spring.WhatnotAutoConfiguration;
import io.whatnot.spring.WhatnotCacheAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The program behind {@code scripts/compare --tables}. Two applications share one client of a cluster of three. One evicts by hand, and the
 * other lists its table and has Hibernate's cache. They take turns after each operation, and another instance reads both caches.
 */
public final class TablesMain {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final String url;
    private final int operations;

    private TablesMain(String url, int operations) {
        this.url = url;
        this.operations = operations;
    }

    /** The arguments are the URL of PostgreSQL and the script's options. */
    public static void main(String[] args) throws Exception {
        TablesMain comparison = new TablesMain(args[0], List.of(args).contains("--quick") ? 200 : 20_000);
        try {
            comparison.run();
        } finally {
            for (AutoCloseable part : comparison.open) {
                part.close();
            }
        }
    }

    /** The bean of both applications. */
    @EnableCaching
    @ImportAutoConfiguration({WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class})
    public static class Application {
        private final JdbcTemplate jdbc;
        private final TransactionTemplate transactions;
        private final boolean evictsByHand;

        Application(DataSource database, JdbcTransactionManager transactions, boolean evictsByHand) {
            this.jdbc = new JdbcTemplate(database);
            this.transactions = new TransactionTemplate(transactions);
            this.evictsByHand = evictsByHand;
        }

        public void write(String table) {
            if (jdbc.update("update " + table + " set amount = amount + 1 where id = ?", 1) != 1) {
                throw new IllegalStateException("The table " + table + " has lost its row.");
            }
        }

        @CacheEvict(cacheNames = "by-hand", allEntries = true)
        public void writeAndEvict(String table) {
            write(table);
        }

        public void read(String table) {
            jdbc.queryForObject("select amount from " + table + " where id = ?", Long.class, 1);
        }

        public void inTransaction(Runnable work) {
            transactions.executeWithoutResult(status -> work.run());
        }

        public boolean evictsByHand() {
            return evictsByHand;
        }
    }

    private void run() {
        DataSource database = pool();
        for (String table : List.of("listed", "unlisted")) {
            new JdbcTemplate(database).execute("create table " + table + " as select 1 as id, 0 as amount");
        }
        instance(database);
        NamespaceManager writer = instance(database);
        CacheManager reader = start(instance(database), false).getBean(CacheManager.class);
        List.of("by-hand", "by-table")
                .forEach(name -> Objects.requireNonNull(reader.getCache(name)).get("key"));
        List<Application> both = List.of(
                start(writer, false).getBean(Application.class),
                start(writer, true).getBean(Application.class));
        Consumer<Application> listed = application -> {
            if (application.evictsByHand()) {
                application.writeAndEvict("listed");
            } else {
                application.write("listed");
            }
        };
        System.out.println("| median in µs | without a list | with one | ratio |\n|---|--:|--:|--:|");
        compare("a query of another table", both, application -> application.read("unlisted"));
        compare("a write of another table", both, application -> application.write("unlisted"));
        compare(
                "the same in a transaction",
                both,
                application -> application.inTransaction(() -> application.write("unlisted")));
        compare("a write and its eviction", both, listed);
        compare(
                "the same in a transaction",
                both,
                application -> application.inTransaction(() -> listed.accept(application)));
    }

    /** The first of two rounds only warms up. */
    private void compare(String title, List<Application> both, Consumer<Application> operation) {
        long[][] nanos = new long[2][operations];
        for (int i = 0; i < 4 * operations; i++) {
            long began = System.nanoTime();
            operation.accept(both.get(i % 2));
            nanos[i % 2][i / 2 % operations] = System.nanoTime() - began;
        }
        double without = medianMicros(nanos[0]);
        double with = medianMicros(nanos[1]);
        System.out.printf("| %s | %.0f | %.0f | %s |%n", title, without, with, Table.ratio(with / without));
    }

    private static double medianMicros(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e3;
    }

    private HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername("shop");
        open.push(pool);
        return pool;
    }

    /** Its cache only has to look at the statements. */
    @Entity(name = "cached")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Cached {
        @Id
        int id;
    }

    private static LocalContainerEntityManagerFactoryBean unitOn(DataSource database) {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setDataSource(database);
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(PersistenceManagedTypes.of(Cached.class.getName()));
        unit.setJpaPropertyMap(Map.of("hibernate.cache.region.factory_class", "whatnot"));
        return unit;
    }

    private NamespaceManager instance(DataSource database) {
        NamespaceManager instance = NamespaceManager.builder()
                .cluster("shop")
                .withPeers(Peers.jdbc(database).host("127.0.0.1"))
                .build();
        open.push(instance);
        return instance;
    }

    private AnnotationConfigApplicationContext start(NamespaceManager client, boolean listsTable) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        Map<String, Object> properties = Map.of(
                "whatnot.namespace",
                "shop",
                "whatnot.cache.enabled",
                "true",
                "whatnot.cache.defaults.read-wait",
                "1m",
                "whatnot.cache.watch-data-sources",
                listsTable,
                "whatnot.cache.caches.by-table." + (listsTable ? "tables" : "maximum-size"),
                listsTable ? "listed" : "10");
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("comparison", properties));
        context.registerBean(NamespaceManager.class, () -> client);
        context.registerBean(DataSource.class, this::pool);
        if (listsTable) {
            context.registerBean(
                    LocalContainerEntityManagerFactoryBean.class, () -> unitOn(context.getBean(DataSource.class)));
        }
        context.registerBean(
                JdbcTransactionManager.class, () -> new JdbcTransactionManager(context.getBean(DataSource.class)));
        context.registerBean(
                Application.class,
                () -> new Application(
                        context.getBean(DataSource.class), context.getBean(JdbcTransactionManager.class), !listsTable));
        context.refresh();
        open.push(context);
        return context;
    }
}
