package io.whatnot.spring.tables;

import io.whatnot.cache.internal.sql.Schema;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.NamedCache;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Finds the listed tables and their cascades. While a table is missing, each data source is asked once, on the first connection that it hands
 * out. So a database may be down at the start, and a router may need a tenant.
 */
final class TableLookUp {
    private final Lock lock = new ReentrantLock();

    private final Set<DataSource> asked = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Dependencies dependencies;

    /** For the advice about a wrong name. */
    private volatile @Nullable Schema first;

    private volatile boolean hasFailed;

    /** Null before the start. */
    @Nullable
    Dependencies dependencies() {
        return dependencies;
    }

    /** See {@link TableCaches#start}. */
    boolean start(Map<NamedCache, List<String>> lists, List<Supplier<DataSource>> databases) {
        dependencies = new Dependencies(lists);
        if (lists.isEmpty()) {
            return true;
        }
        for (Supplier<DataSource> database : databases) {
            try (Connection connection = database.get().getConnection()) {
                connection.getMetaData(); // a lazy one connects only now
            } catch (SQLException | RuntimeException e) {
                failed(e);
            }
            if (first == null && !hasFailed) {
                return false;
            } else if (Objects.requireNonNull(dependencies).isComplete()) {
                return true;
            }
        }
        if (!hasFailed) {
            throw Objects.requireNonNull(dependencies).refusalBy(Objects.requireNonNull(first));
        }
        return true;
    }

    /** Gets each connection before the application does. */
    void inDatabaseOf(DataSource source, Connection connection) {
        if (!isWanted(source)) {
            return;
        }
        lock.lock();
        try {
            if (isWanted(source)) {
                Schema schema = new Schema(connection);
                Dependencies more = Objects.requireNonNull(dependencies).with(schema, isDialectTested(connection));
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                }
                first = first == null ? schema : first;
                dependencies = more;
                asked.add(source);
            }
        } catch (SQLException | RuntimeException e) {
            failed(e);
        } finally {
            lock.unlock();
        }
    }

    private static boolean isDialectTested(Connection connection) throws SQLException {
        boolean isTested = Schema.isDialectTested(connection);
        if (!isTested) {
            Adapter.LOG.info(
                    "Caches that follow their tables are not tested with {}. So any statement but a plain query, INSERT, UPDATE or DELETE counts as a write of each table that it mentions.",
                    connection.getMetaData().getDatabaseProductName());
        }
        return isTested;
    }

    private boolean isWanted(DataSource source) {
        Dependencies known = dependencies;
        return known != null && !known.isComplete() && !asked.contains(source);
    }

    private void failed(Exception why) {
        if (!hasFailed) {
            hasFailed = true;
            Adapter.LOG.info(
                    "The tables of the caches can't be looked up now, so that is done with a later connection. Until then, these caches store nothing. The reason: {}",
                    why.toString());
        }
    }
}
