package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.tables.WrappedDataSource;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application that had another cache. */
@ExtendWith(OutputCaptureExtension.class)
final class MovingOverTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
            .withPropertyValues("whatnot.endpoints=local");
    private final ApplicationContextRunner enabled = application.withPropertyValues(
            "whatnot.namespace=shop",
            "whatnot.cache.enabled=true",
            "whatnot.cache.defaults.read-wait=1m",
            "whatnot.cache.defaults.reader-timeout=1m");

    @Entity(name = "Country")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "countries")
    static class Country {
        @Id
        long id;
    }

    private static ApplicationContextRunner withUnit(ApplicationContextRunner runner, Object cache) {
        return runner.withBean("unit", LocalContainerEntityManagerFactoryBean.class, () -> {
            LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
            unit.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
            unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            unit.setManagedTypes(PersistenceManagedTypes.of(Country.class.getName()));
            unit.setJpaPropertyMap(
                    Map.of("hibernate.cache.region.factory_class", cache, "hibernate.hbm2ddl.auto", "create-only"));
            return unit;
        });
    }

    @Test
    @Timeout(120)
    void oneSettingSelectsTheSecondLevelCacheAndAllCachesHaveTheUsualMeters(CapturedOutput log) {
        withUnit(enabled, "Whatnot ").run(context -> {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(meters));
            SessionFactory unit = context.getBean(jakarta.persistence.EntityManagerFactory.class)
                    .unwrap(SessionFactory.class);
            unit.inTransaction(session -> session.persist(new Country()));
            while (meters.get("cache.gets")
                            .tags("cache", "countries", "result", "hit")
                            .functionCounter()
                            .count()
                    == 0) {
                unit.inTransaction(session -> session.find(Country.class, 0L));
            }
            for (int i = 0; i < 3; i++) {
                Objects.requireNonNull(context.getBean(CacheManager.class).getCache("prices"))
                        .get(1, () -> 10);
            }

            assertThat(String.valueOf(
                            context.getBean(WhatnotEndpoint.class).read().get("caches")))
                    .contains("name=countries, manager=unit, size=1");
            assertThat(meters.get("cache.size")
                            .tags("name", "countries", "cache.manager", "unit")
                            .gauge()
                            .value())
                    .isOne();
            assertThat(meters.get("cache.gets")
                            .tags("name", "prices", "cache.manager", "cacheManager", "result", "hit")
                            .functionCounter()
                            .count())
                    .isEqualTo(2);
            assertThat(meters.get("cache.puts")
                            .tag("cache", "prices")
                            .functionCounter()
                            .count())
                    .isOne();
            assertThat(log).doesNotContain("Coherent caches ignore", "can serve entities");
        });
    }

    /** Spring Data does so while it builds a repository. */
    @Test
    void theCustomizerMayNeedABeanThatOpensASession() {
        withUnit(enabled, "whatnot")
                .withUserConfiguration(WithRepository.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static final class WithRepository {
        WithRepository(jakarta.persistence.EntityManagerFactory unit) {
            unit.createEntityManager().close();
        }

        @org.springframework.context.annotation.Bean
        WhatnotCustomizer options() {
            return builder -> builder.name("shop");
        }
    }

    @Test
    void aFailureAfterTheCommitIsNoRollbackForSpring() {
        withUnit(enabled, "whatnot").run(context -> {
            jakarta.persistence.EntityManagerFactory unit =
                    context.getBean(jakarta.persistence.EntityManagerFactory.class);
            List<Integer> outcomes = new ArrayList<>();
            Throwable failure = catchThrowable(() -> new TransactionTemplate(new JpaTransactionManager(unit))
                    .executeWithoutResult(status -> {
                        Session session = EntityManagerFactoryUtils.getTransactionalEntityManager(unit)
                                .unwrap(Session.class);
                        session.persist(new Country());
                        session.getTransaction().registerSynchronization(new jakarta.transaction.Synchronization() {
                            @Override
                            public void beforeCompletion() {}

                            @Override
                            public void afterCompletion(int outcome) {
                                context.getBean(NamespaceManager.class).close(); // before the cache releases its mark
                            }
                        });
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int outcome) {
                                outcomes.add(outcome);
                            }
                        });
                    }));

            assertThat(failure).hasMessageContaining("HAS COMMITTED");
            assertThat(outcomes).containsExactly(TransactionSynchronization.STATUS_COMMITTED);
        });
    }

    @Test
    void whatItLacksIsNamed() {
        withUnit(application, "whatnot")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("whatnot.namespace is not set"));
        withUnit(application.withPropertyValues("whatnot.namespace=shop"), "whatnot")
                .withClassLoader(new FilteredClassLoader(WhatnotCacheAutoConfiguration.MODULE))
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("io.whatnot:whatnot-hibernate"));
    }

    @Test
    void anotherSecondLevelCacheIsRefusedUnlessItIsTrusted() {
        withUnit(enabled, new LocalRegions())
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("LocalRegions, and can give them entities"));
        withUnit(enabled.withPropertyValues("whatnot.cache.trust-region-factory=true"), new LocalRegions())
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aRegionFactoryThatOnlyTheCodeNamesNeedsTheWrapper() {
        ApplicationContextRunner withPool = withUnit(application, "whatnot")
                .withPropertyValues("whatnot.namespace=shop")
                .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:"));
        withPool.run(context -> assertThat(context).getFailure().hasStackTraceContaining("watch-data-sources=true"));
        withPool.withPropertyValues("whatnot.cache.watch-data-sources=true")
                .run(context -> assertThat(context.getBean(DataSource.class)).isInstanceOf(WrappedDataSource.class));
    }

    @Test
    void theSettingsOfOtherProvidersAreRefusedUntilOursHaveAnExpiry(CapturedOutput log) {
        enabled.withPropertyValues("spring.cache.caffeine.spec=expireAfterWrite=1s")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("spring.cache.caffeine.spec"));
        enabled.withPropertyValues(
                        "whatnot.cache.caches.rates.expireAfterWrite=1s",
                        "spring.cache.caffeine.spec=expireAfterWrite=1s",
                        "spring.cache.redis.time-to-live=1m",
                        "spring.cache.jcache=")
                .withBean("sizes", Caffeine.class, Caffeine::newBuilder)
                .run(context -> assertThat(log)
                        .contains(
                                "ignore spring.cache.caffeine.spec, spring.cache.redis.time-to-live, the bean sizes",
                                "whatnot.cache.defaults.expire-after-write"));
    }

    @Test
    void aManagerOfItsOwnIsRefusedUnlessItCachesNothing() {
        enabled.withBean("own", CacheManager.class, ConcurrentMapCacheManager::new)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("its own CacheManager \"own\""));
        enabled.withBean("own", CacheManager.class, NoOpCacheManager::new)
                .run(context -> assertThat(context).hasNotFailed());
    }

    record NeedsJCache(javax.cache.CacheManager manager) {}

    @Test
    void aBeanThatNeedsJCacheGetsAdviceThatKeepsTheCachesCoherent() {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("whatnot.cache.enabled", "true")));
        enabled.withBean("customizer", NeedsJCache.class).run(context -> {
            FailureAnalysis analysis = new MissingJCacheAnalyzer(environment).analyze(context.getStartupFailure());

            assertThat(analysis.getDescription()).startsWith("The bean \"customizer\" needs");
            assertThat(analysis.getAction()).contains("whatnot-hibernate");
        });
    }

    /** Another provider, which is only started. */
    private static final class LocalRegions extends RegionFactoryTemplate {
        private static final long serialVersionUID = 1;

        private static DomainDataStorageAccess unused() {
            return (DomainDataStorageAccess) Proxy.newProxyInstance(
                    LocalRegions.class.getClassLoader(),
                    new Class<?>[] {DomainDataStorageAccess.class},
                    (proxy, method, arguments) -> null);
        }

        @Override
        protected DomainDataStorageAccess createDomainDataStorageAccess(
                DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
            return unused();
        }

        @Override
        protected DomainDataStorageAccess createQueryResultsRegionStorageAccess(
                String name, SessionFactoryImplementor factory) {
            return unused();
        }

        @Override
        protected DomainDataStorageAccess createTimestampsRegionStorageAccess(
                String name, SessionFactoryImplementor factory) {
            return unused();
        }

        @Override
        protected void prepareForUse(SessionFactoryOptions options, Map<String, Object> settings) {}

        @Override
        protected void releaseFromUse() {}
    }
}
