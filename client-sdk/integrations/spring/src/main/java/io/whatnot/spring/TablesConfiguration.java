package io.whatnot.spring;

import io.whatnot.spring.tables.DataSourceWrapper;
import io.whatnot.spring.tables.TableCaches;
import io.whatnot.spring.tables.WrappedDataSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** The beans that show the application's statements to its caches. Without any cache, none of them exists, and no data source is wrapped. */
@Configuration(proxyBeanMethods = false)
@Conditional(TablesConfiguration.IsWanted.class)
@Import(TenantWatch.class)
class TablesConfiguration {
    static final String PROPERTY = "whatnot.cache.watch-data-sources";

    static final class IsWanted implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return ClassUtils.isPresent(WhatnotCacheAutoConfiguration.MODULE, context.getClassLoader())
                    && (hasLists(environment)
                            || settingIn(environment)
                                    .orElseGet(() -> WhatnotCacheAutoConfiguration.isEnabledIn(environment)
                                            || namesRegionFactory(environment)));
        }
    }

    static Optional<Boolean> settingIn(Environment environment) {
        return Optional.ofNullable(
                Binder.get(environment).bind(PROPERTY, Boolean.class).orElse(null));
    }

    private static boolean hasLists(Environment environment) {
        return WhatnotCacheAutoConfiguration.isEnabledIn(environment)
                && !WhatnotCacheAutoConfiguration.cachesWithTables(environment).isEmpty();
    }

    /** The data sources come before the persistence units, so it can only go by the properties. Any prefix may lead to a unit. */
    private static boolean namesRegionFactory(Environment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names
                    && names.stream().anyMatch(name -> isOurRegionFactory(name, environment))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOurRegionFactory(ConfigurationPropertyName name, Environment environment) {
        return name.toString().replaceAll("[^a-z]", "").endsWith("regionfactoryclass")
                && Binder.get(environment)
                        .bind(name, Bindable.of(String.class))
                        .orElseGet(() -> "")
                        .strip()
                        .equalsIgnoreCase("whatnot");
    }

    private static boolean needsWrites(Environment environment) {
        return hasLists(environment)
                || namesRegionFactory(environment)
                || settingIn(environment).orElse(false);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static TableCaches whatnotTableCaches(TenantWatch watch, Environment environment) {
        return new TableCaches(watch.tenants, environment.getProperty("whatnot.peers.table", "whatnot_peers"));
    }

    @Bean
    static DataSourceWrapper whatnotDataSourceWrapper(
            TableCaches caches, Environment environment, ConfigurableListableBeanFactory beans) {
        return new DataSourceWrapper(caches, beans.getBeanClassLoader(), needsWrites(environment));
    }

    @Bean
    @DependsOnDatabaseInitialization
    TablesStart whatnotTablesStart(
            TableCaches caches,
            ObjectProvider<CacheProperties> ifEnabled,
            Environment environment,
            ConfigurableListableBeanFactory beans) {
        CacheProperties properties = ifEnabled.getIfAvailable();
        Map<String, List<String>> lists = properties == null ? Map.of() : properties.tablesByCache();
        for (String name : hasLists(environment)
                ? WhatnotCacheAutoConfiguration.cachesWithTables(environment)
                : List.<String>of()) {
            if (name.contains(".") && !lists.containsKey(name)) { // Spring Boot reports no unbound variable
                throw new WrongPropertyException(
                        "whatnot.cache.caches." + name
                                + ".tables is set, but Spring Boot can't read that name of a cache; in an environment variable, each underscore separates",
                        "Set whatnot.cache.caches[NAME].tables in a file or in SPRING_APPLICATION_JSON.");
            }
        }
        return new TablesStart(
                caches,
                lists,
                properties == null ? name -> name : properties::keyOf,
                WhatnotCacheAutoConfiguration.declaredNames(environment),
                beans);
    }

    @Bean
    static AfterMigrations whatnotEvictionAfterMigrations(Environment environment) {
        return new AfterMigrations(
                needsWrites(environment),
                namesRegionFactory(environment) || settingIn(environment).orElse(false));
    }

    /** For its meters, Spring Boot reads a field of the pool, which a proxy does not have. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(DataSourcePoolMetadataProvider.class)
    static class ForPoolMetrics {
        @Bean
        static BeanPostProcessor whatnotPoolMetadata() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof DataSourcePoolMetadataProvider provider
                            ? (DataSourcePoolMetadataProvider) source ->
                                    provider.getDataSourcePoolMetadata(WrappedDataSource.innermostOriginal(source))
                            : bean;
                }
            };
        }
    }
}
