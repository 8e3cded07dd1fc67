package io.whatnot.spring;

import io.whatnot.spring.tables.DataSourceWrapper;
import io.whatnot.spring.tables.TableCaches;
import io.whatnot.spring.tables.WrappedDataSource;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The beans that let caches follow their tables. Without such a cache, none of them exists, and no data source is wrapped. */
@Configuration(proxyBeanMethods = false)
@Conditional(TablesConfiguration.IsWanted.class)
class TablesConfiguration {
    static final class IsWanted implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !WhatnotCacheAutoConfiguration.cachesWithTables(context.getEnvironment())
                    .isEmpty();
        }
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static TableCaches whatnotTableCaches() {
        return new TableCaches();
    }

    @Bean
    static DataSourceWrapper whatnotDataSourceWrapper(TableCaches caches, ConfigurableListableBeanFactory beans) {
        return new DataSourceWrapper(caches, beans.getBeanClassLoader());
    }

    @Bean
    @DependsOnDatabaseInitialization
    TablesStart whatnotTablesStart(
            TableCaches caches,
            CacheProperties properties,
            Environment environment,
            ConfigurableListableBeanFactory beans) {
        Map<String, List<String>> lists = properties.tablesByCache();
        for (String name : WhatnotCacheAutoConfiguration.cachesWithTables(environment)) {
            if (name.contains(".") && !lists.containsKey(name)) { // Spring Boot reports no unbound variable
                throw new WrongPropertyException(
                        "whatnot.cache.caches." + name
                                + ".tables is set, but Spring Boot can't read that name of a cache; in an environment variable, each underscore separates",
                        "Set whatnot.cache.caches[NAME].tables in a file or in SPRING_APPLICATION_JSON.");
            }
        }
        return new TablesStart(caches, properties, WhatnotCacheAutoConfiguration.declaredNames(environment), beans);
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
