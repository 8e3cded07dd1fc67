package io.whatnot.spring;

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

    /**
     * Gives the call its evictions although the method has failed, in which case Spring makes none. Only Spring knows the keys, so it
     * gets a call that does nothing.
     *
     * @param mayClear whether to clear the caches if the keys depend on the result
     */
    void evictAfterFailure(boolean mayClear) {
        List<String> names = call.caches().stream().map(NamedCache::name).toList();
        if (names.isEmpty()) {
            return;
        }
        boolean hasKeys = operations.stream().allMatch(operation -> evictsWithoutResult(operation, names));
        if (hasKeys) {
            call.hasFailed(true);
            try {
                throughSpring(() -> null);
            } catch (Throwable ofAKey) { // the caller gets the failure of the method
                hasKeys = false;
            } finally {
                call.hasFailed(false);
            }
        }
        if (!hasKeys && mayClear) {
            call.clearAtEnd();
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
