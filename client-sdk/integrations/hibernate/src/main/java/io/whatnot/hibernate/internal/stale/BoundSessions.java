package io.whatnot.hibernate.internal.stale;

import io.whatnot.client.internal.lease.transaction.OrmSessions;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.FlushMode;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The sessions that Spring has bound to this thread, for the SDK's leases. Needs spring-orm, which is optional. */
public final class BoundSessions implements OrmSessions {
    /** Implemented by the service of a session factory that can verify entities. */
    public interface Verifying {
        /** From now on, its sessions may have old entities. */
        void expectOldEntities();
    }

    static List<SessionImplementor> all() {
        List<SessionImplementor> sessions = new ArrayList<>(0);
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            try {
                EntityManager entities =
                        resource instanceof EntityManagerHolder holder ? holder.getEntityManager() : null;
                if (entities != null
                        && entities.isOpen()
                        && entities.getDelegate() instanceof SessionImplementor session) {
                    sessions.add(session);
                }
            } catch (IllegalStateException onlyStateless) {
                // Spring 7.1 has no public way to ask a holder first.
            }
        }
        return sessions;
    }

    @Override
    public boolean exist() {
        return !all().isEmpty();
    }

    @Override
    public void releaseIdleConnections() {
        for (SessionImplementor session : all()) {
            LogicalConnectionImplementor connection =
                    session.getJdbcCoordinator().getLogicalConnection();
            if (connection.isPhysicallyConnected()
                    && !session.isTransactionInProgress()
                    && !connection.getResourceRegistry().hasRegisteredResources()) {
                connection.manualDisconnect();
            }
        }
    }

    @Override
    public void markAsOld() {
        for (SessionImplementor session : all()) {
            if (session.getStatistics().getEntityCount() > 0
                    && session.getJdbcServices() instanceof Verifying service) {
                service.expectOldEntities();
                OldState.markAll(session.getPersistenceContextInternal(), OldState.Cause.LEASE);
            }
        }
    }

    @Override
    public boolean flushManually() {
        return all().stream().anyMatch(session -> session.getHibernateFlushMode() == FlushMode.MANUAL);
    }

    @Override
    public void afterLastFlush(Runnable check) {
        all().stream()
                .filter(SessionImplementor::isTransactionInProgress)
                .forEach(session -> TransactionEnd.before(session, check));
    }
}
