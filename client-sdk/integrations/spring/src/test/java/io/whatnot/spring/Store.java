package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.stat.Statistics;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An instance of a service with both kinds of cache. Its new version caches more than the old one. It uses only what the manual shows. */
final class Store implements AutoCloseable {
    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "acme");

    /** Only the database knows of the cascade. */
    static final List<String> SCHEMA = List.of(
            "create table account (id int primary key)",
            "create table token (id int primary key, account int references account on delete cascade)",
            "create table customer (id int primary key, name varchar(40), visits int)",
            "create table item (id int primary key, price int)",
            "create table note (id int primary key, text varchar(40))",
            "create table log (line varchar(40))",
            "insert into account values (1), (2)",
            "insert into token values (1, 1), (2, 2)",
            "insert into customer values (1, 'old', 0), (2, 'old', 0)",
            "insert into item values (1, 0), (2, 0)",
            "insert into note values (1, 'old'), (2, 'old')");

    enum Version {
        WITHOUT_CACHES,
        OLD,
        NEW
    }

    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final JdbcTemplate jdbc;
    final TransactionTemplate transactions;
    final EntityManager entities;
    final Services services;

    /** @param client null without caches */
    Store(
            Version version,
            @Nullable NamespaceManager client,
            DataSource database,
            Consumer<AnnotationConfigApplicationContext> more,
            String... properties) {
        TestPropertyValues.of("spring.application.name=store").and(properties).applyTo(context);
        Map<String, Object> settings = new HashMap<>(Map.of(
                "hibernate.generate_statistics", true,
                "hibernate.session.events.log", false,
                "hibernate.cache.use_second_level_cache", client != null));
        context.registerBean("dataSource", DataSource.class, () -> database);
        context.registerBean("unit", LocalContainerEntityManagerFactoryBean.class, () -> unit(settings));
        context.registerBean(
                PlatformTransactionManager.class,
                () -> new JpaTransactionManager(context.getBean(EntityManagerFactory.class)));
        if (version == Version.NEW) {
            settings.put("hibernate.classcache." + Item.class.getName(), "read-write");
            context.registerBean("services", NewServices.class);
        } else {
            context.registerBean("services", Services.class);
        }
        more.accept(context);
        if (client != null) {
            turnCachesOn(client, settings);
        }
        context.refresh();
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        entities = SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        services = context.getBean(Services.class);
    }

    private void turnCachesOn(NamespaceManager client, Map<String, Object> settings) {
        settings.put("hibernate.cache.region.factory_class", "whatnot");
        settings.put("hibernate.cache.use_query_cache", true);
        settings.put("hibernate.cache.whatnot.reader_timeout", "20s");
        TestPropertyValues.of(
                        "whatnot.namespace=shop",
                        "whatnot.cache.enabled=true",
                        "whatnot.cache.replica-lag=0s",
                        "whatnot.cache.defaults.read-wait=1m",
                        "whatnot.cache.defaults.reader-timeout=1m",
                        "spring.jpa.properties.hibernate.cache.region.factory_class=whatnot")
                .applyTo(context);
        context.registerBean(NamespaceManager.class, () -> client);
        context.register(Caching.class, WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class);
    }

    private LocalContainerEntityManagerFactoryBean unit(Map<String, Object> settings) {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setDataSource(context.getBean(DataSource.class));
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(
                PersistenceManagedTypes.of(Stream.of(Account.class, Token.class, Customer.class, Item.class)
                        .map(Class::getName)
                        .toArray(String[]::new)));
        unit.setJpaPropertyMap(settings);
        return unit;
    }

    static DataSource newDatabase() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        SCHEMA.forEach(new JdbcTemplate(database)::execute);
        return database;
    }

    static DataSource router(Map<String, DataSource> byTenant) {
        Router router = new Router();
        router.setTargetDataSources(new HashMap<>(byTenant));
        return router;
    }

    <T> T inTransaction(Supplier<T> work) {
        return transactions.execute(status -> work.get());
    }

    String name(int customer) {
        return inTransaction(() -> entities.find(Customer.class, customer).name);
    }

    Statistics statistics() {
        return context.getBean(EntityManagerFactory.class)
                .unwrap(SessionFactory.class)
                .getStatistics();
    }

    @Override
    public void close() {
        context.close();
    }

    static class Router extends AbstractRoutingDataSource {
        @Override
        protected Object determineCurrentLookupKey() {
            return TENANT.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching(proxyTargetClass = true)
    static class Caching {}

    /** Each method runs its argument, so that a test has the statements in one place. */
    static class Services {
        @Cacheable(cacheNames = "notes", key = "#p0")
        public <T> T note(int id, Supplier<T> load) {
            return load.get();
        }

        @CacheEvict(cacheNames = "notes", key = "#p0")
        public void changeNote(int id, Runnable change) {
            change.run();
        }

        /** For a list of tables. */
        @Cacheable(cacheNames = "names", key = "#p0")
        public String name(int id, Supplier<String> load) {
            return load.get();
        }

        public int price(int id, Supplier<Integer> load) {
            return load.get();
        }

        public void changePrice(int id, Runnable change) {
            change.run();
        }
    }

    static class NewServices extends Services {
        @Override
        @Cacheable(cacheNames = "prices", key = "#p0")
        public int price(int id, Supplier<Integer> load) {
            return load.get();
        }

        @Override
        @CacheEvict(cacheNames = "prices", key = "#p0")
        public void changePrice(int id, Runnable change) {
            change.run();
        }
    }

    @Entity(name = "Account")
    static class Account {
        @Id
        int id;
    }

    @Entity(name = "Token")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Token {
        @Id
        int id;

        int account;
    }

    @Entity(name = "Customer")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Customer {
        @Id
        int id;

        String name;
        int visits;
    }

    @Entity(name = "Item")
    static class Item {
        @Id
        int id;

        int price;
    }
}
