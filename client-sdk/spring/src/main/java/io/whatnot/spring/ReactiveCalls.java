package io.whatnot.spring;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.KotlinDetector;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Takes each subscription of a {@code Mono} or {@code Flux} through the steps of its {@link CacheCall}. Needs Reactor. */
final class ReactiveCalls {
    private ReactiveCalls() {}

    /** Spring's proxies turn Kotlin's suspending functions into publishers. */
    static boolean returnsPublisher(Method method) {
        Class<?> type = method.getReturnType();
        return type == Mono.class
                || type == Flux.class
                || (type == Object.class && KotlinDetector.isSuspendingFunction(method));
    }

    static boolean isPublisher(@Nullable Object result) {
        return result instanceof Mono || result instanceof Flux;
    }

    /** @param skipped the invocation, if the result came from the cache */
    static Object around(CacheCall call, @Nullable Object result, @Nullable MethodInvocation skipped) {
        Publisher<?> source = (Publisher<?>) Objects.requireNonNull(result);
        if (call.changesData()) {
            Flux<Object> changing = Flux.deferContextual(context -> changing(call, source, context));
            return source instanceof Mono ? changing.singleOrEmpty() : changing;
        }
        return source instanceof Mono
                ? Mono.deferContextual(context -> Mono.from(reading(call, source, skipped, context)))
                : Flux.deferContextual(context -> reading(call, source, skipped, context));
    }

    /** A transaction that has evictions may have changed what the cache holds, so it reads by itself. */
    private static Publisher<?> reading(
            CacheCall call, Publisher<?> source, @Nullable MethodInvocation skipped, ContextView context) {
        if (!isInTransaction(call, context) || skipped == null || !ReactiveTransactions.hasEvictions(context)) {
            return source;
        }
        try {
            MethodInvocation again = skipped instanceof ProxyMethodInvocation proxy ? proxy.invocableClone() : skipped;
            return (Publisher<?>) Objects.requireNonNull(again.proceed());
        } catch (Throwable failure) {
            return Mono.error(failure);
        }
    }

    private static Flux<Object> changing(CacheCall call, Publisher<?> source, ContextView context) {
        Evictions transaction = isInTransaction(call, context) ? ReactiveTransactions.evictions(context) : null;
        Mono<Object> end = step(() -> call.end(transaction)).then(Mono.empty());
        return step(call::begin)
                .thenMany(Flux.<Object>from(source))
                .onErrorResume(failure -> end.onErrorComplete().then(Mono.error(failure)))
                .doOnCancel(() -> call.end(transaction))
                .concatWith(end);
    }

    private static boolean isInTransaction(CacheCall call, ContextView context) {
        boolean isIn = CoherentCacheManager.HAS_TRANSACTIONS && ReactiveTransactions.isIn(context);
        if (isIn) {
            call.enterReactiveTransaction();
        }
        return isIn;
    }

    /** Waits for a step of {@link Evictions}, and tells its failures. */
    static Mono<Void> step(Supplier<CompletableFuture<Runnable>> step) {
        return Mono.fromFuture(step, true).doOnNext(Runnable::run).then();
    }
}
