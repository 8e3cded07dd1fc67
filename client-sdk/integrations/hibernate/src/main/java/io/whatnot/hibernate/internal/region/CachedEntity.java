package io.whatnot.hibernate.internal.region;

import io.whatnot.hibernate.internal.admission.Refusal;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.stream.LongStream;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The entities with one root. Each lasts until its row is written. */
final class CachedEntity extends CachedRole implements EntityDataAccess {
    /** Nothing is stored under it. */
    private static final Object NO_ID = new Object();

    CachedEntity(DomainRegion region, DomainDataCachingConfig config, SessionFactoryImplementor factory) {
        super(region, config, factory);
    }

    @Override
    public Object generateCacheKey(
            Object id, EntityPersister persister, SessionFactoryImplementor same, @Nullable String tenant) {
        return new Key(
                id,
                persister,
                id == null ? NO_ID : DefaultCacheKeysFactory.staticCreateEntityKey(id, persister, factory, tenant));
    }

    @Override
    @Nullable
    Refusal refusal(SharedSessionContractImplementor session, Key key) {
        return admission.ofEntity(session, key.entity());
    }

    @Override
    boolean admits(SharedSessionContractImplementor session, Key key, Object value) {
        return admission.admits(
                name,
                admission.ofEntityFrom(SessionContext.of(session).origin(), session, key.entity(), key.id()),
                region.counts());
    }

    @Override
    boolean fits(SharedSessionContractImplementor session, Key key, Object value) {
        SessionContext context = SessionContext.of(session);
        return (context.isLoading(key.id()) || admission.callerCanUseHits())
                && admission.fits(
                        context.mayBeReadingNativeRows(), session, key.entity(), key.id(), (CacheEntry) value);
    }

    @Override
    void markAsOld(SharedSessionContractImplementor session, Key key) {
        if (key.entity().isMutable()) {
            SessionContext.of(session).served(session.generateEntityKey(key.id(), key.entity()));
        }
    }

    @Override
    LongStream itemsOf(SharedSessionContractImplementor session, Key key, Object value) {
        return itemsOfRow(session, key.entity(), key.id(), getCacheKeyId(key));
    }

    @Override
    void addDependents(Changes changes) {
        region.services()
                .dependents()
                .addOtherReaders(factory.getMappingMetamodel().getEntityDescriptor(name), changes);
    }

    @Override
    public boolean insert(SharedSessionContractImplementor session, Object key, Object value, Object version) {
        return false;
    }

    @Override
    public boolean afterInsert(SharedSessionContractImplementor session, Object key, Object value, Object version) {
        return false;
    }

    @Override
    public boolean update(
            SharedSessionContractImplementor session, Object key, Object value, Object version, Object previous) {
        return false;
    }

    @Override
    public boolean afterUpdate(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            Object version,
            Object previous,
            SoftLock lock) {
        return false;
    }
}
