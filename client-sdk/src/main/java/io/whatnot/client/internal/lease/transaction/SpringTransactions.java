package io.whatnot.client.internal.lease.transaction;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives each of Spring's transactions a {@link DatabaseTransaction}. It needs spring-tx, which is optional. It is here and not in the
 * starter, so that no application has to set it up.
 */
final class SpringTransactions {
    /** The innermost suspended transaction of the thread, among those that have a {@link DatabaseTransaction}. */
    private static final ThreadLocal<@Nullable Ending> SUSPENDED = new ThreadLocal<>();

    private SpringTransactions() {}

    /** @param creates whether a transaction that has none yet gets one */
    static @Nullable DatabaseTransaction current(boolean creates) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof Ending ending) {
                return ending.transaction;
            }
        }
        if (!creates) {
            return null;
        }
        Ending outer = SUSPENDED.get();
        DatabaseTransaction transaction = new DatabaseTransaction(suspended(), enclosing(outer));
        TransactionSynchronizationManager.registerSynchronization(new Ending(transaction, outer));
        TransactionSynchronizationManager.registerSynchronization(new Check(transaction));
        return transaction;
    }

    static @Nullable DatabaseTransaction suspended() {
        Ending innermost = SUSPENDED.get();
        return innermost == null ? null : innermost.transaction;
    }

    /** A transaction of a second manager suspends only the callbacks of the first, whose connection stays in use. */
    private static @Nullable DatabaseTransaction enclosing(@Nullable Ending innermost) {
        for (Ending each = innermost; each != null; each = each.outer) {
            if (!Collections.disjoint(each.resources, resources())) {
                return each.transaction;
            }
        }
        return null;
    }

    private static List<Object> resources() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(resource ->
                        resource instanceof ResourceHolderSupport holder && holder.isSynchronizedWithTransaction())
                .toList();
    }

    static boolean isReadOnly() {
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /**
     * The rest of the transaction's timeout, which Spring notes in its resources.
     *
     * @throws TransactionTimedOutException if that time is over
     */
    static OptionalLong millisLeft() {
        OptionalLong noted = TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(resource -> resource instanceof ResourceHolderSupport holder && holder.hasTimeout())
                .mapToLong(holder -> ((ResourceHolderSupport) holder).getTimeToLiveInMillis())
                .min();
        return noted.isPresent() ? noted : Annotation.timeoutMillis();
    }

    /** JTA has no resource with the timeout, and no getter for it. Only a subclass may read the running annotation. */
    private abstract static class Annotation extends TransactionAspectSupport {
        static OptionalLong timeoutMillis() {
            TransactionInfo running = currentTransactionInfo();
            TransactionStatus status = running == null ? null : running.getTransactionStatus();
            if (running == null || status == null || !status.isNewTransaction()) {
                return OptionalLong.empty();
            }
            int seconds =
                    Objects.requireNonNull(running.getTransactionAttribute()).getTimeout();
            if (seconds < 0 && running.getTransactionManager() instanceof AbstractPlatformTransactionManager manager) {
                seconds = manager.getDefaultTimeout();
            }
            return seconds <= 0 ? OptionalLong.empty() : OptionalLong.of(TimeUnit.SECONDS.toMillis(seconds));
        }
    }

    /** Has the last place among the callbacks, so that little time is left until the commit. */
    private record Check(DatabaseTransaction transaction) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean isReadOnly) {
            transaction.beforeCommit();
        }
    }

    /** Comes after the evictions of caches, which the next holder needs, and before the listeners, which may wait for that holder. */
    private static final class Ending implements TransactionSynchronization {
        final DatabaseTransaction transaction;
        /** The number of tasks that the transaction had at each savepoint. Those from before its first lease are missing. */
        private final IdentityHashMap<Object, Integer> tasksAt = new IdentityHashMap<>(0);

        final @Nullable Ending outer;
        /** What the thread had bound when this transaction was last suspended. */
        List<Object> resources = List.of();

        Ending(DatabaseTransaction transaction, @Nullable Ending outer) {
            this.transaction = transaction;
            this.outer = outer;
        }

        @Override
        public void suspend() {
            resources = resources();
            SUSPENDED.set(this);
        }

        @Override
        public void resume() {
            if (outer == null) {
                SUSPENDED.remove();
            } else {
                SUSPENDED.set(outer);
            }
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE + 1;
        }

        @Override
        public void savepoint(Object savepoint) {
            tasksAt.put(savepoint, transaction.afterCommit().size());
        }

        @Override
        public void savepointRollback(Object savepoint) {
            List<Runnable> tasks = transaction.afterCommit();
            tasks.subList(Math.min(tasksAt.getOrDefault(savepoint, 0), tasks.size()), tasks.size())
                    .clear();
        }

        @Override
        public void afterCompletion(int status) {
            transaction.ended(status == STATUS_COMMITTED, !isReadOnly());
        }
    }
}
