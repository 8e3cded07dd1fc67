package io.whatnot.hibernate.internal.region;

import io.whatnot.hibernate.internal.admission.Refusal;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** A value is the id of an entity, and lasts until that entity is written. So no writer needs to know the old natural id. */
final class CachedNaturalId extends CachedRole implements NaturalIdDataAccess {
    CachedNaturalId(DomainRegion region, DomainDataCachingConfig config, SessionFactoryImplementor factory) {
        super(region, config, factory);
    }

    @Override
    public Object generateCacheKey(Object values, EntityPersister persister, SharedSessionContractImplementor session) {
        return new Key(values, persister, DefaultCacheKeysFactory.staticCreateNaturalIdKey(values, persister, session));
    }

    @Override
    public Object getNaturalIdValues(Object key) {
        return DefaultCacheKeysFactory.staticGetNaturalIdValues(((Key) key).stored());
    }

    @Override
    @Nullable
    Refusal refusal(SharedSessionContractImplementor session, Key key) {
        return admission.ofEntity(session, key.entity());
    }

    /** Several rows can have one with a null. Hibernate also offers it after a hit of the entity, which is no reason for the log. */
    @Override
    boolean admits(SharedSessionContractImplementor session, Key key, Object id) {
        boolean hasNull =
                key.id() instanceof Object[] parts ? Arrays.asList(parts).contains(null) : key.id() == null;
        // A stateless session passes the id as the application gave it, such as an Integer for a Long.
        return !hasNull
                && key.entity().getIdentifierType().getReturnedClass().isInstance(id)
                && admission.ofEntityFrom(SessionContext.of(session).origin(), session, key.entity(), id) == null;
    }

    @Override
    LongStream itemsOf(SharedSessionContractImplementor session, Key key, Object id) {
        return itemsOfRow(
                session, key.entity(), id, key.entity().getIdentifierType().disassemble(id, factory));
    }

    @Override
    void addDependents(Changes changes) {}

    @Override
    public void remove(SharedSessionContractImplementor session, Object key) {}

    @Override
    public void evict(Object key) {}

    @Override
    public boolean insert(SharedSessionContractImplementor session, Object key, Object value) {
        return false;
    }

    @Override
    public boolean afterInsert(SharedSessionContractImplementor session, Object key, Object value) {
        return false;
    }

    @Override
    public boolean update(SharedSessionContractImplementor session, Object key, Object value) {
        return false;
    }

    @Override
    public boolean afterUpdate(SharedSessionContractImplementor session, Object key, Object value, SoftLock lock) {
        return false;
    }
}
