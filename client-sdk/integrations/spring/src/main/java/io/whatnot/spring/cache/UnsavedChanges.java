package io.whatnot.spring.cache;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Finds changes of entities that no commit will save, as in a web request with {@code open-in-view}. A loader would get these entities from
 * the session. Hibernate's own check would cascade, and call the application's listeners.
 */
final class UnsavedChanges {
    private static final boolean HAS_HIBERNATE = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "org.hibernate.Session")
            .allMatch(type -> ClassUtils.isPresent(type, UnsavedChanges.class.getClassLoader()));

    /** Each load looks at all of them, so a larger session counts as changed. */
    private static final int ENTITIES_MAX = 2_000;

    private UnsavedChanges() {}

    static boolean mayExist() {
        try {
            return HAS_HIBERNATE && Sessions.mayHaveAny();
        } catch (RuntimeException e) { // as for a reference to a new entity
            Adapter.LOG.debug("can't tell whether a session has changes, so its load is not stored", e);
            return true;
        }
    }

    /** A class of its own, because Hibernate may be absent. */
    private static final class Sessions {
        static boolean mayHaveAny() {
            boolean willSave = TransactionSynchronizationManager.isActualTransactionActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
            return !willSave
                    && TransactionSynchronizationManager.getResourceMap().values().stream()
                            .anyMatch(resource -> resource instanceof EntityManagerHolder holder
                                    && holder.getEntityManager().isOpen()
                                    && holder.getEntityManager().getDelegate()
                                            instanceof SharedSessionContractImplementor session
                                    && mayHaveAny(session));
        }

        private static boolean mayHaveAny(SharedSessionContractImplementor session) {
            PersistenceContext entities = session.getPersistenceContextInternal();
            if (entities.getNumberOfManagedEntities() > ENTITIES_MAX) {
                return true;
            }
            AtomicBoolean hasChangedCollection = new AtomicBoolean();
            entities.forEachCollectionEntry(
                    (collection, entry) -> hasChangedCollection.compareAndSet(false, collection.isDirty()), false);
            return hasChangedCollection.get()
                    || Stream.of(entities.reentrantSafeEntityEntries())
                            .anyMatch(entity -> isChanged(entity.getKey(), entity.getValue(), session));
        }

        /** Hibernate keeps no former state of an entity that it has loaded as read-only. */
        private static boolean isChanged(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
            EntityPersister persister = entry.getPersister();
            return entry.getLoadedState() != null
                    && persister.findDirty(persister.getValues(entity), entry.getLoadedState(), entity, session)
                            != null;
        }
    }
}
