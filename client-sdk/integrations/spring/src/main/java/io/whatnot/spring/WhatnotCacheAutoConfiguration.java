package io.whatnot.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.client.Namespace;
import io.whatnot.spring.tables.TableCaches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Makes a {@link CoherentCacheManager} if {@code whatnot.cache.enabled} is true, unless the application declares one or sets
 * {@code spring.cache.type=none}. Spring Boot then makes none.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration", // Spring Boot 3
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@Conditional(WhatnotCacheAutoConfiguration.IsEnabled.class)
public class WhatnotCacheAutoConfiguration {
    static final String MODULE = "io.whatnot.cache.CoherentCache";

    /** For Spring. */
    public WhatnotCacheAutoConfiguration() {}

    /** {@code @ConditionalOnProperty} would take "true" with a blank for false, and leave the application with stale caches. */
    static final class IsEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEnabledIn(context.getEnvironment());
        }
    }

    static boolean isEnabledIn(Environment environment) {
        return Binder.get(environment)
                        .bind("whatnot.cache.enabled", Boolean.class)
                        .orElseGet(() -> false)
                && !isTurnedOff(environment);
    }

    private static boolean isTurnedOff(Environment environment) {
        return environment.getProperty("spring.cache.type", "").strip().equalsIgnoreCase("none");
    }

    /** AOT evaluates conditions in the build. A property that is set only later would leave the application with local caches. */
    static void requireBuiltIn(Environment environment, ListableBeanFactory beans) {
        if (AotDetector.useGeneratedArtifacts()
                && isEnabledIn(environment)
                && beans.getBeanNamesForType(WhatnotCacheAutoConfiguration.class, false, false).length == 0) {
            throw new WrongPropertyException(
                    "whatnot.cache.enabled is true, but was not when the application was built with AOT, so its caches"
                            + " would not be coherent",
                    "Set whatnot.cache.enabled=true in the build too, for example in application.properties.");
        }
    }

    static List<String> declaredNames(Environment environment) {
        return Binder.get(environment)
                .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .orElseGet(List::of);
    }

    /** The names of the caches with that option. It needs no optional module. */
    static List<String> cachesWithTables(Environment environment) {
        List<String> names = new ArrayList<>();
        Binder.get(environment)
                .bind("whatnot.cache.caches", Bindable.mapOf(String.class, Object.class))
                .ifBound(caches -> caches.forEach((name, options) -> addIfWithTables(name, options, names)));
        return names;
    }

    private static void addIfWithTables(String name, Object options, List<String> names) {
        if (options instanceof Map<?, ?> map) {
            map.forEach((option, value) -> {
                if (String.valueOf(option).equalsIgnoreCase("tables")) {
                    names.add(name);
                } else {
                    addIfWithTables(name + "." + option, value, names);
                }
            });
        }
    }

    /** Spring Boot would use local caches. Those that list tables have no evictions at all, so they are refused even after a "false". */
    static void requireEnabled(Environment environment) {
        if (isEnabledIn(environment) || isTurnedOff(environment)) {
            return;
        }
        Binder binder = Binder.get(environment);
        boolean isForgotten =
                !binder.bind("whatnot.cache.enabled", Boolean.class).isBound()
                        && Stream.of("whatnot.cache.defaults", "whatnot.cache.caches")
                                .anyMatch(name -> binder.bind(name, Bindable.mapOf(String.class, Object.class))
                                        .isBound());
        if (isForgotten || !cachesWithTables(environment).isEmpty()) {
            throw new WrongPropertyException(
                    "whatnot.cache has options of coherent caches, but whatnot.cache.enabled is not true, so Spring's caches would keep old values",
                    "Set whatnot.cache.enabled=true, or turn caching off with spring.cache.type=none.");
        }
    }

    /** The manager. It has the name of Spring Boot's, which annotations may use. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = MODULE)
    @EnableConfigurationProperties(CacheProperties.class)
    @Import({Replicas.class, TenantWatch.class, TablesConfiguration.class})
    static class WithModule {
        @Bean
        static DataSourceWatch whatnotDataSourceWatch(
                ConfigurableListableBeanFactory beans, Environment environment, Replicas replicas) {
            return new DataSourceWatch(beans, environment, replicas);
        }

        @Bean
        static CoherentCacheAdvice whatnotCacheAdvice() {
            return new CoherentCacheAdvice();
        }

        @Bean
        CacheDeclaration whatnotCacheDeclaration(
                ConfigurableListableBeanFactory beans, CacheProperties properties, Environment environment) {
            return new CacheDeclaration(beans, properties, environment);
        }

        @Bean
        FormerCacheSettings whatnotFormerCacheSettings(ListableBeanFactory beans, Environment environment) {
            return new FormerCacheSettings(beans, environment);
        }

        @Bean
        @ConditionalOnMissingBean(CacheManager.class)
        CoherentCacheManager cacheManager(
                ObjectProvider<Namespace> namespace,
                CacheProperties properties,
                ObjectProvider<TableCaches> tables,
                Environment environment) {
            Namespace given = namespace.getIfAvailable(() -> {
                throw new WrongPropertyException(
                        "whatnot.cache.enabled is true, but whatnot.namespace is not set",
                        "Set the same namespace in all instances, such as whatnot.namespace=shop.");
            });
            return properties.managerIn(given, declaredNames(environment), tables.getIfAvailable());
        }
    }

    /** Stops the start, because Spring Boot would use caches that are not coherent. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(MODULE)
    static class WithoutModule {
        @Bean
        @ConditionalOnMissingBean
        CacheManager cacheManager() {
            throw new WrongPropertyException(
                    "whatnot.cache.enabled is true, but the module for caches is not on the class path",
                    "Add the dependency io.whatnot:whatnot-cache.");
        }
    }

    /** Metrics. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(value = MeterBinder.class, name = MODULE)
    static class ForMicrometer {
        @Bean
        CacheMetrics whatnotCacheMetrics(ListableBeanFactory beans) {
            return new CacheMetrics(beans);
        }
    }
}
