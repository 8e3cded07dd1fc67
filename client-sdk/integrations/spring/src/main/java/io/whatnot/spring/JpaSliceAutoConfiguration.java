package io.whatnot.spring;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Lets a {@code @DataJpaTest} start with Whatnot's second-level cache; the files {@code AutoConfigureDataJpa.imports} name it. Such a
 * test has a database of its own, so it gets a cluster of its own too, and never reaches the one of the application's properties.
 */
@AutoConfiguration(after = WhatnotAutoConfiguration.class)
@ConditionalOnClass(
        name = {"org.hibernate.SessionFactory", "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean"})
@ConditionalOnMissingBean(SecondLevelCaches.class)
@Import({Replicas.class, TenantWatch.class, TablesConfiguration.class})
class JpaSliceAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static OwnCluster whatnotSliceCluster() {
        return new OwnCluster();
    }

    @Bean
    static SecondLevelCaches whatnotSliceSecondLevelCaches(
            ConfigurableListableBeanFactory beans, Environment environment, Replicas replicas, OwnCluster cluster) {
        return new SecondLevelCaches(beans, environment, replicas, false, cluster::namespace);
    }

    /** It starts only when a persistence unit uses it. No condition can tell that, because a customizer may ask for the cache. */
    static final class OwnCluster implements AutoCloseable {
        private @Nullable NamespaceManager client;

        synchronized Namespace namespace() {
            if (client == null) {
                client = NamespaceManager.local();
            }
            return client.namespace("test");
        }

        @Override
        public synchronized void close() {
            if (client != null) {
                client.close();
            }
        }
    }
}
