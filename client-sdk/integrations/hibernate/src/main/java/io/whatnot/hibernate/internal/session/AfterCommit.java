package io.whatnot.hibernate.internal.session;

import java.util.List;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the steps after a commit, and reports their failure where nobody takes it for a rollback. */
final class AfterCommit {
    private static final boolean HAS_SPRING =
            AfterCommit.class.getResource("/org/springframework/transaction/support/TransactionSynchronization.class")
                    != null;

    private AfterCommit() {}

    static void run(List<Runnable> steps) {
        CacheException first = null;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (CacheException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null && !(HAS_SPRING && LastCallback.takes(first))) {
            throw first;
        }
    }

    /** Spring takes an exception from Hibernate's commit for a rollback. One from a callback reaches the caller too, but skips all later ones. */
    private static final class LastCallback implements TransactionSynchronization {
        private @Nullable CacheException failure;

        static boolean takes(CacheException failure) {
            if (!TransactionSynchronizationManager.isSynchronizationActive()
                    || !TransactionSynchronizationManager.isActualTransactionActive()) {
                return false;
            }
            LastCallback callback = new LastCallback();
            callback.failure = failure;
            TransactionSynchronizationManager.registerSynchronization(callback);
            return true;
        }

        @Override
        public void afterCommit() {
            CacheException unreported = failure;
            failure = null;
            if (unreported != null) {
                throw unreported;
            }
        }

        /** Spring logs the exceptions of this method. */
        @Override
        public void afterCompletion(int status) {
            afterCommit();
        }
    }
}
