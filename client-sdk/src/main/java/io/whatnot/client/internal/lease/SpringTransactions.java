package io.whatnot.client.internal.lease;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives each of Spring's transactions a {@link DatabaseTransaction}. It needs spring-tx, which is optional. It is here and not in the
 * starter, so that no application has to set it up.
 */
final class SpringTransactions {
    private SpringTransactions() {}

    static @Nullable DatabaseTransaction current() {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof Ending ending) {
                return ending.transaction;
            }
        }
        DatabaseTransaction transaction = new DatabaseTransaction();
        TransactionSynchronizationManager.registerSynchronization(new Ending(transaction));
        TransactionSynchronizationManager.registerSynchronization(new Check(transaction));
        return transaction;
    }

    /**
     * The rest of the transaction's time-out, which Spring notes only in its resources.
     *
     * @throws TransactionTimedOutException if that time is over
     */
    static OptionalLong millisLeft() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(resource -> resource instanceof ResourceHolderSupport holder && holder.hasTimeout())
                .mapToLong(holder -> ((ResourceHolderSupport) holder).getTimeToLiveInMillis())
                .min();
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

        Ending(DatabaseTransaction transaction) {
            this.transaction = transaction;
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
            transaction.ended(status == STATUS_COMMITTED);
        }
    }
}
