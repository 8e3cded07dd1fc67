package io.whatnot.spring.cache;

import io.whatnot.cache.internal.CacheScope;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.util.StringUtils;

/** Lets Spring's interceptor work for one {@link CacheCall}. */
record AnnotatedCall(
        CacheInterceptor spring, MethodInvocation invocation, Collection<CacheOperation> operations, CacheCall call) {
    /** What Spring runs in place of the method, when it has resolved the caches and made the evictions before it. */
    @FunctionalInterface
    interface Body {
        @Nullable
        Object run() throws Throwable;
    }

    @Nullable
    Object throughSpring(Body body) throws Throwable {
        CacheCall.resolveFor(call);
        try {
            return spring.invoke(new Replaced(invocation, body));
        } finally {
            CacheCall.resolveFor(null);
        }
    }

    /** Runs the method without any cache. */
    @Nullable
    Object uncached() throws Throwable {
        return (invocation instanceof ProxyMethodInvocation proxy ? proxy.invocableClone() : invocation).proceed();
    }

    /** Evicts although the method has failed, in which case Spring does not. The method may have committed a change by itself. */
    void evictAfterFailure(boolean mayCommitLater) {
        if (mayCommitLater) {
            call.mayCommitLater();
        }
        if (!replayEvictions(call)) {
            call.clearAtEnd();
            clearWithTransaction();
        }
    }

    private void clearWithTransaction() {
        CacheScope scope = call.scope();
        if (scope != null && scope.hasTransaction()) {
            call.caches()
                    .forEach(cache -> scope.evictAtEnd(
                            cache.core(),
                            null,
                            FailureReport.ofEviction(call.handler(), null).about(cache)));
        }
    }

    /**
     * Gives this thread's transaction the evictions of a future or publisher. Spring makes them only with the result, which may come
     * on another thread, and before or after the commit. They also run then.
     */
    void evictWithTransaction() {
        CacheScope scope = call.scope();
        if (scope == null || !scope.hasTransaction()) {
            return;
        }
        // A call of its own, because another thread may be ending the real one.
        CacheCall replay = new CacheCall(call.handler(), null, false);
        try {
            if (!replayEvictions(replay)) {
                clearWithTransaction();
            }
        } finally {
            replay.discard();
        }
    }

    /**
     * Makes the evictions without a result. Only Spring knows the keys, so it gets a call that does nothing.
     *
     * @return false if the keys can't be known
     */
    private boolean replayEvictions(CacheCall receiver) {
        List<String> names = call.caches().stream().map(NamedCache::name).toList();
        if (names.isEmpty() || !operations.stream().allMatch(operation -> evictsWithoutResult(operation, names))) {
            return false;
        }
        receiver.isReplayed(true);
        try {
            new AnnotatedCall(spring, invocation, operations, receiver).throughSpring(() -> null);
            return true;
        } catch (Throwable ofAKey) { // the caller gets the outcome of the method
            return false;
        } finally {
            receiver.isReplayed(false);
        }
    }

    /** A put evicts only in a coherent cache. Any other would store the null. */
    private static boolean evictsWithoutResult(CacheOperation operation, List<String> coherent) {
        boolean evicts = operation instanceof CacheEvictOperation
                || (operation instanceof CachePutOperation put
                        && !StringUtils.hasLength(put.getUnless())
                        && (put.getCacheManager() + put.getCacheResolver()).isEmpty()
                        && !put.getCacheNames().isEmpty()
                        && coherent.containsAll(put.getCacheNames()));
        return evicts && !(operation.getKey() + operation.getCondition()).contains("#result");
    }

    private record Replaced(MethodInvocation invocation, Body body) implements MethodInvocation {
        @Override
        public @Nullable Object proceed() throws Throwable {
            CacheCall.resolveFor(null);
            return body.run();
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
