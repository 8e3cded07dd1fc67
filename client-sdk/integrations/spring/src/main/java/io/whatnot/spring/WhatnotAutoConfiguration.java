package io.whatnot.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.client.Health;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Tls;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Makes the beans that the application has not made itself. */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties({
    WhatnotProperties.class,
    ElasticProperties.class,
    JdbcProperties.class,
    DirectoryProperties.class,
    RaftProperties.class,
    PeersUrlProperties.class,
    CachedLeasesProperties.class
})
@EnableLeases
public class WhatnotAutoConfiguration {
    /** For Spring. */
    public WhatnotAutoConfiguration() {}

    /** Spring destroys beans after it has stopped all life cycles, so the manager outlasts the web server's last request. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    NamespaceManager whatnot(
            WhatnotProperties properties,
            ElasticProperties elastic,
            JdbcProperties jdbc,
            DirectoryProperties directory,
            RaftProperties raft,
            PeersUrlProperties url,
            ListableBeanFactory beans,
            CachedLeasesProperties cachedLeases,
            ObjectProvider<Peers> peersBean,
            Environment environment,
            ApplicationEventPublisher events,
            ObjectProvider<WhatnotCustomizer> customizers) {
        NamespaceManager.Builder builder = NamespaceManager.builder()
                .onSessionLost(reason -> events.publishEvent(new SessionLost(reason)))
                .onRecovered(events::publishEvent);
        String application = environment.getProperty("spring.application.name", "");
        if (!application.isEmpty()) {
            builder.name(application);
        }
        String secret = elastic.secret();
        properties.applyTo(builder, secret != null && properties.endpoints() != null && !properties.isLocal());
        cachedLeases.applyTo(builder);
        Optional<Peers> peers = properties.isLocal()
                ? Optional.empty()
                : Optional.ofNullable(peersBean.getIfAvailable())
                        .or(() -> jdbc.complete(
                                elastic.peers().create(), directory.directory(), url.dataSource(environment), beans));
        boolean isFixed = raft.isSet() && !properties.isLocal();
        boolean hasNode = isFixed || peers.isPresent();
        if (hasNode && ElasticProperties.isTrainingRun()) {
            return builder.local();
        }
        if (isFixed) {
            raft.applyTo(builder, elastic.address(), peers.isPresent() || StringUtils.hasText(properties.endpoints()));
            elastic.applySettingsTo(builder);
        } else if (peers.isPresent()) {
            properties.requireFitForPeers();
            elastic.applyTo(builder, peers.get());
        } else if (secret != null && !properties.isLocal() && !properties.tls().isOn()) {
            builder.tls(ElasticProperties.checked("secret", () -> Tls.secret(secret)));
        }
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return hasNode ? ElasticProperties.start(builder) : properties.connect(builder);
    }

    /** Flyway refuses a schema in which Whatnot has made its table, so the instance starts after the migrations. */
    @Bean
    @ConditionalOnProperty("whatnot.peers.jdbc")
    @DependsOnDatabaseInitialization
    JdbcProperties.Migrated whatnotAfterMigrations() {
        return new JdbcProperties.Migrated();
    }

    /** An instance keeps data for the others, so it must start even if nothing in this application uses it yet. */
    @Bean
    static LazyInitializationExcludeFilter whatnotStartsEagerly() {
        return LazyInitializationExcludeFilter.forBeanTypes(NamespaceManager.class);
    }

    @Bean
    static SmartInitializingSingleton whatnotCacheCheck(Environment environment, ListableBeanFactory beans) {
        return () -> {
            WhatnotCacheAutoConfiguration.requireBuiltIn(environment, beans);
            WhatnotCacheAutoConfiguration.requireEnabled(environment);
        };
    }

    /** It has the name and the type of the bean that it replaces. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(ObjectProvider<NamespaceManager> managers) {
        return new InstanceAvailability(managers);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty("whatnot.namespace")
    Namespace whatnotNamespace(NamespaceManager whatnot, WhatnotProperties properties) {
        return properties.namespaceOf(whatnot);
    }

    /** Boot's probes show no reasons, so the details of the health have them. */
    private static Map<String, Object> details(NamespaceManager whatnot, Health health) {
        Map<String, Object> details = new LinkedHashMap<>();
        health.problem().ifPresent(problem -> details.put("problem", problem));
        whatnot.readiness().problem().ifPresent(problem -> details.put("notReady", problem));
        whatnot.liveness().problem().ifPresent(problem -> details.put("notLive", problem));
        return details;
    }

    /** Tells leases and caches where a web request begins. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "jakarta.servlet.Filter")
    static class ForServlets {
        @Bean
        RequestStartFilter whatnotRequestStartFilter() {
            return new RequestStartFilter();
        }
    }

    /** Hibernate's second-level cache. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {"org.hibernate.SessionFactory", "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean"})
    @Import({Replicas.class, TenantWatch.class, TablesConfiguration.class})
    static class ForHibernate {
        @Bean
        static SecondLevelCaches whatnotSecondLevelCaches(
                ConfigurableListableBeanFactory beans, Environment environment, Replicas replicas) {
            return new SecondLevelCaches(
                    beans, environment, replicas, WhatnotCacheAutoConfiguration.isEnabledIn(environment), null);
        }

        /** Its metrics. */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnClass(value = MeterBinder.class, name = WhatnotCacheAutoConfiguration.MODULE)
        static class WithMicrometer {
            @Bean
            SecondLevelCaches.Metrics whatnotRegionMetrics(SecondLevelCaches units) {
                return new SecondLevelCaches.Metrics(units);
            }
        }
    }

    /** Locks for Spring Integration. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnProperty("whatnot.namespace")
    @EnableConfigurationProperties(LockRegistryProperties.class)
    static class ForSpringIntegration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        LeaseLockRegistry whatnotLockRegistry(Namespace namespace, LockRegistryProperties properties) {
            return properties.cached() ? LeaseLockRegistry.cached(namespace) : new LeaseLockRegistry(namespace);
        }
    }

    /** Locks for ShedLock. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    @ConditionalOnProperty("whatnot.namespace")
    @EnableConfigurationProperties(ShedLockProperties.class)
    static class ForShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        LeaseLockProvider whatnotLockProvider(Namespace namespace, ShedLockProperties properties) {
            return new LeaseLockProvider(namespace, properties.expiry());
        }
    }

    /** Metrics. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class ForMicrometer {
        @Bean
        WhatnotMetrics whatnotMetrics(ObjectProvider<NamespaceManager> managers) {
            return new WhatnotMetrics(managers);
        }
    }

    /** The actuator decides whether it exposes the endpoint. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
    static class ForEndpoint {
        @Bean
        @Conditional(WhatnotEndpoint.IdIsFree.class)
        WhatnotEndpoint whatnotActuatorEndpoint(
                ObjectProvider<NamespaceManager> managers,
                ConfigurableListableBeanFactory beans,
                Environment environment) {
            boolean hasCaches = ClassUtils.isPresent(WhatnotCacheAutoConfiguration.MODULE, beans.getBeanClassLoader());
            return new WhatnotEndpoint(
                    managers.getIfUnique(
                            () -> managers.orderedStream().findFirst().orElseThrow()),
                    environment.getProperty("whatnot.namespace", "").strip(),
                    () -> hasCaches ? CacheSummaries.of(beans) : List.of());
        }
    }

    /** Health for the actuator of Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnProperty(name = "management.health.whatnot.enabled", matchIfMissing = true)
    static class ForActuator3 {
        @Bean
        org.springframework.boot.actuate.health.HealthIndicator whatnotHealthIndicator(NamespaceManager whatnot) {
            whatnot.health(); // opens the session that the first check asks for
            return () -> {
                Health health = whatnot.health();
                return org.springframework.boot.actuate.health.Health.status(health.isHealthy() ? "UP" : "DOWN")
                        .withDetails(details(whatnot, health))
                        .build();
            };
        }
    }

    /** Health for the actuator of Spring Boot 4, which has the same classes elsewhere. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnProperty(name = "management.health.whatnot.enabled", matchIfMissing = true)
    static class ForActuator4 {
        @Bean
        org.springframework.boot.health.contributor.HealthIndicator whatnotHealthIndicator(NamespaceManager whatnot) {
            whatnot.health(); // opens the session that the first check asks for
            return () -> {
                Health health = whatnot.health();
                return org.springframework.boot.health.contributor.Health.status(health.isHealthy() ? "UP" : "DOWN")
                        .withDetails(details(whatnot, health))
                        .build();
            };
        }
    }
}
