package io.whatnot.spring;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** An instance of an application whose cache "roles" follows the table role, and that has no evictions. */
final class TableInstance implements AutoCloseable {
    static final List<String> SCHEMA = List.of(
            "create table org (id int primary key, name varchar(20))",
            "create table team (id int primary key, org int references org on delete cascade)",
            "create table role (id int primary key, name varchar(20), team int references team on delete set null)",
            "create table audit (role varchar(20))",
            "create view role_names as select name from role",
            "insert into org values (1, 'acme')",
            "insert into team values (1, 1)",
            "insert into role values (1, 'old', 1)");

    /** These tests also run with Spring Boot 4, which has it in another package. */
    static final Class<?> POOL = Stream.of("autoconfigure.jdbc", "jdbc.autoconfigure")
            .map(part -> "org.springframework.boot." + part + ".DataSourceAutoConfiguration")
            .filter(name -> ClassUtils.isPresent(name, null))
            .map(name -> ClassUtils.resolveClassName(name, null))
            .findFirst()
            .orElseThrow();

    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final NamespaceManager client;
    final DataSource database;
    final JdbcTemplate jdbc;
    final TransactionTemplate transactions;
    final Roles roles;

    TableInstance(
            NamespaceManager client,
            String url,
            Consumer<AnnotationConfigApplicationContext> more,
            String... properties) {
        this.client = client;
        TestPropertyValues.of(
                        "spring.datasource.url=" + url,
                        "spring.datasource.type=" + HikariDataSource.class.getName(),
                        "spring.datasource.hikari.minimum-idle=1",
                        "whatnot.namespace=shop",
                        "whatnot.cache.enabled=true",
                        "whatnot.cache.replica-lag=0s",
                        "whatnot.cache.defaults.read-wait=1m",
                        "whatnot.cache.defaults.reader-timeout=1m",
                        "whatnot.cache.caches.roles.tables=role")
                .and(properties)
                .applyTo(context);
        context.registerBean(NamespaceManager.class, () -> client);
        more.accept(context);
        context.register(Application.class, POOL, WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class);
        context.refresh();
        database = context.getBean(DataSource.class);
        jdbc = new JdbcTemplate(database);
        transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        roles = context.getBean(Roles.class);
    }

    /** The role's name and team, through the cache. */
    String role() {
        return roles.find(this::uncached);
    }

    String uncached() {
        return Objects.requireNonNull(
                jdbc.queryForObject("select concat(name, '/', team) from role where id = 1", String.class));
    }

    boolean hasHit() {
        return cache("roles").get("key") != null;
    }

    Cache cache(String name) {
        return context.getBean(CoherentCacheManager.class).getCache(name);
    }

    Map<String, Long> unstored(String cache) {
        return context.getBean(CoherentCacheManager.class)
                .named(cache)
                .core()
                .adapted()
                .counts()
                .unstored
                .byLabel();
    }

    @Override
    public void close() {
        context.close();
    }

    static class Roles {
        @Cacheable(cacheNames = "roles", key = "'key'")
        public String find(Supplier<String> body) {
            return body.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {
        @Bean
        Roles roles() {
            return new Roles();
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }
    }
}
