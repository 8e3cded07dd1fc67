package io.whatnot.hibernate.internal;

import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.internal.DefaultCacheKeysFactory;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate's access to the cached instances of one root entity, collection or natural id. All its strategies get the same behaviour.
 * Only loads store values, because nothing proves that a written one is still the latest.
 */
abstract class CachedRole implements CachedDomainDataAccess {
    final DomainRegion region;
    final String name;
    final long role;

    private final AccessType type;

    CachedRole(DomainRegion region, DomainDataCachingConfig config) {
        this.region = region;
        this.name = config.getNavigableRole().getFullPath();
        this.role = Hashes.role(name);
        this.type = config.getAccessType();
    }

    @Override
    public DomainDataRegion getRegion() {
        return region;
    }

    @Override
    public AccessType getAccessType() {
        return type;
    }

    /** The disassembled id of the row on which a value depends. */
    Object idOf(SharedSessionContractImplementor session, Object key, Object value) {
        return DefaultCacheKeysFactory.staticGetEntityId(key);
    }

    public Object getCacheKeyId(Object key) {
        return DefaultCacheKeysFactory.staticGetEntityId(key);
    }

    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        return isFiltered(session) ? null : region.get(session, key, role);
    }

    /** Hibernate would serve an entity that a filter hides. The tenant is part of each key. */
    boolean isFiltered(SharedSessionContractImplementor session) {
        LoadQueryInfluencers active = session.getLoadQueryInfluencers();
        return active.hasEnabledFilters()
                && active.getEnabledFilterNames().stream()
                        .anyMatch(filter -> !filter.equals(TenantIdBinder.FILTER_NAME)
                                && active.getEnabledFilter(filter).isAppliedToLoadByKey())
                && entity(session).isAffectedByEnabledFilters(active, true);
    }

    final EntityPersister entity(SharedSessionContractImplementor session) {
        return session.getFactory().getMappingMetamodel().getEntityDescriptor(name);
    }

    @Override
    public boolean contains(Object key) {
        return region.contains(key);
    }

    @Override
    public boolean putFromLoad(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        return !isFiltered(session)
                && (!session.getCacheMode().isGetEnabled() || !region.contains(key))
                && region.put(session, key, value, role, Hashes.key(role, idOf(session, key, value)));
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

    /** It comes before each write, but also with a lock or a refresh. */
    @Override
    public @Nullable SoftLock lockItem(SharedSessionContractImplementor session, Object key, @Nullable Object version) {
        remove(session, key);
        return null;
    }

    @Override
    public void unlockItem(SharedSessionContractImplementor session, Object key, @Nullable SoftLock lock) {}

    @Override
    public void remove(SharedSessionContractImplementor session, Object key) {
        SessionContext.of(session).touches(role, getCacheKeyId(key));
    }

    @Override
    public void removeAll(SharedSessionContractImplementor session) {
        SessionContext.of(session)
                .writes(changes -> region.factory.dependents().ofRole(name).forEach(changes::addGroup));
    }

    /** Either {@link #removeAll} or the {@link WriteListener} gets the same news, with its session. */
    @Override
    public @Nullable SoftLock lockRegion() {
        return null;
    }

    @Override
    public void unlockRegion(@Nullable SoftLock lock) {}

    @Override
    public void evict(Object key) {
        region.factory.cluster().invalidate(Hashes.key(role, getCacheKeyId(key)));
    }

    @Override
    public void evictAll() {
        region.factory.cluster().invalidate(role);
    }

    static final class OfEntity extends CachedRole implements EntityDataAccess {
        OfEntity(DomainRegion region, DomainDataCachingConfig config) {
            super(region, config);
        }

        @Override
        public Object generateCacheKey(
                Object id, EntityPersister persister, SessionFactoryImplementor factory, @Nullable String tenant) {
            return DefaultCacheKeysFactory.staticCreateEntityKey(id, persister, factory, tenant);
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

    /** A value is the id of an entity, and lasts until that entity is written. So no writer needs to know the old natural id. */
    static final class OfNaturalId extends CachedRole implements NaturalIdDataAccess {
        OfNaturalId(DomainRegion region, DomainDataCachingConfig config) {
            super(region, config);
        }

        @Override
        Object idOf(SharedSessionContractImplementor session, Object key, Object value) {
            return entity(session).getIdentifierType().disassemble(value, session.getFactory());
        }

        @Override
        public Object generateCacheKey(
                Object values, EntityPersister persister, SharedSessionContractImplementor session) {
            return DefaultCacheKeysFactory.staticCreateNaturalIdKey(values, persister, session);
        }

        @Override
        public Object getNaturalIdValues(Object key) {
            return DefaultCacheKeysFactory.staticGetNaturalIdValues(key);
        }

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
}
