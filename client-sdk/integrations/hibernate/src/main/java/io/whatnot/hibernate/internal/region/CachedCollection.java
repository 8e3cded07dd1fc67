package io.whatnot.hibernate.internal.region;

import io.whatnot.hibernate.internal.admission.Refusal;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.invalidation.Dependents;
import io.whatnot.hibernate.internal.session.SessionContext;
import io.whatnot.hibernate.internal.stale.OldState;
import java.util.stream.LongStream;
import org.hibernate.action.internal.DelayedPostInsertIdentifier;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/** The collections of one role. Each lasts until it gains an element, or one of its elements may have left or moved. */
final class CachedCollection extends CachedRole implements CollectionDataAccess {
    CachedCollection(DomainRegion region, DomainDataCachingConfig config, SessionFactoryImplementor factory) {
        super(region, config, factory);
    }

    private CollectionPersister persister() {
        return factory.getMappingMetamodel().getCollectionDescriptor(name);
    }

    @Override
    public Object generateCacheKey(
            Object id, CollectionPersister persister, SessionFactoryImplementor same, @Nullable String tenant) {
        return new Key(
                id,
                persister.getOwnerEntityPersister(),
                id == null || id instanceof DelayedPostInsertIdentifier
                        ? id
                        : DefaultCacheKeysFactory.staticCreateCollectionKey(id, persister, factory, tenant));
    }

    @Override
    @Nullable
    Refusal refusal(SharedSessionContractImplementor session, Key key) {
        return admission.ofCollection(session, persister());
    }

    @Override
    boolean admits(SharedSessionContractImplementor session, Key key, Object value) {
        CollectionKey own = new CollectionKey(persister(), key.id());
        PersistentCollection<?> loaded = session.getPersistenceContextInternal().getCollection(own);
        return loaded != null
                && admission.admits(
                        name,
                        admission.ofCollectionFrom(
                                SessionContext.of(session).origin(), session, persister(), own, loaded),
                        region.counts());
    }

    @Override
    void markAsOld(SharedSessionContractImplementor session, Key key) {
        CollectionPersister persister = persister();
        PersistenceContext entities = session.getPersistenceContextInternal();
        PersistentCollection<?> served =
                persister.isInverse() ? null : entities.getCollection(new CollectionKey(persister, key.id()));
        if (served != null) {
            OldState.mark(served, entities, OldState.Cause.CACHE);
        }
    }

    @Override
    LongStream itemsOf(SharedSessionContractImplementor session, Key key, Object value) {
        CollectionPersister persister = persister();
        PersistentCollection<?> loaded =
                session.getPersistenceContextInternal().getCollection(new CollectionKey(persister, key.id()));
        return LongStream.concat(
                itemsOfRow(session, persister.getOwnerEntityPersister(), key.id(), getCacheKeyId(key)),
                Dependents.elementsOf(persister, loaded, session));
    }

    @Override
    void addDependents(Changes changes) {
        region.services().dependents().addQueriesOn(persister(), changes);
    }
}
