package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.cache.CoherentCache;
import io.whatnot.spring.cache.Tenants;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.AbstractLazyCreationTargetSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.util.ReflectionUtils;

/** What the starter makes of replicas, routers and pools. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
final class DataSourcesTest {
    private static final String ASSUMED = "assume replicas that lag by up to 5 s";
    private static final ThreadLocal<Boolean> IN_REQUEST = ThreadLocal.withInitial(() -> false);
    private static final String OF_UNIT = "hibernate.cache.whatnot.replica_lag";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
            .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop");
    private final ApplicationContextRunner enabled = application.withPropertyValues(
            "whatnot.cache.enabled=true",
            "whatnot.cache.defaults.read-wait=1m",
            "whatnot.cache.defaults.reader-timeout=1m");

    // ---- the look

    static Stream<DataSource> routingReads() {
        return behindProxies(splitting(untouchable()));
    }

    static Stream<DataSource> routingByKey() {
        return behindProxies(router(untouchable()));
    }

    private static Stream<DataSource> behindProxies(DataSource source) {
        ProxyFactory subclass = new ProxyFactory(source);
        subclass.setProxyTargetClass(true);
        return Stream.of(
                source,
                new TransactionAwareDataSourceProxy(new DelegatingDataSource(source)),
                lazy(source),
                (DataSource) new ProxyFactory(source).getProxy(),
                (DataSource) subclass.getProxy(),
                ofAnotherLibrary(source),
                new DelegatingDataSource(ofAnotherLibrary(new DelegatingDataSource(source))));
    }

    @ParameterizedTest
    @MethodSource("routingReads")
    void aReadOnlyDataSourceIsSeenBehindProxies(DataSource source) {
        DataSourceChain chain = DataSourceChain.of(List.of(source));
        assertThat(chain.routes()).isTrue();
        assertThat(tenantOf(chain)).isNull();
    }

    @ParameterizedTest
    @MethodSource("routingByKey")
    void soIsARouter(DataSource source) {
        assertThat(tenantOf(DataSourceChain.of(List.of(source)))).isEqualTo("only");
    }

    private static @Nullable Object tenantOf(DataSourceChain chain) {
        Tenants tenants = new Tenants();
        chain.addRoutersTo(tenants);
        IN_REQUEST.set(true);
        try {
            return tenants.current();
        } finally {
            IN_REQUEST.remove();
        }
    }

    @Test
    void otherDataSourcesDoNotRouteAndALazyOneIsNotCreated() {
        ProxyFactory notYet = new ProxyFactory(DataSource.class, new AbstractLazyCreationTargetSource() {
            @Override
            protected Object createObject() {
                throw new AssertionError("the data source was created");
            }
        });
        assertThat(DataSourceChain.of(List.of(lazy(untouchable()), untouchable(), notYet.getProxy(), "no data source"))
                        .routes())
                .isFalse();
    }

    @Test
    void onlyAPoolThatLeavesItsOwnTransactionOpenKeepsOldSnapshots() {
        assertThat(keepsOldSnapshots(pool -> {})).isTrue();
        assertThat(keepsOldSnapshots(pool -> pool.setAutoCommit(true))).isFalse();
        assertThat(keepsOldSnapshots(pool -> pool.setIsolateInternalQueries(true)))
                .isFalse();
        assertThat(keepsOldSnapshots(pool -> pool.setConnectionInitSql(null))).isFalse();
        assertThat(keepsOldSnapshots(pool -> {
                    pool.setConnectionInitSql(null);
                    pool.setConnectionTestQuery("select 1");
                }))
                .isTrue();
    }

    private static boolean keepsOldSnapshots(Consumer<HikariDataSource> change) {
        HikariDataSource pool = poolWithOldSnapshots();
        change.accept(pool);
        boolean wasIsolated = pool.isIsolateInternalQueries();
        DataSourceChain.of(List.of(lazy(router(pool)))).endOldSnapshots();
        return pool.isIsolateInternalQueries() != wasIsolated;
    }

    // ---- Spring's caches

    @Test
    void theSettingHoldsForCachesWithoutOneOfTheirOwn(CapturedOutput log) {
        enabled.withPropertyValues(
                        "whatnot.cache.replica-lag=1h",
                        "whatnot.cache.caches.named.maximum-size=5",
                        "whatnot.cache.caches.primary.replica-lag=0s")
                .withBean(DataSource.class, () -> splitting(untouchable()))
                .run(context -> {
                    assertThat(stores(context, "named")).isFalse();
                    assertThat(stores(context, "later")).isFalse();
                    assertThat(stores(context, "primary")).isTrue();
                    assertThat(log).doesNotContain(ASSUMED);
                });
    }

    @Test
    void zeroTurnsTheAssumptionOff(CapturedOutput log) {
        for (String property : List.of("whatnot.cache.replica-lag=0s", "whatnot.cache.defaults.replica-lag=0s")) {
            enabled.withPropertyValues(property)
                    .withBean(DataSource.class, () -> splitting(untouchable()))
                    .run(context -> assertThat(stores(context, "products")).isTrue());
        }
        assertThat(log).doesNotContain(ASSUMED);
    }

    @Test
    void aLazyDataSourceStaysLazyAndCountsFromItsCreation(CapturedOutput log) {
        enabled.withBean("late", DataSource.class, () -> splitting(untouchable()), bean -> bean.setLazyInit(true))
                .run(context -> {
                    assertThat(stores(context, "products")).isTrue();
                    assertThat(log).doesNotContain(ASSUMED);
                    context.getBean("late");
                    assertAssumed(context, "products");
                });
    }

    static final class RouterWithCachedTenants {
        @Bean
        DataSource router(CacheManager caches) {
            caches.getCache("tenants");
            return DataSourcesTest.router(untouchable());
        }
    }

    @Test
    void aRouterMayNeedACache() {
        enabled.withUserConfiguration(RouterWithCachedTenants.class).run(context -> assertAssumed(context, "tenants"));
    }

    @Test
    void theDataSourceOfAParentContextCounts() {
        new ApplicationContextRunner()
                .withBean(DataSource.class, () -> splitting(untouchable()))
                .run(parent -> enabled.withParent(parent).run(context -> assertAssumed(context, "products")));
    }

    @Test
    void aPoolWithOldSnapshotsIsCorrectedIfSpringsCachesAreOn() {
        application
                .withBean("pool", DataSource.class, DataSourcesTest::poolWithOldSnapshots)
                .run(context -> assertThat(
                                context.getBean(HikariDataSource.class).isIsolateInternalQueries())
                        .isFalse());
        enabled.withBean("pool", DataSource.class, DataSourcesTest::poolWithOldSnapshots)
                .run(context -> {
                    HikariDataSource pool = context.getBean(HikariDataSource.class);
                    assertThat(pool.isIsolateInternalQueries()).isTrue();
                    assertThat(pool.getHikariPoolMXBean())
                            .as("the pool has not started")
                            .isNull();
                });
    }

    @Test
    void oneThatHasStartedIsRefused() {
        HikariDataSource settings = poolWithOldSnapshots();
        settings.setJdbcUrl("jdbc:h2:mem:");
        settings.setConnectionInitSql("select 1");
        try (HikariDataSource started = new HikariDataSource(settings)) {
            enabled.withBean("pool", DataSource.class, () -> started)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasStackTraceContaining("setIsolateInternalQueries(true)"));
        }
    }

    private static Cache cache(ApplicationContext context, String name) {
        return Objects.requireNonNull(context.getBean(CacheManager.class).getCache(name));
    }

    private static boolean stores(ApplicationContext context, String name) {
        cache(context, name).get(1, () -> "loaded");
        return cache(context, name).get(1) != null;
    }

    /** By the field, because the effect of so short a lag depends on the speed of the machine. */
    private static void assertAssumed(ApplicationContext context, String name) {
        assertThat(cache(context, name).getNativeCache())
                .isInstanceOf(CoherentCache.class)
                .hasFieldOrPropertyWithValue(
                        "replicaLagNanos", Duration.ofSeconds(5).toNanos());
    }

    // ---- Hibernate's cache

    @Test
    void eachUnitIsJudgedByItsOwnDataSourceAndTheLogSaysAllOnce(CapturedOutput log) {
        enabled.withBean(DataSource.class, () -> router(untouchable()))
                .withBean("plain", LocalContainerEntityManagerFactoryBean.class, () -> unit(h2(), Map.of()))
                .withBean("routed", LocalContainerEntityManagerFactoryBean.class, () -> unit(routerToH2(), Map.of()))
                .run(context -> {
                    assertThat(settingsOf(context, "plain")).doesNotContainKey(OF_UNIT);
                    assertThat(settingsOf(context, "routed")).containsEntry(OF_UNIT, "5000ms");
                    assertAssumed(context, "products");
                    assertThat(log)
                            .containsOnlyOnce(ASSUMED)
                            .contains("Set whatnot.cache.replica-lag")
                            .doesNotContain("not eligible for getting processed");
                });
    }

    @Test
    void unitsWithoutASettingGetThePropertyAlsoWithoutSpringsCaches(CapturedOutput log) {
        application
                .withPropertyValues("whatnot.cache.replica-lag=2m")
                .withBean("plain", LocalContainerEntityManagerFactoryBean.class, () -> unit(h2(), Map.of()))
                .withBean("own", LocalContainerEntityManagerFactoryBean.class, () -> unit(h2(), Map.of(OF_UNIT, "0s")))
                .run(context -> {
                    assertThat(settingsOf(context, "plain")).containsEntry(OF_UNIT, "120000ms");
                    assertThat(settingsOf(context, "own")).containsEntry(OF_UNIT, "0s");
                });
        application
                .withBean(
                        "own",
                        LocalContainerEntityManagerFactoryBean.class,
                        () -> unit(routerToH2(), Map.of("hibernate.cache.whatnot.replica-lag", "0s")))
                .run(context -> assertThat(settingsOf(context, "own")).doesNotContainKey(OF_UNIT));
        assertThat(log).doesNotContain(ASSUMED);
    }

    @Test
    void aWrongLagIsNamedAlsoWithoutSpringsCaches() {
        application
                .withPropertyValues("whatnot.cache.replica-lag=2h")
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> unit(h2(), Map.of()))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("whatnot.cache.replica-lag is 2h, but must be from 0s to 1h"));
        application
                .withPropertyValues("whatnot.cache.replica-lag=5")
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> unit(h2(), Map.of()))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("whatnot.cache.replica-lag is 5, but needs a unit"));
    }

    private static LocalContainerEntityManagerFactoryBean unit(DataSource source, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.cache.region.factory_class", "whatnot");
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setDataSource(source);
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(PersistenceManagedTypes.of(MovingOverTest.Country.class.getName()));
        unit.setJpaPropertyMap(settings);
        return unit;
    }

    private static Map<String, Object> settingsOf(ApplicationContext context, String unit) {
        return context.getBean(unit, jakarta.persistence.EntityManagerFactory.class)
                .getProperties();
    }

    // ---- data sources

    private static DataSource h2() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID());
    }

    private static DataSource untouchable() {
        return (DataSource) Proxy.newProxyInstance(
                DataSourcesTest.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "getConnection" -> throw new AssertionError("a connection was opened");
                    case "isWrapperFor" -> throw new UnsupportedOperationException();
                    case "equals" -> false;
                    case "hashCode" -> 0;
                    default -> "untouchable";
                });
    }

    private static DataSource ofAnotherLibrary(DataSource target) {
        return (DataSource) Proxy.newProxyInstance(
                DataSourcesTest.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> ReflectionUtils.invokeMethod(method, target, arguments));
    }

    private static LazyConnectionDataSourceProxy lazy(DataSource target) {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(target);
        return lazy;
    }

    private static DataSource splitting(DataSource target) {
        LazyConnectionDataSourceProxy lazy = lazy(target);
        lazy.setReadOnlyDataSource(target);
        return lazy;
    }

    static class Router extends AbstractRoutingDataSource {
        private final boolean needsRequest;

        Router(boolean needsRequest) {
            this.needsRequest = needsRequest;
        }

        @Override
        protected @Nullable Object determineCurrentLookupKey() {
            assertThat(needsRequest && !IN_REQUEST.get())
                    .as("the router was asked outside of a request")
                    .isFalse();
            return "only";
        }
    }

    private static DataSource router(DataSource target) {
        return leadingTo(new Router(true), target);
    }

    private static DataSource routerToH2() {
        return leadingTo(new Router(false), h2());
    }

    private static DataSource leadingTo(Router router, DataSource target) {
        router.setTargetDataSources(Map.of("only", target));
        router.afterPropertiesSet();
        return router;
    }

    private static HikariDataSource poolWithOldSnapshots() {
        HikariDataSource pool = new HikariDataSource();
        pool.setAutoCommit(false);
        pool.setConnectionInitSql("select 1");
        return pool;
    }
}
