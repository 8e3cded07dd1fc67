package io.whatnot.spring.tables;

import io.whatnot.cache.internal.SecondLevelCache;
import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.spring.cache.NamedCache;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What a statement or a batch means for the caches. See {@link SqlScan}.
 *
 * @param written Spring's caches that list its tables
 * @param groups what it outdates in second-level caches
 * @param isEarlyWrite whether it writes before the caches' tables are known
 * @param read the tables that it reads
 */
record Effect(
        Set<NamedCache> written,
        Set<Group> groups,
        boolean isEarlyWrite,
        Set<String> read,
        boolean mayWrite,
        boolean mayCommit,
        boolean mayBegin,
        boolean hasSeveral,
        boolean switchesContext) {
    static final Effect NONE = new Effect(Set.of(), Set.of(), false, Set.of(), false, false, false, false, false);

    record Group(SecondLevelCache cache, long hash) {}

    Effect(SqlScan scan, Set<NamedCache> written, boolean isEarlyWrite, Set<String> read) {
        this(
                written,
                Set.of(),
                isEarlyWrite,
                read,
                scan.writes(),
                scan.mayCommit(),
                scan.mayBegin(),
                scan.hasSeveral(),
                scan.switchesContext());
    }

    /** Whether it changes anything that a cache may have. */
    boolean isWrite() {
        return isEarlyWrite || !written.isEmpty() || !groups.isEmpty();
    }

    Effect with(Set<Group> more) {
        return more.isEmpty()
                ? this
                : new Effect(
                        written, more, isEarlyWrite, read, mayWrite, mayCommit, mayBegin, hasSeveral, switchesContext);
    }

    Effect and(Effect other) {
        return new Effect(
                union(written, other.written),
                union(groups, other.groups),
                isEarlyWrite || other.isEarlyWrite,
                union(read, other.read),
                mayWrite || other.mayWrite,
                mayCommit || other.mayCommit,
                mayBegin || other.mayBegin,
                true,
                switchesContext || other.switchesContext);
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
