package io.whatnot.spring;

import io.whatnot.spring.cache.CacheCalls;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;

/**
 * Lets a {@link CoherentCacheManager} see when an annotated method begins and ends. The starter and {@link EnableCoherentCaching} have
 * this bean. To declare it yourself, use a static {@code @Bean} method.
 *
 * <p>With it, a method that evicts does not run while its process is cut off, {@code beforeInvocation} evicts again after the method,
 * futures and publishers wait for their evictions without blocking, and reactive transactions are seen. It works with Spring's proxies,
 * not with AspectJ's weaving, and leaves other managers' caches alone.
 */
public final class CoherentCacheAdvice implements BeanPostProcessor, PriorityOrdered {
    /** For Spring. */
    public CoherentCacheAdvice() {}

    /** For Spring. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof BeanFactoryCacheOperationSourceAdvisor advisor
                && advisor.getAdvice() instanceof CacheInterceptor interceptor) {
            advisor.setAdvice(new CacheCalls(interceptor));
        }
        return bean;
    }

    /** For Spring: it must exist before the first proxy. */
    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
