package io.whatnot.hibernate.internal;

import java.util.List;
import java.util.stream.Stream;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.metamodel.model.domain.NavigableRole;

/** A region of entities, collections and natural ids. */
final class DomainRegion extends LocalRegion implements DomainDataRegion {
    private final DomainDataRegionConfig config;

    DomainRegion(CoherentRegionFactory factory, DomainDataRegionConfig config) {
        super(factory, config.getRegionName());
        this.config = config;
    }

    @Override
    public EntityDataAccess getEntityDataAccess(NavigableRole role) {
        return new CachedRole.OfEntity(this, find(config.getEntityCaching(), role));
    }

    @Override
    public NaturalIdDataAccess getNaturalIdDataAccess(NavigableRole role) {
        return new CachedRole.OfNaturalId(this, find(config.getNaturalIdCaching(), role));
    }

    @Override
    public CollectionDataAccess getCollectionDataAccess(NavigableRole role) {
        return new CachedCollection(this, find(config.getCollectionCaching(), role));
    }

    private DomainDataCachingConfig find(List<? extends DomainDataCachingConfig> all, NavigableRole role) {
        return all.stream()
                .filter(each -> each.getNavigableRole().equals(role))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(role + " is not in the region " + getName()));
    }

    @Override
    public void clear() {
        destroy();
        factory.cluster()
                .invalidate(Stream.of(
                                config.getEntityCaching(), config.getNaturalIdCaching(), config.getCollectionCaching())
                        .<DomainDataCachingConfig>flatMap(List::stream)
                        .mapToLong(each -> Hashes.role(each.getNavigableRole().getFullPath()))
                        .toArray());
    }
}
