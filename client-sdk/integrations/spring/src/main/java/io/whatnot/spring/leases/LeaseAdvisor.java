package io.whatnot.spring.leases;

import io.whatnot.spring.WithLease;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.config.CacheManagementConfigUtils;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/** Intercepts the methods with {@link WithLease}. */
public final class LeaseAdvisor implements PointcutAdvisor, MethodInterceptor, Ordered {
    private static final Pointcut POINTCUT = new AnnotationMatchingPointcut(null, WithLease.class, true);
    private static final String TRANSACTION_ADVISOR =
            "org.springframework.transaction.config.internalTransactionAdvisor";

    private final AnnotatedBeans annotated;
    private final BeanFactory beans;

    LeaseAdvisor(AnnotatedBeans annotated, BeanFactory beans) {
        this.annotated = annotated;
        this.beans = beans;
    }

    @Override
    public Pointcut getPointcut() {
        return POINTCUT;
    }

    @Override
    public Advice getAdvice() {
        return this;
    }

    /** Just outside of the transaction and the evictions, wherever the application has put those. So a check of access comes first. */
    @Override
    public int getOrder() {
        int outermost = Stream.of(TRANSACTION_ADVISOR, CacheManagementConfigUtils.CACHE_ADVISOR_BEAN_NAME)
                .filter(beans::containsBean)
                .mapToInt(
                        name -> beans.getBean(name) instanceof Ordered advisor ? advisor.getOrder() : LOWEST_PRECEDENCE)
                .min()
                .orElse(LOWEST_PRECEDENCE);
        return outermost == HIGHEST_PRECEDENCE ? outermost : outermost - 1;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Exception {
        Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis())));
        return annotated.leased(invocation.getMethod(), type).invoke(invocation);
    }
}
