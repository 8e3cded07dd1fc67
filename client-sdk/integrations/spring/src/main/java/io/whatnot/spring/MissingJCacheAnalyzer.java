package io.whatnot.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Spring Boot would suggest defining the bean, which leaves Hibernate with a cache that other instances don't invalidate. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingJCacheAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
    private final @Nullable Environment environment;

    MissingJCacheAnalyzer(@Nullable Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause) {
        Class<?> type = cause.getBeanType();
        if (type == null
                || !type.getName().equals("javax.cache.CacheManager")
                || environment == null
                || !WhatnotCacheAutoConfiguration.isEnabledIn(environment)) {
            return null;
        }
        return new FailureAnalysis(
                needy(failure)
                        + " needs a javax.cache.CacheManager, but with whatnot.cache.enabled=true Spring Boot makes none.",
                "If it is for Hibernate's second-level cache, remove that bean. Hibernate needs only whatnot-all or whatnot-hibernate, and spring.jpa.properties.hibernate.cache.region.factory_class=whatnot. A JCache manager of your own would not be coherent.",
                cause);
    }

    /** The innermost bean that could not be created. */
    private static String needy(Throwable failure) {
        String name = "The application";
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof BeanCreationException creation) {
                name = "The bean \"" + creation.getBeanName() + "\"";
            }
        }
        return name;
    }
}
