package io.whatnot.spring.tables;

import io.whatnot.spring.cache.NamedCache;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What a statement or a batch means for the caches. See {@link SqlScan}.
 *
 * @param isEarlyWrite whether it writes before the caches' tables are known
 * @param read the tables that it reads
 */
record Effect(
        Set<NamedCache> written,
        boolean isEarlyWrite,
        Set<String> read,
        boolean mayCommit,
        boolean mayBegin,
        boolean hasSeveral) {
    static final Effect NONE = new Effect(Set.of(), false, Set.of(), false, false, false);

    Effect(SqlScan scan, Set<NamedCache> written, boolean isEarlyWrite, Set<String> read) {
        this(written, isEarlyWrite, read, scan.mayCommit(), scan.mayBegin(), scan.hasSeveral());
    }

    boolean isWrite() {
        return isEarlyWrite || !written.isEmpty();
    }

    Effect and(Effect other) {
        return new Effect(
                union(written, other.written),
                isEarlyWrite || other.isEarlyWrite,
                union(read, other.read),
                mayCommit || other.mayCommit,
                mayBegin || other.mayBegin,
                true);
    }

    private static <T> Set<T> union(Set<T> some, Set<T> more) {
        if (some.containsAll(more)) {
            return some;
        }
        Set<T> both = new LinkedHashSet<>(some);
        both.addAll(more);
        return both;
    }
}
