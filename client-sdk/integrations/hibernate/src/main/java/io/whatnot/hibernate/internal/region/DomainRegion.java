package io.whatnot.hibernate.internal.region;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.model.domain.NavigableRole;

/** A region of entities, collections and natural ids. */
public final class DomainRegion extends LocalRegion implements DomainDataRegion {
    private final Map<NavigableRole, CachedEntity> entities = new HashMap<>();
    private final Map<NavigableRole, CachedNaturalId> naturalIds = new HashMap<>();
    private final Map<NavigableRole, CachedCollection> collections = new HashMap<>();

    public DomainRegion(Settings settings, DomainDataRegionConfig config, SessionFactoryImplementor factory) {
        super(settings);
        config.getEntityCaching()
                .forEach(each -> entities.put(each.getNavigableRole(), new CachedEntity(this, each, factory)));
        config.getNaturalIdCaching()
                .forEach(each -> naturalIds.put(each.getNavigableRole(), new CachedNaturalId(this, each, factory)));
        config.getCollectionCaching()
                .forEach(each -> collections.put(each.getNavigableRole(), new CachedCollection(this, each, factory)));
    }

    @Override
    public EntityDataAccess getEntityDataAccess(NavigableRole role) {
        return find(entities, role);
    }

    @Override
    public NaturalIdDataAccess getNaturalIdDataAccess(NavigableRole role) {
        return find(naturalIds, role);
    }

    @Override
    public CollectionDataAccess getCollectionDataAccess(NavigableRole role) {
        return find(collections, role);
    }

    private <T> T find(Map<NavigableRole, T> all, NavigableRole role) {
        T found = all.get(role);
        if (found == null) {
            throw new IllegalArgumentException(role + " is not in the region " + getName());
        }
        return found;
    }

    @Override
    public void clear() {
        destroy();
        invalidate(changes -> Stream.of(entities, naturalIds, collections)
                .forEach(roles -> roles.values().forEach(role -> role.addAll(changes))));
    }
}
