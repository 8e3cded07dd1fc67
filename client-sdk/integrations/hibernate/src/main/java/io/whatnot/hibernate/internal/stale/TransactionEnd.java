package io.whatnot.hibernate.internal.stale;

import java.util.function.Consumer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.spi.TransactionCoordinator;
import org.hibernate.resource.transaction.spi.TransactionObserver;

/** Observes the end of a session's running transaction, and no later one. */
record TransactionEnd(TransactionCoordinator coordinator, Runnable before, Consumer<Boolean> after)
        implements TransactionObserver {
    /** Runs a task after the last flush of a commit. */
    static void before(SharedSessionContractImplementor session, Runnable task) {
        observe(session.getTransactionCoordinator(), task, _ -> {});
    }

    /** Tells a task whether the transaction has committed. */
    static void after(SharedSessionContractImplementor session, Consumer<Boolean> task) {
        observe(session.getTransactionCoordinator(), () -> {}, task);
    }

    private static void observe(TransactionCoordinator coordinator, Runnable before, Consumer<Boolean> after) {
        coordinator.addObserver(new TransactionEnd(coordinator, before, after));
    }

    @Override
    public void afterBegin() {}

    @Override
    public void beforeCompletion() {
        before.run();
    }

    @Override
    public void afterCompletion(boolean hasCommitted, boolean isDelayed) {
        coordinator.removeObserver(this);
        after.accept(hasCommitted);
    }
}
