package io.whatnot.hibernate.internal;

import java.lang.reflect.Method;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.StatelessSession;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AbstractCollectionEvent;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.event.spi.PostUpsertEvent;
import org.hibernate.event.spi.PostUpsertEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.jspecify.annotations.Nullable;

/** Turns the rows that Hibernate writes into {@link Changes}, with their {@link Dependents}. */
final class WriteListener
        implements PostInsertEventListener, PostUpdateEventListener, PostUpsertEventListener, PostDeleteEventListener {
    /** Its type differs between Hibernate 6 and 7. */
    private static final ClassValue<Method> GET_SESSION = new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> event) {
            return Stream.of(event.getMethods())
                    .filter(method -> method.getName().equals("getSession"))
                    .findAny()
                    .orElseThrow();
        }
    };

    private final CoherentRegionFactory factory;

    WriteListener(CoherentRegionFactory factory) {
        this.factory = factory;
    }

    void appendTo(EventListenerRegistry events) {
        events.getEventListenerGroup(EventType.POST_INSERT).appendListener(this);
        events.getEventListenerGroup(EventType.POST_UPDATE).appendListener(this);
        events.getEventListenerGroup(EventType.POST_UPSERT).appendListener(this);
        events.getEventListenerGroup(EventType.POST_DELETE).appendListener(this);
        events.getEventListenerGroup(EventType.PRE_COLLECTION_RECREATE)
                .appendListener(event -> collectionWritten(event, true));
        events.getEventListenerGroup(EventType.PRE_COLLECTION_UPDATE)
                .appendListener(event -> collectionWritten(event, false));
        events.getEventListenerGroup(EventType.PRE_COLLECTION_REMOVE)
                .appendListener(event -> collectionWritten(event, false));
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister entity) {
        return false;
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        Dependents.OfEntity entity = factory.dependents().of(event.getPersister());
        SharedSessionContractImplementor session = sessionOf(event);
        if (session != null) {
            SessionContext.of(session).inserts(entity.role());
        }
        note(session, entity, changes -> addOwners(changes, entity, event.getState(), session));
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        replaced(sessionOf(event), event.getPersister(), event.getId(), false);
    }

    @Override
    public void onPostUpsert(PostUpsertEvent event) {
        replaced(sessionOf(event), event.getPersister(), event.getId(), false);
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        replaced(sessionOf(event), event.getPersister(), event.getId(), true);
    }

    private void replaced(
            @Nullable SharedSessionContractImplementor session,
            EntityPersister persister,
            Object id,
            boolean isDeleted) {
        Dependents.OfEntity entity = factory.dependents().of(persister);
        note(session, entity, changes -> {
            entity.addRow(changes, id);
            (isDeleted ? entity.ofDeletion() : entity.ofUpdate()).forEach(changes::addGroup);
        });
    }

    private static void addOwners(
            Changes changes,
            Dependents.OfEntity entity,
            @Nullable Object[] state,
            @Nullable SharedSessionContractImplementor session) {
        for (Dependents.Inverse inverse : entity.inverses()) {
            Object owner = state[inverse.property()];
            Object id = owner == null || session == null ? null : idOf(owner, inverse.owner(), session);
            if (id != null) {
                changes.add(
                        inverse.role(),
                        inverse.owner()
                                .getIdentifierType()
                                .disassemble(id, inverse.owner().getFactory()));
            } else if (owner != null) {
                changes.addGroup(inverse.role());
            }
        }
    }

    /** Null for an attribute that was not fetched. */
    private static @Nullable Object idOf(
            Object owner, EntityPersister persister, SharedSessionContractImplementor session) {
        LazyInitializer proxy = HibernateProxy.extractLazyInitializer(owner);
        if (proxy != null) {
            return proxy.getInternalIdentifier();
        }
        return persister.isInstance(owner) ? persister.getIdentifier(owner, session) : null;
    }

    /** A stateless session rewrites an entity's collections without a usable event, and in Hibernate 6 it does not name itself. */
    private void note(
            @Nullable SharedSessionContractImplementor session, Dependents.OfEntity entity, Consumer<Changes> own) {
        Consumer<Changes> write = own.andThen(changes -> {
            entity.always().forEach(changes::addGroup);
            if (session == null || session instanceof StatelessSession) {
                entity.owned().forEach(changes::addGroup);
            }
        });
        if (session == null) {
            factory.anonymousWrite(write);
        } else {
            SessionContext.of(session).writes(write);
        }
    }

    private void collectionWritten(AbstractCollectionEvent event, boolean isNew) {
        SharedSessionContractImplementor session = sessionOf(event);
        if (session == null || session instanceof StatelessSession) {
            return;
        }
        PersistentCollection<?> collection = event.getCollection();
        CollectionEntry entry = collection == null
                ? null
                : session.getPersistenceContextInternal().getCollectionEntry(collection);
        CollectionPersister persister =
                entry == null ? null : isNew ? entry.getCurrentPersister() : entry.getLoadedPersister();
        SessionContext.of(session).writes(changes -> {
            if (entry == null || persister == null) {
                EntityPersister owner = session.getFactory()
                        .getMappingMetamodel()
                        .getEntityDescriptor(event.getAffectedOwnerEntityName());
                factory.dependents().of(owner).owned().forEach(changes::addGroup);
            } else if ((!persister.isInverse() || persister.hasIndex()) && !(isNew && collection.empty())) {
                Dependents.OfCollection dependents = factory.dependents().of(persister);
                dependents.others().forEach(changes::addGroup);
                if (persister.hasCache() && !session.isTransactionInProgress()) {
                    changes.addGroup(dependents.role());
                }
            }
        });
    }

    static @Nullable SharedSessionContractImplementor sessionOf(Object event) {
        try {
            return (SharedSessionContractImplementor)
                    GET_SESSION.get(event.getClass()).invoke(event);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof NullPointerException) {
                return null; // so Hibernate 7.4 answers for a collection of a stateless session
            }
            throw new LinkageError("this version of Hibernate is not supported; use 6.6 or 7", e);
        }
    }
}
