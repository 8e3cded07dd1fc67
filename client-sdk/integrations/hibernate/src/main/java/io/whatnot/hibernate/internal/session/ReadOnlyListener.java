package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters;
import io.whatnot.hibernate.internal.admission.Getters.Getter;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Makes read-only after a hit what Hibernate makes so only after a load: an immutable entity, and in version 7.4 the collections of a
 * read-only session.
 */
public final class ReadOnlyListener implements PostLoadEventListener {
    private static final Getter SESSION = Getter.of(PostLoadEvent.class, "getSession");

    /** Null in a version without read-only collections. */
    private static final @Nullable Method SET_READ_ONLY = Stream.of(CollectionEntry.class.getMethods())
            .filter(method -> method.getName().equals("setReadOnly"))
            .findAny()
            .orElse(null);

    @Override
    public void onPostLoad(PostLoadEvent event) {
        EntityPersister owner = event.getPersister();
        if (!owner.canReadFromCache()
                || (owner.isMutable() && (SET_READ_ONLY == null || !owner.hasCollections()))
                || !(SESSION.get(event) instanceof SharedSessionContractImplementor session)
                || (owner.isMutable() && !session.isDefaultReadOnly())) {
            return;
        }
        PersistenceContext entities = session.getPersistenceContextInternal();
        EntityEntry entry = entities.getEntry(event.getEntity());
        if (entry != null && !owner.isMutable() && entry.getStatus() == Status.MANAGED) {
            entities.setEntryStatus(entry, Status.READ_ONLY);
        } else if (entry != null && entry.getStatus() == Status.READ_ONLY && session.isDefaultReadOnly()) {
            freeze(owner.getPropertyTypes(), event.getId(), session);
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
            if (collection != null && SET_READ_ONLY != null) {
                SET_READ_ONLY.invoke(entities.getCollectionEntry(collection), true, collection);
            }
        } catch (ReflectiveOperationException e) {
            throw Getters.unsupported(e);
        }
    }
}
