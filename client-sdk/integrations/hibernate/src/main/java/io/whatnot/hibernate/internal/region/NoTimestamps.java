package io.whatnot.hibernate.internal.region;

import java.util.Collection;
import org.hibernate.cache.spi.TimestampsCache;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** A region serves only current results, so Hibernate need not keep the times of writes. */
public final class NoTimestamps implements TimestampsCache {
    private final TimestampsRegion region;

    public NoTimestamps(TimestampsRegion region) {
        this.region = region;
    }

    @Override
    public TimestampsRegion getRegion() {
        return region;
    }

    @Override
    public void preInvalidate(String[] tables, SharedSessionContractImplementor session) {}

    @Override
    public void invalidate(String[] tables, SharedSessionContractImplementor session) {}

    @Override
    public boolean isUpToDate(String[] tables, Long time, SharedSessionContractImplementor session) {
        return true;
    }

    @Override
    public boolean isUpToDate(Collection<String> tables, Long time, SharedSessionContractImplementor session) {
        return true;
    }
}
