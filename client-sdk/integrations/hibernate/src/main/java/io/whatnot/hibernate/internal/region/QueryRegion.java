package io.whatnot.hibernate.internal.region;

import io.whatnot.hibernate.internal.cluster.Hashes;
import io.whatnot.hibernate.internal.session.CachedQuery;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.stream.LongStream;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Results of queries. Each depends on its tables. */
public final class QueryRegion extends LocalRegion implements QueryResultsRegion, TimestampsRegion {
    /** A process knows a named region only after its first use. So clearing the default one, as {@code evictAllRegions} does, clears all. */
    private static final long ALL_REGIONS =
            Hashes.queryRegion(RegionFactory.DEFAULT_QUERY_RESULTS_REGION_UNQUALIFIED_NAME);

    private final long group;

    public QueryRegion(Settings settings) {
        super(settings);
        this.group = Hashes.queryRegion(settings.name());
    }

    @Override
    public @Nullable Object getFromCache(Object key, SharedSessionContractImplementor session) {
        SessionContext context = SessionContext.of(session);
        CachedQuery query = context.query();
        Object stored = query == null ? null : get(context, query.keyFor(key));
        return query == null || stored == null ? null : query.serve(stored);
    }

    @Override
    public void putIntoCache(Object key, Object item, SharedSessionContractImplementor session) {
        SessionContext context = SessionContext.of(session);
        CachedQuery query = context.query();
        Object result = query == null ? null : query.toStore(item, counts());
        if (query != null && result != null) {
            context.offer(
                    this,
                    "a query's result",
                    query.keyFor(key),
                    result,
                    () -> LongStream.concat(LongStream.of(group, ALL_REGIONS), query.tables())
                            .distinct()
                            .toArray());
        }
    }

    @Override
    public void clear() {
        destroy();
        invalidate(changes -> changes.addGroup(group));
    }
}
