package io.whatnot.hibernate.internal;

import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Results of queries. Hibernate checks each with the {@link TableTimestamps} before it uses it. */
final class QueryRegion extends LocalRegion implements QueryResultsRegion, TimestampsRegion {
    private final long group;

    QueryRegion(CoherentRegionFactory factory, String name) {
        super(factory, name);
        this.group = Hashes.queryRegion(name);
    }

    @Override
    public @Nullable Object getFromCache(Object key, SharedSessionContractImplementor session) {
        return get(session, key, group);
    }

    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
        put(session, key, value, group, group);
    }

    @Override
    public void clear() {
        destroy();
        factory.cluster().invalidate(group);
    }
}
