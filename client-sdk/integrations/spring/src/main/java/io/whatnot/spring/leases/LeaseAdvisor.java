package io.whatnot.spring.leases;

import io.whatnot.spring.RunOnce;
import io.whatnot.spring.WithLease;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.config.CacheManagementConfigUtils;
import org.springframework.core.Ordered;

/** Intercepts the methods with {@link WithLease} or {@link RunOnce}. */
public final class LeaseAdvisor implements PointcutAdvisor, MethodInterceptor, Ordered {
    private static final Pointcut POINTCUT = Pointcuts.union(
            new AnnotationMatchingPointcut(null, WithLease.class, true),
            new AnnotationMatchingPointcut(null, RunOnce.class, true));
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
        return invoke(
                invocation, annotated.leasesOf(invocation.getMethod(), Objects.requireNonNull(invocation.getThis())));
    }

    private static @Nullable Object invoke(MethodInvocation invocation, List<LeasedMethod> leases) throws Exception {
        if (!leases.isEmpty()) {
            return leases.getFirst().invoke(invocation, () -> invoke(invocation, leases.subList(1, leases.size())));
        }
        try {
            return invocation.proceed();
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }
}
