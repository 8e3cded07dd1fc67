package io.whatnot.spring.leases;

import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/**
 * Reports each transaction to its {@link DatabaseTransaction}. The SDK alone sees only those in which a lease is taken or closed,
 * and none that begins under a lease. Needs spring-tx, which is optional.
 */
public final class TransactionWatch implements BeanPostProcessor, TransactionExecutionListener, PriorityOrdered {
    private final AtomicInteger managers = new AtomicInteger();

    /** For Spring. */
    public TransactionWatch() {}

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(this);
            managers.incrementAndGet();
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    /** With two managers, a transaction must know of those inside it, also before its own first lease. */
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null && transaction.isNewTransaction() && managers.get() > 1) {
            DatabaseTransaction.current();
        }
    }

    /** Comes after all callbacks of the application, which may be slow or take leases themselves. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction.isNewTransaction() && transaction instanceof TransactionStatus status) {
            DatabaseTransaction.flushAndCheck(status::flush);
        }
    }
}
