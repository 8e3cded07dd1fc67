package io.whatnot.spring.leases;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
 * Sees each transaction begin. One that begins inside an annotated method must not commit after the loss of the lease; an interrupt
 * would not stop it. And one that inherits {@link OldEntities} gets a mark. Needs spring-tx, which is optional.
 */
public final class TransactionWatch implements BeanPostProcessor, TransactionExecutionListener, PriorityOrdered {
    private static final TransactionSynchronization INHERITS_ENTITIES = new TransactionSynchronization() {};

    private final AnnotatedBeans annotated;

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
        LeasedCall call = LeasedCall.innermost();
        if (call != null) {
            TransactionSynchronizationManager.registerSynchronization(new Check(call));
        }
    }

    /** Whether the thread's entities may be older than its transaction, or it has no transaction. */
    static boolean entitiesAreFromOutside() {
        return !TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.getSynchronizations().contains(INHERITS_ENTITIES);
    }

    private record Check(LeasedCall innermost) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean isReadOnly) {
            for (LeasedCall call = innermost; call != null; call = call.outer()) {
                call.lease().ensureHeld(Duration.ZERO);
            }
        }
    }
}
