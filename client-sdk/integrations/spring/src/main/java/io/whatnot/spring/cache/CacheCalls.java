package io.whatnot.spring.cache;

import io.whatnot.cache.internal.UnknownOutcome;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;

/** Surrounds Spring's interceptor, and takes each {@link CacheCall} through its steps. A plain read passes through. */
public final class CacheCalls implements MethodInterceptor {
    private final CacheInterceptor spring;

    /** For each method, a class in which it only reads. So a hit need not ask Spring for its operations twice. */
    private final Map<Method, Class<?>> plainReads = new ConcurrentHashMap<>();

    public CacheCalls(CacheInterceptor spring) {
        this.spring = spring;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Method method = invocation.getMethod();
        Object target = invocation.getThis();
        if (target != null && plainReads.get(method) == target.getClass()) {
            return spring.invoke(invocation);
        }
        Collection<CacheOperation> operations = operationsOf(invocation);
        FailureReport refusal = refusalOf(operations, method);
        boolean isReactive = Adapter.HAS_REACTOR && ReactiveCalls.returnsPublisher(method);
        if (refusal == null && !isReactive) {
            if (target != null && !(target instanceof SpringProxy)) { // one class of proxies can have several targets
                plainReads.putIfAbsent(method, target.getClass());
            }
            return spring.invoke(invocation);
        }
        Class<?> type = method.getReturnType();
        boolean isFuture = type != Object.class && type.isAssignableFrom(CompletableFuture.class);
        CacheCall call = new CacheCall(spring::getErrorHandler, refusal, isReactive || isFuture);
        AnnotatedCall annotated = new AnnotatedCall(spring, invocation, operations, call);
        Object result = start(annotated, isReactive);
        if (isReactive && result != null) {
            return ReactiveCalls.around(annotated, result);
        }
        if (isFuture && result instanceof CompletableFuture<?> future) {
            return future.handle((value, failure) -> failure == null ? end(call) : endAfterFailure(annotated, failure))
                    .thenCompose(ended -> ended.thenAccept(Runnable::run))
                    .thenCompose(ended -> future);
        }
        Adapter.await(end(call));
        return result;
    }

    /** @param isReactive whether the call begins only with a subscription */
    private static @Nullable Object start(AnnotatedCall annotated, boolean isReactive) throws Throwable {
        CacheCall call = annotated.call();
        try {
            return annotated.throughSpring(() -> {
                if (!isReactive) {
                    Adapter.await(call.begin());
                }
                Object result = call.run(annotated.invocation());
                if (isReactive || (result instanceof CompletableFuture<?> future && !hasSucceeded(future))) {
                    annotated.evictWithTransaction();
                }
                return result;
            });
        } catch (Throwable failure) {
            try {
                Adapter.await(endAfterException(annotated, failure));
            } catch (RuntimeException later) {
                failure.addSuppressed(later);
            }
            throw failure;
        }
    }

    private static boolean hasSucceeded(CompletableFuture<?> future) {
        return future.isDone() && !future.isCompletedExceptionally();
    }

    /** The method may have committed a change, or the transaction around it may yet commit one. */
    private static CompletableFuture<Runnable> endAfterException(AnnotatedCall annotated, Throwable failure) {
        CacheCall call = annotated.call();
        if (call.hasRun()) {
            annotated.evictAfterFailure(UnknownOutcome.isIn(failure));
        }
        return end(call);
    }

    /** Nobody can tell what a future has committed on other threads. Its caller gets only its own failure. */
    private static CompletableFuture<Runnable> endAfterFailure(AnnotatedCall annotated, Throwable failure) {
        annotated.evictAfterFailure(UnknownOutcome.isIn(failure));
        return end(annotated.call()).thenApply(untold -> () -> {});
    }

    private static CompletableFuture<Runnable> end(CacheCall call) {
        call.close();
        return call.end(null);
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
    private @Nullable FailureReport refusalOf(Collection<CacheOperation> operations, Method method) {
        for (CacheOperation operation : operations) {
            if (operation instanceof CacheEvictOperation eviction) {
                return FailureReport.ofEviction(spring::getErrorHandler, eviction.isCacheWide() ? null : method);
            }
            if (operation instanceof CachePutOperation) {
                return FailureReport.ofPut(spring::getErrorHandler, method, null);
            }
        }
        return null;
    }
}
