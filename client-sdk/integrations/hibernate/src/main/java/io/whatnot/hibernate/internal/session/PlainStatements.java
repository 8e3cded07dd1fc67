package io.whatnot.hibernate.internal.session;

import io.whatnot.cache.internal.SecondLevelCache;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.ClusterLink;
import io.whatnot.hibernate.internal.cluster.Hashes;
import io.whatnot.hibernate.internal.invalidation.Statements;
import io.whatnot.hibernate.internal.stale.Verifier;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * The writes that pass a wrapped data source without this session factory, as those of JdbcTemplate do. They count for whole groups, and are
 * marked before their commit like any other. A hit takes no connection, so it can't tell whether its own transaction has such a write.
 * That is why these groups are hidden from all sessions of this process from the statement on.
 */
public final class PlainStatements implements SecondLevelCache {
    private final Statements statements;
    private final Supplier<ClusterLink> cluster;

    @SuppressWarnings("ThreadLocalUsage") // the statement of one factory is a plain one for another
    private final ThreadLocal<Boolean> isOwn = ThreadLocal.withInitial(() -> false);

    /** For each group, the number of open transactions that have written it. */
    private final Map<Long, Integer> uncommitted = new ConcurrentHashMap<>();

    public PlainStatements(Statements statements, Supplier<ClusterLink> cluster) {
        this.statements = statements;
        this.cluster = cluster;
    }

    /** Says whether the session reports the statements that this thread prepares. Returns the former answer. */
    boolean setOwn(boolean reportsThem) {
        boolean former = isOwn.get();
        isOwn.set(reportsThem);
        return former;
    }

    @Override
    public boolean isPreparingOwnStatement() {
        return isOwn.get();
    }

    @Override
    public Set<Long> groupsOf(String sql, Connection connection) {
        Changes changes = new Changes();
        statements.addPlain(sql, connection, changes);
        return Set.copyOf(changes.wholeGroups());
    }

    @Override
    public long everything() {
        return Hashes.EVERYTHING;
    }

    boolean hidesAny(long[] items) {
        return !uncommitted.isEmpty()
                && (uncommitted.containsKey(Hashes.EVERYTHING)
                        || LongStream.of(items).anyMatch(uncommitted::containsKey));
    }

    @Override
    public Writes begin() {
        return new Transaction();
    }

    private final class Transaction implements Writes {
        private final Set<Long> groups = ConcurrentHashMap.newKeySet();
        private final List<Runnable> releases = new CopyOnWriteArrayList<>();
        private volatile boolean isMarked;

        @Override
        public void add(long group) {
            if (groups.add(group)) {
                Verifier.beforePlainWrite(
                        entity -> group == Hashes.EVERYTHING || group == Hashes.role(entity.getRootEntityName()));
                uncommitted.merge(group, 1, Integer::sum);
                isMarked = false;
            }
        }

        private Changes changes() {
            Changes changes = new Changes();
            groups.forEach(changes::addGroup);
            return changes;
        }

        @Override
        public void beforeCommit() {
            if (!isMarked) {
                releases.add(cluster.get().beforeCommit(changes()));
                isMarked = true;
            }
        }

        @Override
        public void afterCommit(boolean waits) {
            List<Runnable> steps = new ArrayList<>(releases);
            if (!isMarked && waits) {
                steps.add(() -> cluster.get().invalidate(changes()));
            } else if (!isMarked) {
                cluster.get().invalidateLater(changes());
            }
            releases.clear();
            isMarked = false;
            AfterCommit.run(steps);
        }

        @Override
        public void mayCommitLater() {
            releases.clear(); // their marks end by their ttl
            cluster.get().hideUnknown(changes());
        }

        @Override
        public void end() {
            for (long group : List.copyOf(groups)) {
                if (groups.remove(group)) {
                    uncommitted.computeIfPresent(group, (same, count) -> count == 1 ? null : count - 1);
                }
            }
        }
    }
}
