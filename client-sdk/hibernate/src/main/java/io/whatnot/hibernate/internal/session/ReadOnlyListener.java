package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;

/** Hibernate 7.4 makes the collections of a read-only session read-only too, but only if it loads their owner from the database. */
public final class ReadOnlyListener implements PostLoadEventListener {
    private final Method setReadOnly;

    private ReadOnlyListener(Method setReadOnly) {
        this.setReadOnly = setReadOnly;
    }

    /** Does nothing with a version that has no such collections. */
    public static void addTo(EventListenerRegistry events) {
        Stream.of(CollectionEntry.class.getMethods())
                .filter(method -> method.getName().equals("setReadOnly"))
                .forEach(method -> events.getEventListenerGroup(EventType.POST_LOAD)
                        .prependListener(new ReadOnlyListener(method)));
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        EntityPersister owner = event.getPersister();
        if (owner.hasCollections()
                && owner.canReadFromCache()
                && Getters.ifPresent(event, "getSession") instanceof SharedSessionContractImplementor session
                && session.isDefaultReadOnly()) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
            if (entry != null && entry.getStatus() == Status.READ_ONLY) {
                freeze(owner.getPropertyTypes(), event.getId(), session);
            }
        }
    }

    private void freeze(Type[] properties, Object id, SharedSessionContractImplementor session) {
        for (Type property : properties) {
            if (property instanceof CompositeType embedded) {
                freeze(embedded.getSubtypes(), id, session);
            } else if (property instanceof CollectionType plural && plural.useLHSPrimaryKey()) {
                freeze(
                        new CollectionKey(
                                session.getFactory().getMappingMetamodel().getCollectionDescriptor(plural.getRole()),
                                id),
                        session.getPersistenceContextInternal());
            }
        }
    }

    private void freeze(CollectionKey key, PersistenceContext entities) {
        PersistentCollection<?> collection = entities.getCollection(key);
        try {
            if (collection != null) {
                setReadOnly.invoke(entities.getCollectionEntry(collection), true, collection);
            }
        } catch (ReflectiveOperationException e) {
            throw Getters.unsupported(e);
        }
    }
}
