package io.whatnot.spring.cache;

import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.CacheTransaction;
import io.whatnot.cache.internal.Obstacle;
import io.whatnot.cache.internal.SourceAge;
import io.whatnot.cache.internal.WithoutTransaction;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives each of Spring's transactions a {@link CacheTransaction}. Needs spring-tx, which is optional. */
public final class SpringTransactions {
    /** The class that holds a JPA EntityManager. Hibernate's holder of a session extends it. */
    private static final String PERSISTENCE_CONTEXT = "org.springframework.orm.jpa.EntityManagerHolder";

    /** The innermost transaction of the thread that is suspended. */
    private static final ThreadLocal<@Nullable CacheTransaction> SUSPENDED = new ThreadLocal<>();

    private SpringTransactions() {}

    /** Returns null if the thread reads only current data. */
    public static @Nullable CacheScope current() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            CacheTransaction suspended = SUSPENDED.get();
            if (TransactionSynchronizationManager.isSynchronizationActive() || suspended != null) {
                return new WithoutTransaction(Thread.currentThread(), SpringReason.NO_TRANSACTION.asAge(), suspended);
            }
            return hasPersistenceContext()
                    ? new WithoutTransaction(Thread.currentThread(), SpringReason.ageOfRequest(), null)
                    : null;
        }
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            // In a callback after the completion, which still has the transaction's connection.
            CacheTransaction ended = new CacheTransaction(
                    new SourceAge.Unknown(Obstacle.ENDING_TRANSACTION), SUSPENDED.get(), Adapter::await);
            ended.end(false);
            return ended;
        }
        return join(SpringReason.UNKNOWN_TRANSACTION.asAge());
    }

    private static boolean hasPersistenceContext() {
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            for (Class<?> type = resource.getClass(); type != null; type = type.getSuperclass()) {
                if (type.getName().equals(PERSISTENCE_CONTEXT)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The age of the oldest data that a transaction can see which begins now. */
    private static SourceAge oldestSource() {
        boolean isWithinAnother = TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(resource ->
                        resource instanceof ResourceHolderSupport holder && holder.isSynchronizedWithTransaction());
        if (isWithinAnother) {
            return SpringReason.NESTED_TRANSACTION.asAge();
        }
        return hasPersistenceContext() ? SpringReason.ageOfRequest() : SourceAge.now();
    }

    private static CacheTransaction join(SourceAge age) {
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof Ending ending) {
                return ending.transaction;
            }
        }
        CacheTransaction transaction = new CacheTransaction(age, SUSPENDED.get(), Adapter::await);
        TransactionSynchronizationManager.registerSynchronization(new Ending(transaction));
        return transaction;
    }

    /** Lets the transaction managers report when their transactions begin. */
    public static void listenToManagers(BeanFactory beans) {
        for (TransactionManager manager : beans.getBeanProvider(TransactionManager.class)) {
            if (!(manager instanceof ReactiveTransactionManager)
                    && manager instanceof ConfigurableTransactionManager configurable) {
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
        private static final ThreadLocal<@Nullable SourceAge> AGE = new ThreadLocal<>();

        @Override
        public void beforeBegin(TransactionExecution execution) {
            AGE.set(oldestSource());
        }

        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            SourceAge age = AGE.get();
            AGE.remove();
            if (age != null
                    && failure == null
                    && execution.isNewTransaction()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                join(age);
            }
        }
    }

    /** Runs before the application's callbacks, which may announce the change to other processes. */
    private static final class Ending implements TransactionSynchronization {
        final CacheTransaction transaction;
        private @Nullable CacheTransaction suspendedBefore;
        private @Nullable RuntimeException unreported;

        private boolean commitsChanges;
        private List<Connection> connections = List.of();

        Ending(CacheTransaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            suspendedBefore = SUSPENDED.get();
            SUSPENDED.set(transaction);
        }

        @Override
        public void resume() {
            if (suspendedBefore == null) {
                SUSPENDED.remove();
            } else {
                SUSPENDED.set(suspendedBefore);
            }
        }

        @Override
        public void savepointRollback(Object savepoint) {
            transaction.dropLoads();
        }

        @Override
        public void beforeCommit(boolean isReadOnly) {
            commitsChanges = !isReadOnly;
            transaction.check();
            if (commitsChanges) {
                CacheCall.running().forEach(call -> Adapter.await(call.check()));
            }
        }

        /** Comes after all callbacks before the commit, and before Spring releases any connection. */
        @Override
        public void beforeCompletion() {
            transaction.beginCompletion();
            if (commitsChanges
                    && (transaction.hasEvictions() || !CacheCall.running().isEmpty())) {
                connections = BoundConnections.physical();
            }
            if (transaction.hasLoads() && BoundConnections.haveFailed()) {
                transaction.dropLoads();
            }
            // Only an exception from afterCommit reaches the caller. It skips all later callbacks, so the last one
            // throws it.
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
            // JPA reports a rollback after any failed commit, and JDBC an unknown outcome even after a violated
            // constraint.
            boolean isUnknown = commitsChanges
                    && status != STATUS_COMMITTED
                    && (connections.isEmpty()
                            ? status == STATUS_UNKNOWN
                            : connections.stream().anyMatch(BoundConnections::isLost));
            if ((status != STATUS_ROLLED_BACK || isUnknown) && commitsChanges) {
                CacheCall.running().forEach(CacheCall::committed);
            }
            if (isUnknown) {
                transaction.mayCommitLater();
                CacheCall.running().forEach(CacheCall::mayCommitLater);
            }
            transaction.end(false);
            if (unreported != null) {
                throw unreported;
            }
        }
    }
}
