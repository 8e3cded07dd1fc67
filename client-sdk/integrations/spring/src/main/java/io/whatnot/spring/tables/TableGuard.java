package io.whatnot.spring.tables;

import io.whatnot.cache.internal.Obstacle;
import io.whatnot.cache.internal.SourceAge;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.ReadGuard;
import io.whatnot.spring.cache.SpringReason;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Hides a cache from a thread that has uncommitted changes of its tables, and stores no load from an older transaction. It also refuses
 * loads that have read more than the list has. That finds mistakes, but proves nothing: a loader can get data without any statement.
 */
final class TableGuard implements ReadGuard {
    private final TableCaches all;
    private final String cache;
    private final boolean hasTables;

    /** The tables and caches that the log has named. */
    private final Set<String> named = ConcurrentHashMap.newKeySet();

    TableGuard(TableCaches all, String cache, boolean hasTables) {
        this.all = all;
        this.cache = cache;
        this.hasTables = hasTables;
    }

    @Override
    public boolean admitsHit() {
        ThreadActivity thread = all.activityIfAny();
        if (thread == null) {
            return true;
        }
        for (ConnectionListener transaction : thread.transactions()) {
            if (transaction.hasChanged(cache)) {
                return false;
            }
        }
        thread.hasHit(cache);
        return true;
    }

    @Override
    public Load beginLoad() {
        Dependencies dependencies = all.dependencies();
        if (!hasTables) {
            return () -> null;
        } else if (dependencies == null) {
            return SpringReason.STARTING::asAge;
        } else if (dependencies.tablesOf(cache).isEmpty()) {
            return SpringReason.OTHER_SPELLING::asAge;
        } else if (!dependencies.isComplete(cache)) {
            return SpringReason.MISSING_TABLE::asAge;
        }
        ThreadActivity reader = all.activity();
        long load = reader.beginLoad();
        SourceAge atMiss = ageOfTransactions(reader, null);
        return () -> {
            ThreadActivity current = all.activity(); // a future may end on another thread
            SourceAge refused = current.equals(reader) ? checkReads(reader, load, dependencies) : null;
            return refused != null ? refused : ageOfTransactions(current, atMiss);
        };
    }

    /** Returns the oldest of the thread's transactions and the given age. */
    private @Nullable SourceAge ageOfTransactions(ThreadActivity thread, @Nullable SourceAge given) {
        SourceAge oldest = given;
        for (ConnectionListener transaction : thread.transactions()) {
            Long began = transaction.beganNanos();
            if (transaction.hasChanged(cache)) {
                return new SourceAge.Unknown(Obstacle.WRITTEN);
            } else if (began != null
                    && (oldest == null || (oldest instanceof SourceAge.Since since && began - since.nanos() < 0))) {
                oldest = new SourceAge.Since(began);
            }
        }
        return oldest;
    }

    private @Nullable SourceAge checkReads(ThreadActivity thread, long load, Dependencies dependencies) {
        Set<String> listed = dependencies.tablesOf(cache);
        List<String> tables = thread.tablesSince(load)
                .filter(table -> !listed.contains(table))
                .sorted()
                .toList();
        if (!tables.isEmpty()) {
            if (named.addAll(tables)) {
                Adapter.LOG.warn(
                        "The cache \"{}\" has not stored a value, because its loader has read the unlisted tables {}. Add them to whatnot.cache.caches.{}.tables.",
                        cache,
                        tables,
                        cache);
            }
            return SpringReason.UNLISTED_TABLE.asAge();
        }
        for (String inner : thread.cachesSince(load).toList()) {
            Set<String> ofInner = dependencies.tablesOf(inner);
            if (ofInner.isEmpty() || !listed.containsAll(ofInner)) {
                warnOf(inner, ofInner);
                return SpringReason.UNLISTED_CACHE.asAge();
            }
        }
        return null;
    }

    private void warnOf(String inner, Set<String> itsTables) {
        if (named.add("the cache " + inner)) {
            Adapter.LOG.warn(
                    "The cache \"{}\" has not stored a value, because its loader has read the cache \"{}\". {} to whatnot.cache.caches.{}.tables too.",
                    cache,
                    inner,
                    itsTables.isEmpty()
                            ? "Set whatnot.cache.caches." + inner + ".tables, and add these tables"
                            : "Add that cache's tables " + new TreeSet<>(itsTables),
                    cache);
        }
    }
}
