package io.whatnot.hibernate.internal;

import java.util.List;
import java.util.Objects;
import org.hibernate.action.internal.DelayedPostInsertIdentifier;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate also offers collections that differ from the database: the part that a query has fetched, or one with elements that the
 * session has added. So this stores only unchanged ones that were loaded for their own sake.
 */
final class CachedCollection extends CachedRole implements CollectionDataAccess {
    /** The id may refer to entities of a session, so only {@link #stored} is kept. */
    private record Key(
            CollectionPersister persister,
            Object id,
            @Nullable String tenant) {
        Object stored() {
            return DefaultCacheKeysFactory.staticCreateCollectionKey(id, persister, persister.getFactory(), tenant);
        }
    }

    CachedCollection(DomainRegion region, DomainDataCachingConfig config) {
        super(region, config);
    }

    static void listenTo(EventListenerRegistry events) {
        EventListenerGroup<InitializeCollectionEventListener> loads =
                events.getEventListenerGroup(EventType.INIT_COLLECTION);
        loads.prependListener(
                event -> rolesInLoad(event).add(event.getCollection().getRole()));
        loads.appendListener(
                event -> rolesInLoad(event).remove(event.getCollection().getRole()));
    }

    private static List<String> rolesInLoad(InitializeCollectionEvent event) {
        return SessionContext.of(Objects.requireNonNull(WriteListener.sessionOf(event))).initializing;
    }

    @Override
    public Object generateCacheKey(
            Object id, CollectionPersister persister, SessionFactoryImplementor factory, @Nullable String tenant) {
        return new Key(persister, id, tenant);
    }

    @Override
    public Object getCacheKeyId(Object key) {
        return super.getCacheKeyId(((Key) key).stored());
    }

    /** Hibernate sees to that itself. */
    @Override
    boolean isFiltered(SharedSessionContractImplementor session) {
        return false;
    }

    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        return super.get(session, ((Key) key).stored());
    }

    @Override
    public boolean contains(Object key) {
        return super.contains(((Key) key).stored());
    }

    /** A subselect repeats the owners' query, and leaves the collection empty if that no longer finds its owner. */
    @Override
    public boolean putFromLoad(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        Key own = (Key) key;
        PersistentCollection<?> loaded =
                session.getPersistenceContextInternal().getCollection(new CollectionKey(own.persister, own.id));
        return SessionContext.of(session).initializing.contains(name)
                && loaded != null
                && !loaded.isDirty()
                && !(loaded.empty() && session.getLoadQueryInfluencers().effectiveSubselectFetchEnabled(own.persister))
                && super.putFromLoad(session, own.stored(), value, version);
    }

    /** An owner that still waits for its id has nothing in any cache. */
    @Override
    public void remove(SharedSessionContractImplementor session, Object key) {
        if (!(((Key) key).id instanceof DelayedPostInsertIdentifier)) {
            super.remove(session, key);
        }
    }
}
