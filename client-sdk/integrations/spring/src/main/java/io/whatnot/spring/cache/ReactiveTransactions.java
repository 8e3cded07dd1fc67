package io.whatnot.spring.cache;

import io.whatnot.cache.internal.Evictions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Gives each reactive transaction its {@link Evictions}. Needs spring-tx and Reactor. */
final class ReactiveTransactions {
    private ReactiveTransactions() {}

    static boolean isIn(ContextView context) {
        return context.hasKey(TransactionContext.class);
    }

    static boolean hasEvictions(ContextView context) {
        return endingIn(context.get(TransactionContext.class)) != null;
    }

    /** Returns null if the scope commits nothing at its end, as with {@code SUPPORTS}. */
    static @Nullable Evictions evictions(ContextView context) {
        TransactionContext transaction = context.get(TransactionContext.class);
        TransactionSynchronizationManager manager = new TransactionSynchronizationManager(transaction);
        synchronized (transaction) { // calls may run side by side
            if (!manager.isActualTransactionActive() || !manager.isSynchronizationActive()) {
                return null;
            }
            Ending ending = endingIn(transaction);
            if (ending == null) {
                ending = new Ending();
                manager.registerSynchronization(ending);
            }
            return ending.hasEnded ? null : ending.evictions;
        }
    }

    private static @Nullable Ending endingIn(TransactionContext transaction) {
        synchronized (transaction) {
            Set<TransactionSynchronization> registered = transaction.getSynchronizations();
            return registered == null
                    ? null
                    : registered.stream()
                            .filter(Ending.class::isInstance)
                            .map(Ending.class::cast)
                            .findAny()
                            .orElse(null);
        }
    }

    /** Runs before the application's callbacks, which may announce the change to other processes. */
    private static final class Ending implements TransactionSynchronization, Ordered {
        final Evictions evictions = new Evictions();
        volatile boolean hasEnded;

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public Mono<Void> beforeCommit(boolean isReadOnly) {
            return ReactiveCalls.step(evictions::check);
        }

        @Override
        public Mono<Void> afterCommit() {
            return send("the transaction has committed");
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            if (status == STATUS_UNKNOWN) {
                evictions.hide();
            }
            return send("the transaction has ended");
        }

        private Mono<Void> send(String after) {
            return ReactiveCalls.step(() -> {
                hasEnded = true;
                return evictions.send(after);
            });
        }
    }
}
