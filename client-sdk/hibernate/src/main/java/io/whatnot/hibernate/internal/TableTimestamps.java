package io.whatnot.hibernate.internal;

import io.whatnot.client.internal.coherence.Entry;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.cache.spi.TimestampsCache;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** Tells whether a query's tables were written since its result was read. No time leaves the process, and the region stays empty. */
final class TableTimestamps implements TimestampsCache {

    private final TimestampsRegion region;

    TableTimestamps(TimestampsRegion region) {
        this.region = region;
    }

    @Override
    public TimestampsRegion getRegion() {
        return region;
    }

    @Override
    public void preInvalidate(String[] tables, SharedSessionContractImplementor session) {
        SessionContext.of(session).writes(changes -> {
            changes.addGroup(Hashes.ANY_TABLE);
            Stream.of(tables).map(Hashes::table).forEach(changes::addGroup);
        });
    }

    /** Hibernate repeats the tables here, after the transaction. */
    @Override
    public void invalidate(String[] tables, SharedSessionContractImplementor session) {}

    @Override
    public boolean isUpToDate(String[] tables, Long readNanos, SharedSessionContractImplementor session) {
        return isUpToDate(List.of(tables), readNanos, session);
    }

    /** A native query that declares no table may read any. */
    @Override
    public boolean isUpToDate(Collection<String> tables, Long readNanos, SharedSessionContractImplementor session) {
        SessionContext context = SessionContext.of(session);
        long[] groups = tables.isEmpty()
                ? new long[] {Hashes.ANY_TABLE}
                : tables.stream().mapToLong(Hashes::table).toArray();
        Entry<Object> proof = context.cluster.coherence.beginLoad(groups[0], groups);
        return proof != null
                && proof.isUnwrittenSince(readNanos)
                && proof.isUnwrittenSince(context.getCachingTimestamp())
                && Arrays.stream(groups).noneMatch(context::hasWritten);
    }
}
