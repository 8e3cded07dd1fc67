package io.whatnot.spring.tables;

import io.whatnot.cache.internal.Evictions;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.NamedCache;
import io.whatnot.spring.cache.ReadGuard;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What the wrapped data sources and the caches of one application share. Migrations run before the caches and their cluster exist. So
 * until {@link #start}, it only collects what is written, and caches with tables store nothing.
 */
public final class TableCaches {
    @SuppressWarnings("ThreadLocalUsage") // the caches of two applications may have the same names
    private final ThreadLocal<@Nullable ThreadActivity> threads = new ThreadLocal<>();

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Guarded by this. */
    private final SqlScan earlyWrites = SqlScan.of("", word -> true);

    /** The thread that looks the tables up, until its connection has got a listener. */
    private volatile @Nullable Thread unseen;

    private volatile @Nullable Dependencies dependencies;

    public ReadGuard guardOf(String cache, boolean hasTables) {
        return new TableGuard(this, cache, hasTables);
    }

    /**
     * Looks the tables up, and evicts for the writes so far. If that eviction fails, the client repeats it.
     *
     * @return false if the connections of this data source have no listener
     * @throws WrongTableException if a list has a name that is no table
     */
    public boolean start(Map<NamedCache, List<String>> lists, DataSource database) throws SQLException {
        Dependencies found;
        unseen = Thread.currentThread();
        try (Connection connection = database.getConnection()) {
            found = new Dependencies(lists, new Schema(connection));
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
        if (unseen != null) {
            return false;
        }
        Set<NamedCache> written;
        synchronized (this) {
            dependencies = found;
            written = found.writtenBy(earlyWrites);
        }
        Evictions evictions = new Evictions();
        written.forEach(
                cache -> evictions.add(cache.core(), null, failure -> Adapter.LOG.warn("{}", failure.getMessage())));
        Adapter.await(evictions.send("the start of the application has changed tables"));
        return true;
    }

    ConnectionListener listenerOf(Connection connection) {
        if (Thread.currentThread().equals(unseen)) {
            unseen = null;
        }
        return new ConnectionListener(this, connection);
    }

    void warnOfHiddenCommits(Connection connection) {
        if (!hasWarned.getAndSet(true)) {
            Adapter.LOG.warn(
                    "A {} has changed a table that a cache lists, and stays open without auto-commit after its close(). If something commits it later, the cache can't see that, and can keep old values until they expire. Use Spring's transactions, or make the pool behind that connection a bean, or evict by hand.",
                    connection.getClass().getName());
        }
    }

    /** Null before the start. */
    @Nullable
    Dependencies dependencies() {
        return dependencies;
    }

    Effect effectOf(String sql) {
        Dependencies known = dependencies;
        if (known != null) {
            return known.effectOf(sql);
        }
        SqlScan scan = SqlScan.of(sql, word -> true);
        synchronized (this) {
            earlyWrites.add(scan);
        }
        return new Effect(Set.of(), scan.writes(), Set.of(), scan.mayCommit(), scan.mayBegin());
    }

    /** Null if this thread has neither loaded a value nor had a transaction. */
    @Nullable
    ThreadActivity activityIfAny() {
        return threads.get();
    }

    ThreadActivity activity() {
        ThreadActivity activity = threads.get();
        if (activity == null) {
            activity = new ThreadActivity();
            threads.set(activity);
        }
        return activity;
    }
}
