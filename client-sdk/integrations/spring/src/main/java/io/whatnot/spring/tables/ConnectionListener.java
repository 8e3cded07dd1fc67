package io.whatnot.spring.tables;

import io.whatnot.cache.internal.SecondLevelCache;
import io.whatnot.cache.internal.UnknownOutcome;
import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.spring.cache.Adapter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Evicts caches when SQL on one borrowed JDBC connection changes their tables. {@link ConnectionProxy}, {@link StatementProxy}
 * and {@link CopyProxy} report the calls. A write goes through three steps, which with auto-commit all belong to one statement:
 *
 * <ol>
 *   <li>Before the statement, the listener notes what it makes stale: Spring's caches in {@link PendingWrites}, and groups of
 *       second-level caches in {@link PendingGroups}.
 *   <li>Before the commit, it checks that the readers would learn of the change even if this process died. If not, it can
 *       refuse the commit with an {@code SQLException}.
 *   <li>After the commit, it evicts. If the outcome is unknown, the database may still commit after the eviction. So the
 *       listener then also <i>hides</i> the entries, which keeps all processes from caching them for a while.
 * </ol>
 *
 * <p>It evicts whenever a change may have been committed. That includes failures and rollbacks, because some tables have no
 * transactions. It follows the connection and not Spring's transaction: a write in an {@code afterCommit} callback is committed
 * only when that connection is reset.
 */
final class ConnectionListener {
    /** The class of SQL states for a server that can't serve now. */
    private static final String SQL_STATE_REFUSED = "57000";

    private static final int SHOWN_MAX = 100;

    private final TableCaches tableCaches;
    private final Connection connection;
    private final PendingWrites writes = new PendingWrites();
    private final PendingGroups groups = new PendingGroups();
    private final Runnable endOfUse;

    /** When the first statement of its transaction began; null outside of transactions. */
    private volatile @Nullable Long beganNanos;

    /** Whether a statement such as BEGIN has run. Then auto-commit proves nothing. */
    private boolean mayIgnoreAutoCommit;

    /** Whether the transaction wrote before {@link TableCaches#start}. Such a write counts for all caches with tables. */
    private boolean hasEarlyWrites;

    private boolean hasWrittenInTransaction;
    /** Whether a write may commit after its call has returned, such as one that streams its results. */
    private boolean hasUnfinishedWrite;
    /** Whether Spring's transaction has taken over the evictions of the current commit. */
    private boolean isHandedOver;
    /** Whether the current call of {@code setAutoCommit} commits an open transaction. */
    private boolean commitsByAutoCommit;

    ConnectionListener(TableCaches tableCaches, Connection connection) {
        this.tableCaches = tableCaches;
        this.connection = connection;
        this.endOfUse = tableCaches.tenants.connectionOpened();
    }

    @Nullable
    Long beganNanos() {
        return beganNanos;
    }

    /** Whether it has uncommitted changes of the cache's tables. */
    boolean hasChanged(String cache) {
        return writes.has(cache) || hasEarlyWrites;
    }

    // ---- statements

    /** The second-level cache whose own library is preparing a statement on this thread; null if there is none. */
    @Nullable
    SecondLevelCache sender() {
        return tableCaches.sender();
    }

    Effect effectOf(String sql, @Nullable SecondLevelCache sender) {
        Effect effect = tableCaches.effectOf(sql, sender, connection);
        if (effect.switchesContext()) {
            String withoutValues = sql.strip().replaceFirst("(?s)[=,].*", " ...");
            tableCaches.tenants.suspect("of the statement \""
                    + withoutValues.substring(0, Math.min(withoutValues.length(), SHOWN_MAX)) + "\"");
        }
        return effect;
    }

    /** An updatable result set can change any table of its query, and no statement shows that. */
    Effect effectOfUpdatable(String sql) {
        Set<Effect.Group> groups = new HashSet<>();
        for (String table : SqlScan.of(sql, word -> true, false).read()) {
            groups.addAll(
                    effectOf("merge into \"" + table + "\" using changes", null).groups());
        }
        return Effect.NONE.with(groups);
    }

    /**
     * Returns whether the statement may commit a change, so that {@link #afterWrite} must follow it.
     *
     * @throws SQLException if it is refused
     */
    boolean beforeStatement(Effect effect, @Nullable Statement statement) throws SQLException {
        hasEarlyWrites |= effect.isEarlyWrite();
        mayIgnoreAutoCommit |= effect.mayBegin();
        noteReads(effect, statement);
        boolean isAutoCommit = connection.getAutoCommit();
        if (!isAutoCommit || mayIgnoreAutoCommit) {
            if (beganNanos == null) {
                beganNanos = System.nanoTime();
            }
            tableCaches.activity().joins(this);
        }
        hasWrittenInTransaction |= !isAutoCommit && effect.isWrite() && !effect.isEarlyWrite();
        boolean mayCommit = effect.mayCommit() || (isAutoCommit && effect.isWrite());
        try {
            writes.addChecked(effect.written(), mayCommit);
            groups.add(effect.groups());
            if (mayCommit) {
                groups.beforeCommit();
            }
        } catch (RuntimeException refusal) {
            if (beganNanos == null && !hasUnfinishedWrite) { // it was the only change
                writes.forget();
                groups.end();
            }
            throw failure(refusal, SQL_STATE_REFUSED);
        }
        return mayCommit;
    }

    private void noteReads(Effect effect, @Nullable Statement statement) throws SQLException {
        Dependencies dependencies = tableCaches.dependencies();
        if (effect.read().isEmpty() || dependencies == null || statement == null) {
            return;
        }
        ThreadActivity thread = tableCaches.activityIfAny();
        if (thread != null) {
            thread.hasRead(effect.read());
        }
        if (statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE
                && effect.read().stream().anyMatch(dependencies::hasDependents)) {
            throw new SQLException(
                    "an updatable result set of " + effect.read()
                            + " is refused, because a cache follows these tables, and would not see its changes. Use CONCUR_READ_ONLY and an UPDATE statement, or remove the table from whatnot.cache.caches.NAME.tables",
                    "0A000");
        }
    }

    /** @param isUnfinished whether the statement may still be running, so that this method is called again */
    void afterWrite(@Nullable Throwable failure, boolean isUnfinished) throws SQLException {
        hasUnfinishedWrite = isUnfinished;
        hideIf(UnknownOutcome.isIn(failure));
        evict("the statement has run", isUnfinished || beganNanos != null, failure == null);
    }

    /** A write has begun that can't commit before {@link #afterWrite}. */
    void beginUnfinishedWrite() {
        hasUnfinishedWrite = true;
    }

    // ---- the ends of transactions

    /** Before a method of the connection. */
    void before(String method, @Nullable Object argument) throws SQLException {
        if (method.equals("commit")) {
            beforeCommit();
        } else if (method.equals("setAutoCommit")) {
            commitsByAutoCommit = Boolean.TRUE.equals(argument) && beganNanos != null;
            try {
                if (commitsByAutoCommit) {
                    groups.beforeCommit();
                }
            } catch (RuntimeException refusal) {
                // Spring ignores a failure of this call, so a refusal would lose the change silently.
                Adapter.LOG.debug("a change is committed before its eviction", refusal);
            }
        } else if (method.equals("setSchema") || method.equals("setCatalog")) {
            tableCaches.tenants.suspect("the application has called " + method + " on a connection");
        }
    }

    /** A refusal rolls back, because the caller might commit next by turning auto-commit on. */
    private void beforeCommit() throws SQLException {
        isHandedOver = false;
        addEarlyWrites();
        try {
            groups.beforeCommit();
            isHandedOver = !writes.isEmpty() && writes.checkOrHandOver();
        } catch (RuntimeException refusal) {
            SQLException refused = failure(refusal, SQL_STATE_REFUSED);
            try {
                connection.rollback();
            } catch (SQLException e) {
                refused.addSuppressed(e);
            }
            throw refused;
        }
    }

    void after(String method, @Nullable Object argument, @Nullable Throwable failure) throws SQLException {
        boolean hasFailed = failure != null;
        switch (method) {
            case "commit" -> {
                hideIf(UnknownOutcome.isIn(failure));
                if (isHandedOver && !hasFailed) {
                    writes.forget();
                }
                evict("the transaction has committed", hasFailed, !hasFailed);
            }
            case "setAutoCommit" -> {
                if (commitsByAutoCommit) {
                    hideIf(UnknownOutcome.isIn(failure));
                    evict("the transaction has committed", hasFailed || mayIgnoreAutoCommit, !hasFailed);
                }
            }
            case "rollback" -> {
                if (argument == null) { // no savepoint
                    evict("the transaction has ended", hasFailed || mayIgnoreAutoCommit, false);
                }
            }
            case "close" -> {
                endOfUse.run();
                hideIf(hasUnfinishedWrite); // the application has not closed the statement
                evict("the connection is closed", false, false);
                warnIfStillOpen();
            }
            case "abort" -> {
                endOfUse.run();
                hideIf(true); // another thread may be waiting for its commit
                evict("the connection is closed", false, false);
            }
            default -> {}
        }
    }

    private void hideIf(boolean mayCommitLater) {
        if (mayCommitLater) {
            addEarlyWrites();
            writes.hide();
            groups.mayCommitLater();
        }
    }

    /**
     * @param after what has happened, for the message of a failure
     * @param mayStillBeOpen whether the transaction may still be open. Its evictions then stay pending, and are sent again
     * @param throwsFailure false if the caller has a failure already, or is cleaning up. The client logs and repeats the eviction anyway
     */
    private void evict(String after, boolean mayStillBeOpen, boolean throwsFailure) throws SQLException {
        addEarlyWrites();
        if (!mayStillBeOpen) {
            beganNanos = null;
            hasEarlyWrites = false;
            ThreadActivity thread = tableCaches.activityIfAny();
            if (thread != null) {
                thread.transactions(); // removes this transaction from the list
            }
        }
        try {
            try {
                if (!(hasUnfinishedWrite && mayStillBeOpen)) { // the groups must stay hidden until the commit
                    groups.afterCommit(throwsFailure, mayStillBeOpen);
                }
            } finally {
                writes.send(after, mayStillBeOpen);
            }
        } catch (RuntimeException e) {
            if (throwsFailure) {
                throw failure(e, null);
            }
            Adapter.LOG.debug("an eviction has failed after {}", after, e);
        }
    }

    /** A data source that shares its connections may ignore their commit and close. */
    private void warnIfStillOpen() {
        try {
            if (hasWrittenInTransaction && !connection.isClosed() && !connection.getAutoCommit()) {
                tableCaches.warnOfHiddenCommits(connection);
            }
        } catch (SQLException e) {
            Adapter.LOG.debug("can't tell whether a connection is closed", e);
        }
        hasWrittenInTransaction = false;
    }

    /** The eviction at the start may have come before this transaction ends, so the transaction must evict again. */
    private void addEarlyWrites() {
        Dependencies dependencies = tableCaches.dependencies();
        if (hasEarlyWrites && dependencies != null) {
            hasEarlyWrites = false;
            writes.add(dependencies.caches());
            groups.add(tableCaches.allGroups());
        }
    }

    /** Code that uses JDBC rolls back only after the exceptions of JDBC. */
    private static SQLException failure(RuntimeException cause, @Nullable String state) {
        return new SQLException(cause.getMessage(), state, cause);
    }
}
