package io.whatnot.spring.leases;

import io.whatnot.client.internal.lease.DatabaseTransaction;
import java.time.Duration;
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
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Sees each transaction begin and commit. One inside an annotated method must not commit after the loss of the lease; an interrupt
 * would not stop it. And one that inherits {@link OldEntities} gets a mark. Needs spring-tx, which is optional.
 */
public final class TransactionWatch implements BeanPostProcessor, TransactionExecutionListener, PriorityOrdered {
    private static final TransactionSynchronization INHERITS_ENTITIES = new TransactionSynchronization() {};

    private final AnnotatedBeans annotated;
    private final AtomicInteger managers = new AtomicInteger();

    /** For Spring. */
    public TransactionWatch(AnnotatedBeans annotated) {
        this.annotated = annotated;
    }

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

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure != null
                || !transaction.isNewTransaction()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        if (annotated.hasLeasedMethods() && OldEntities.hasEntities()) {
            TransactionSynchronizationManager.registerSynchronization(INHERITS_ENTITIES);
        }
        if (managers.get() > 1) { // it must know of the transactions inside it, also before its own first lease
            DatabaseTransaction.current();
        }
    }

    /** Comes after all callbacks of the application, which may be slow or take leases themselves. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction.isNewTransaction()) {
            DatabaseTransaction.checkCurrent();
            for (LeasedCall call = LeasedCall.innermost(); call != null; call = call.outer()) {
                call.lease().ensureHeld(Duration.ZERO);
            }
        }
    }

    /** Whether the thread's entities may be older than its transaction, or it has no transaction. */
    static boolean entitiesAreFromOutside() {
        return !TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.getSynchronizations().contains(INHERITS_ENTITIES);
    }
}
