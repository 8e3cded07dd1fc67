package io.whatnot.spring.cache;

import io.whatnot.cache.internal.Evictions;
import io.whatnot.cache.internal.UnknownOutcome;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Takes each subscription of a publisher through the steps of its {@link CacheCall}. Needs Reactor. */
final class ReactiveCalls {
    /** Spring's adapters, except that of futures. */
    private static final ClassValue<Optional<ReactiveAdapter>> ADAPTERS = new ClassValue<>() {
        @Override
        protected Optional<ReactiveAdapter> computeValue(Class<?> type) {
            return Optional.ofNullable(
                            ReactiveAdapterRegistry.getSharedInstance().getAdapter(type))
                    .filter(adapter -> adapter.getDescriptor().isDeferred());
        }
    };

    private ReactiveCalls() {}

    /** Spring's proxies turn Kotlin's suspending functions into publishers. */
    static boolean returnsPublisher(Method method) {
        Class<?> type = method.getReturnType();
        return ADAPTERS.get(type).isPresent() || (type == Object.class && KotlinDetector.isSuspendingFunction(method));
    }

    /** Returns a result of the same type. */
    static Object around(AnnotatedCall annotated, Object result) {
        ReactiveAdapter adapter = ADAPTERS.get(result.getClass()).orElse(null);
        if (adapter == null) {
            return result;
        }
        Publisher<Object> source = adapter.toPublisher(result);
        Flux<Object> steps = Flux.deferContextual(context -> annotated.call().changesData()
                ? changing(annotated, source, context)
                : reading(annotated, source, context));
        return adapter.fromPublisher(adapter.isMultiValue() ? steps : steps.singleOrEmpty());
    }

    /** Spring looks a key up when the method is called. A change can come before the subscription, also one of its own transaction. */
    private static Publisher<Object> reading(AnnotatedCall annotated, Publisher<Object> source, ContextView context) {
        CacheCall call = annotated.call();
        boolean mayHaveChanged = isInTransaction(call, context) && ReactiveTransactions.hasEvictions(context);
        if (call.hasRun() || !(mayHaveChanged || call.isOutdated())) {
            return source;
        }
        try {
            Object loaded = Objects.requireNonNull(annotated.uncached(), "the method has returned null");
            return ADAPTERS.get(loaded.getClass()).orElseThrow().toPublisher(loaded);
        } catch (Throwable failure) {
            return Mono.error(failure);
        }
    }

    /** Nobody can tell what a publisher has committed before an error or a cancellation. */
    private static Flux<Object> changing(AnnotatedCall annotated, Publisher<Object> source, ContextView context) {
        CacheCall call = annotated.call();
        Evictions transaction = isInTransaction(call, context) ? ReactiveTransactions.evictions(context) : null;
        Mono<Object> end = step(() -> call.end(transaction)).then(Mono.empty());
        AtomicBoolean hasResult = new AtomicBoolean(); // until then, its statement may outlast a cancellation
        annotated.evictWithTransaction(); // the subscriber may have a blocking one
        return step(call::begin)
                .thenMany(Flux.from(source)
                        .doOnNext(result -> hasResult.set(true))
                        .doOnComplete(() -> hasResult.set(true))
                        .doOnError(failure -> annotated.evictAfterFailure(UnknownOutcome.isIn(failure))))
                .onErrorResume(failure -> end.onErrorComplete().then(Mono.error(failure)))
                .doOnCancel(() -> {
                    annotated.evictAfterFailure(!hasResult.get());
                    call.end(transaction);
                })
                .concatWith(end);
    }

    private static boolean isInTransaction(CacheCall call, ContextView context) {
        boolean isIn = Adapter.HAS_TRANSACTIONS && ReactiveTransactions.isIn(context);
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
