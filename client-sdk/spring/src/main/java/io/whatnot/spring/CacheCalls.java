package io.whatnot.spring;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;

/** Surrounds Spring's interceptor, and takes each {@link CacheCall} through its steps. A plain read passes through. */
final class CacheCalls implements MethodInterceptor {
    private final CacheInterceptor spring;

    CacheCalls(CacheInterceptor spring) {
        this.spring = spring;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Method method = invocation.getMethod();
        Report refusal = refusalOf(invocation);
        boolean isReactive = Patience.HAS_REACTOR && ReactiveCalls.returnsPublisher(method);
        if (refusal == null && !isReactive) {
            return spring.invoke(invocation);
        }
        boolean isFuture = CompletableFuture.class.equals(method.getReturnType());
        CacheCall call = new CacheCall(spring::getErrorHandler, refusal, isReactive || isFuture);
        Proceeding proceeding = new Proceeding(invocation, call, isReactive);
        Object result;
        try {
            result = resolvingFor(call, proceeding);
        } catch (Throwable failure) {
            try {
                endNow(call);
            } catch (RuntimeException later) {
                failure.addSuppressed(later);
            }
            throw failure;
        }
        if (isReactive && ReactiveCalls.isPublisher(result)) {
            return ReactiveCalls.around(call, result, proceeding.hasRun ? null : invocation);
        }
        if (isFuture && result instanceof CompletableFuture<?> future) {
            return future.handle((value, failure) -> failure)
                    .thenCompose(failure -> end(call).thenAccept(failure == null ? Runnable::run : ignored -> {}))
                    .thenCompose(ended -> future);
        }
        endNow(call);
        return result;
    }

    private @Nullable Object resolvingFor(CacheCall call, Proceeding proceeding) throws Throwable {
        CacheCall.resolveFor(call);
        try {
            return spring.invoke(proceeding);
        } finally {
            CacheCall.resolveFor(null);
        }
    }

    private static CompletableFuture<Runnable> end(CacheCall call) {
        call.close();
        return call.end(null);
    }

    private static void endNow(CacheCall call) {
        Patience.await(end(call));
    }

    /** Returns null if the method only reads. Its keys are not known before it has run, so its name stands for them. */
    private @Nullable Report refusalOf(MethodInvocation invocation) {
        CacheOperationSource source = spring.getCacheOperationSource();
        Object target = invocation.getThis();
        Collection<CacheOperation> operations = source == null || target == null
                ? null
                : source.getCacheOperations(invocation.getMethod(), AopProxyUtils.ultimateTargetClass(target));
        if (operations != null) {
            for (CacheOperation operation : operations) {
                if (operation instanceof CacheEvictOperation eviction) {
                    return Report.ofEviction(
                            spring::getErrorHandler, eviction.isCacheWide() ? null : invocation.getMethod());
                }
                if (operation instanceof CachePutOperation) {
                    return Report.ofPut(spring::getErrorHandler, invocation.getMethod(), null);
                }
            }
        }
        return null;
    }

    /** Spring proceeds when it has resolved the caches, and has made the evictions before the method. */
    private static final class Proceeding implements MethodInvocation {
        private final MethodInvocation invocation;
        private final CacheCall call;
        private final boolean beginsAtSubscription;
        volatile boolean hasRun;

        Proceeding(MethodInvocation invocation, CacheCall call, boolean beginsAtSubscription) {
            this.invocation = invocation;
            this.call = call;
            this.beginsAtSubscription = beginsAtSubscription;
        }

        @Override
        public @Nullable Object proceed() throws Throwable {
            CacheCall.resolveFor(null);
            if (!beginsAtSubscription) {
                Patience.await(call.begin());
            }
            hasRun = true;
            return invocation.proceed();
        }

        @Override
        public Method getMethod() {
            return invocation.getMethod();
        }

        @Override
        public @Nullable Object[] getArguments() {
            return invocation.getArguments();
        }

        @Override
        public @Nullable Object getThis() {
            return invocation.getThis();
        }

        @Override
        public AccessibleObject getStaticPart() {
            return invocation.getStaticPart();
        }
    }
}
