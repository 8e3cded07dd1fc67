package io.whatnot.hibernate.internal.region;

import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.admission.Refusal;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.Hashes;
import io.whatnot.hibernate.internal.invalidation.KeyColumns;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.stream.LongStream;
import org.hibernate.action.internal.DelayedPostInsertIdentifier;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate's access to the cached instances of one root entity, collection or natural id. All its strategies get the same behaviour.
 * Only loads store values, because nothing proves that a written one is still the latest.
 */
abstract class CachedRole implements CachedDomainDataAccess {
    /**
     * @param id it may refer to entities of a session, so the region keeps only {@code stored}
     * @param entity the class that Hibernate has named; for a collection, its owner's
     */
    record Key(Object id, EntityPersister entity, Object stored) {}

    final DomainRegion region;
    final SessionFactoryImplementor factory;
    final Admission admission;
    final String name;
    final long role;

    private final AccessType type;

    CachedRole(DomainRegion region, DomainDataCachingConfig config, SessionFactoryImplementor factory) {
        this.region = region;
        this.factory = factory;
        this.admission = region.services().admission();
        this.name = config.getNavigableRole().getFullPath();
        this.role = Hashes.role(name);
        this.type = config.getAccessType();
    }

    /** Why the session gets no hit and stores no load. */
    abstract @Nullable Refusal refusal(SharedSessionContractImplementor session, Key key);

    /** Whether this load may be stored. */
    abstract boolean admits(SharedSessionContractImplementor session, Key key, Object value);

    /** Whether Hibernate can use this stored value. */
    boolean fits(SharedSessionContractImplementor session, Key key, Object value) {
        return true;
    }

    /** The hashes of all that a value depends on, apart from the role. */
    abstract LongStream itemsOf(SharedSessionContractImplementor session, Key key, Object value);

    /** Lets a write verify what a hit has served. */
    void markAsOld(SharedSessionContractImplementor session, Key key) {}

    /** Adds what else is outdated if the application evicts rows, which it has changed in some way. */
    abstract void addDependents(Changes changes);

    /** Statements name a row by its columns, and Hibernate's calls by the disassembled id. Both mostly give the same hash. */
    final LongStream itemsOfRow(
            SharedSessionContractImplementor session, EntityPersister entity, Object id, Object disassembled) {
        return LongStream.of(Hashes.ofRow(role, disassembled), Hashes.ofRow(role, KeyColumns.idOf(entity, id, session)))
                .distinct();
    }

    @Override
    public DomainDataRegion getRegion() {
        return region;
    }

    @Override
    public AccessType getAccessType() {
        return type;
    }

    /** It is disassembled. */
    public Object getCacheKeyId(Object key) {
        return DefaultCacheKeysFactory.staticGetEntityId(((Key) key).stored);
    }

    // ---- reading

    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        Key own = (Key) key;
        Object value = admission.admits(name, refusal(session, own)) && !admission.isRemoving(session)
                ? region.get(SessionContext.of(session), own.stored)
                : null;
        if (value == null || !fits(session, own, value)) {
            return null;
        }
        if (!session.isDefaultReadOnly()) {
            markAsOld(session, own);
        }
        return value;
    }

    @Override
    public boolean contains(Object key) {
        return region.contains(((Key) key).stored);
    }

    @Override
    public boolean putFromLoad(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        Key own = (Key) key;
        return (!session.getCacheMode().isGetEnabled() || !region.contains(own.stored))
                && admission.admits(name, refusal(session, own), region.counts())
                && admits(session, own, value)
                && SessionContext.of(session)
                        .offer(
                                region,
                                name,
                                own.stored,
                                value,
                                () -> LongStream.concat(itemsOf(session, own, value), LongStream.of(role))
                                        .toArray());
    }

    @Override
    public boolean putFromLoad(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            @Nullable Object version,
            boolean isMinimal) {
        return putFromLoad(session, key, value, version);
    }

    // ---- dropping. Writes are seen by their statements, so these calls matter only for locks, refreshes and the
    // application

    @Override
    public @Nullable SoftLock lockItem(SharedSessionContractImplementor session, Object key, @Nullable Object version) {
        remove(session, key);
        return null;
    }

    @Override
    public void unlockItem(SharedSessionContractImplementor session, Object key, @Nullable SoftLock lock) {}

    /** An entity that still waits for its id has nothing in any cache. In a deserialized session, that id is null. */
    @Override
    public void remove(SharedSessionContractImplementor session, Object key) {
        Object id = ((Key) key).id;
        if (id != null && !(id instanceof DelayedPostInsertIdentifier)) {
            SessionContext.of(session).touches(role, getCacheKeyId(key));
        }
    }

    /** Hibernate calls it for all roles before a native statement, whatever that writes. */
    @Override
    public void removeAll(SharedSessionContractImplementor session) {}

    @Override
    public @Nullable SoftLock lockRegion() {
        return null;
    }

    @Override
    public void unlockRegion(@Nullable SoftLock lock) {}

    @Override
    public void evict(Object key) {
        if (((Key) key).id == null) {
            return;
        }
        region.invalidate(changes -> {
            changes.add(role, getCacheKeyId(key));
            addDependents(changes);
        });
    }

    @Override
    public void evictAll() {
        region.invalidate(this::addAll);
    }

    final void addAll(Changes changes) {
        changes.addGroup(role);
        addDependents(changes);
    }
}
