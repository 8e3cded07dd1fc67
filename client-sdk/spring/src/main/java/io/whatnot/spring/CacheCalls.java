package io.whatnot.spring;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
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
        Collection<CacheOperation> operations = operationsOf(invocation);
        Report refusal = refusalOf(operations, method);
        boolean isReactive = Patience.HAS_REACTOR && ReactiveCalls.returnsPublisher(method);
        if (refusal == null && !isReactive) {
            return spring.invoke(invocation);
        }
        boolean isFuture = CompletableFuture.class.equals(method.getReturnType());
        CacheCall call = new CacheCall(spring::getErrorHandler, refusal, isReactive || isFuture);
        Proceeding proceeding = new Proceeding(invocation, operations, call, isReactive);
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
            Object result = spring.invoke(proceeding);
            if (proceeding.withheld != null) {
                throw proceeding.withheld;
            }
            return result;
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

    private Collection<CacheOperation> operationsOf(MethodInvocation invocation) {
        CacheOperationSource source = spring.getCacheOperationSource();
        Object target = invocation.getThis();
        Collection<CacheOperation> operations = source == null || target == null
                ? null
                : source.getCacheOperations(invocation.getMethod(), AopProxyUtils.ultimateTargetClass(target));
        return operations == null ? List.of() : operations;
    }

    /** Returns null if the method only reads. Its keys are not known before it has run, so the method stands for them. */
    private @Nullable Report refusalOf(Collection<CacheOperation> operations, Method method) {
        for (CacheOperation operation : operations) {
            if (operation instanceof CacheEvictOperation eviction) {
                return Report.ofEviction(spring::getErrorHandler, eviction.isCacheWide() ? null : method);
            }
            if (operation instanceof CachePutOperation) {
                return Report.ofPut(spring::getErrorHandler, method, null);
            }
        }
        return null;
    }

    /** Spring proceeds when it has resolved the caches, and has made the evictions before the method. */
    private static final class Proceeding implements MethodInvocation {
        private final MethodInvocation invocation;
        private final CacheCall call;
        private final boolean beginsAtSubscription;
        private final Collection<CacheOperation> operations;
        volatile boolean hasRun;

        /** The failure of the method, which Spring was not told. */
        volatile @Nullable Throwable withheld;

        Proceeding(
                MethodInvocation invocation,
                Collection<CacheOperation> operations,
                CacheCall call,
                boolean beginsAtSubscription) {
            this.invocation = invocation;
            this.operations = operations;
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
            try {
                return call.run(invocation);
            } catch (Throwable failure) {
                if (!call.hasCommitted() || !call.hasCaches()) {
                    throw failure;
                }
                // Spring evicts nothing after a failure, but the data has changed.
                if (operations.stream().allMatch(Proceeding::evictsWithoutResult)) {
                    withheld = failure;
                    return null;
                }
                call.clearAtEnd();
                throw failure;
            }
        }

        private static boolean evictsWithoutResult(CacheOperation operation) {
            return operation instanceof CacheEvictOperation
                    && !(operation.getKey() + operation.getCondition()).contains("#result");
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
