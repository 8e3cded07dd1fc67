package io.whatnot.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives each of Spring's transactions a {@link CacheTransaction}. No other class needs spring-tx, which is optional. */
final class SpringTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(CoherentCacheManager.class);

    private SpringTransactions() {}

    /** Returns null outside of transactions. */
    static @Nullable CacheTransaction current() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return null;
        }
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            // In a callback after the completion, which still has the transaction's connection.
            CacheTransaction ended = new CacheTransaction(OptionalLong.empty());
            ended.end(false);
            return ended;
        }
        return join(OptionalLong.empty());
    }

    private static CacheTransaction join(OptionalLong beganNanos) {
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof Ending ending) {
                return ending.transaction;
            }
        }
        CacheTransaction transaction = new CacheTransaction(beganNanos);
        TransactionSynchronizationManager.registerSynchronization(new Ending(transaction));
        return transaction;
    }

    /** Lets the transaction managers report when their transactions begin. */
    static void listenToManagers(BeanFactory beans) {
        for (TransactionManager manager : beans.getBeanProvider(TransactionManager.class)) {
            if (manager instanceof ReactiveTransactionManager) {
                LOG.warn(
                        "coherent caches can't see the reactive transactions of {}, and may keep stale values. Put"
                                + " @Cacheable and @CacheEvict on methods that are called outside of these transactions",
                        manager.getClass().getName());
            } else if (manager instanceof ConfigurableTransactionManager configurable) {
                // A copy, because a running transaction may be reading the list.
                List<TransactionExecutionListener> listeners =
                        new ArrayList<>(configurable.getTransactionExecutionListeners());
                if (listeners.stream().noneMatch(Beginning.class::isInstance)) {
                    listeners.add(new Beginning());
                    configurable.setTransactionExecutionListeners(listeners);
                }
            }
        }
    }

    /** Takes the time before the transaction begins, because a database may take its snapshot at once. */
    private static final class Beginning implements TransactionExecutionListener {
        /** Set only between the two calls. Spring also makes the second after a failure. */
        private static final ThreadLocal<@Nullable Long> BEGAN_NANOS = new ThreadLocal<>();

        @Override
        public void beforeBegin(TransactionExecution execution) {
            BEGAN_NANOS.set(System.nanoTime());
        }

        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            Long beganNanos = BEGAN_NANOS.get();
            BEGAN_NANOS.remove();
            if (beganNanos != null
                    && failure == null
                    && execution.isNewTransaction()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                join(OptionalLong.of(beganNanos));
            }
        }
    }

    /** Runs before the application's callbacks, which may announce the change to other processes. */
    private static final class Ending implements TransactionSynchronization {
        final CacheTransaction transaction;
        private @Nullable RuntimeException unreported;

        Ending(CacheTransaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepointRollback(Object savepoint) {
            transaction.dropLoads();
        }

        /** Only an exception from {@code afterCommit} reaches the caller. It skips all later callbacks, so the last one throws it. */
        @Override
        public void beforeCompletion() {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    RuntimeException failure = unreported;
                    unreported = null;
                    if (failure != null) {
                        throw failure;
                    }
                }
            });
        }

        @Override
        public void afterCommit() {
            try {
                transaction.end(true);
            } catch (RuntimeException e) {
                unreported = e;
            }
        }

        /** Spring logs the exceptions of this method. */
        @Override
        public void afterCompletion(int status) {
            transaction.end(false);
            if (unreported != null) {
                throw unreported;
            }
        }
    }
}
