package io.whatnot.spring.leases;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The sessions of Hibernate that Spring has bound to this thread. Needs Hibernate and spring-orm, which are optional. */
final class HibernateSessions {
    private HibernateSessions() {}

    private static List<SessionImplementor> ofThread() {
        List<SessionImplementor> sessions = new ArrayList<>();
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
                sessions.add(session);
            }
        }
        return sessions;
    }

    static boolean haveEntities() {
        for (SessionImplementor session : ofThread()) {
            if (session.getStatistics().getEntityCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /** A request's session keeps its connection between transactions, so waiters could take the pool from the holder. */
    static void releaseIdleConnections() {
        for (SessionImplementor session : ofThread()) {
            LogicalConnectionImplementor connection =
                    session.getJdbcCoordinator().getLogicalConnection();
            if (connection.isPhysicallyConnected()
                    && !session.isTransactionInProgress()
                    && !connection.getResourceRegistry().hasRegisteredResources()) {
                connection.manualDisconnect();
            }
        }
    }

    /**
     * Notes the entities that another transaction may change unnoticed: they have no version, and this one has neither written nor
     * locked their rows. The result finds the name of one that has got other values since, without being loaded again.
     */
    static Supplier<Optional<String>> watchUnprotectedEntities() {
        List<Noted> noted = new ArrayList<>();
        for (SessionImplementor session : ofThread()) {
            PersistenceContext context = session.getPersistenceContextInternal();
            for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
                EntityEntry entry = each.getValue();
                if (!entry.getPersister().isVersioned() && !entry.getLockMode().greaterThan(LockMode.READ)) {
                    noted.add(new Noted(context, each.getKey(), entry));
                }
            }
        }
        return () -> noted.stream()
                .filter(Noted::hasChanged)
                .map(changed -> changed.entry.getPersister().getEntityName())
                .findFirst();
    }

    private static final class Noted {
        final PersistenceContext context;
        final Object entity;
        final EntityEntry entry;
        final Object[] values;

        Noted(PersistenceContext context, Object entity, EntityEntry entry) {
            this.context = context;
            this.entity = entity;
            this.entry = entry;
            this.values = entry.getPersister().getValues(entity);
        }

        @SuppressWarnings("ReferenceEquality") // a refresh makes a new entry
        boolean hasChanged() {
            return context.getEntry(entity) == entry
                    && !Arrays.equals(values, entry.getPersister().getValues(entity));
        }
    }
}
