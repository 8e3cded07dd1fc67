package io.whatnot.spring;

import org.jspecify.annotations.Nullable;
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
                "A bean needs a javax.cache.CacheManager, but with whatnot.cache.enabled=true Spring Boot makes none. "
                        + failure.getMessage(),
                "If it is for Hibernate's second-level cache, remove that bean, add the dependency io.whatnot:whatnot-hibernate, and set spring.jpa.properties.hibernate.cache.region.factory_class=whatnot. A JCache manager of your own would not be coherent.",
                cause);
    }
}
