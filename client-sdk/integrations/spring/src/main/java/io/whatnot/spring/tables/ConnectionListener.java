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
 * Sees the statements of one borrowed connection, and the ends of its transactions. It evicts whenever a change may have been committed,
 * which includes failures and rollbacks, because some tables have no transactions. It goes by the connection and not by Spring's
 * transaction: a write in an {@code afterCommit} callback is committed only when that connection is reset.
 */
final class ConnectionListener {
    /** The class of SQL states for a server that can't serve now. */
    private static final String REFUSED = "57000";

    private static final int SHOWN_MAX = 100;

    private final TableCaches all;
    private final Connection connection;
    private final PendingWrites writes = new PendingWrites();
    private final PendingGroups groups = new PendingGroups();
    private final Runnable endOfUse;

    /** When the first statement of its transaction began; null outside of transactions. */
    private volatile @Nullable Long beganNanos;

    /** Whether a statement such as BEGIN has run. Then auto-commit proves nothing. */
    private boolean mayIgnoreAutoCommit;

    /** Whether its transaction has written before the tables were known. */
    private boolean hasEarlyWrites;

    private boolean hasWrittenInTransaction;
    private boolean hasUnfinishedWrite;
    private boolean isHandedOver;
    private boolean commitsBySwitch;

    ConnectionListener(TableCaches all, Connection connection) {
        this.all = all;
        this.connection = connection;
        this.endOfUse = all.tenants.connectionOpened();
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

    /** The second-level cache that knows of the statement which this thread is preparing. */
    @Nullable
    SecondLevelCache sender() {
        return all.sender();
    }

    Effect effectOf(String sql, @Nullable SecondLevelCache sender) {
        Effect effect = all.effectOf(sql, sender, connection);
        if (effect.switchesContext()) {
            String withoutValues = sql.strip().replaceFirst("(?s)[=,].*", " ...");
            all.tenants.suspect("of the statement \""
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
            all.activity().joins(this);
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
            throw failure(refusal, REFUSED);
        }
        return mayCommit;
    }

    private void noteReads(Effect effect, @Nullable Statement statement) throws SQLException {
        Dependencies dependencies = all.dependencies();
        if (effect.read().isEmpty() || dependencies == null || statement == null) {
            return;
        }
        ThreadActivity thread = all.activityIfAny();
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

    /** @param isUnfinished whether it may still be running, so that this method is called again */
    void afterWrite(@Nullable Throwable failure, boolean isUnfinished) throws SQLException {
        hasUnfinishedWrite = isUnfinished;
        hideIf(UnknownOutcome.isIn(failure));
        send("the statement has run", isUnfinished || beganNanos != null, failure == null);
    }

    /** A write has begun that can't commit before {@link #afterWrite}. */
    void isUnfinished() {
        hasUnfinishedWrite = true;
    }

    // ---- the ends of transactions

    /** Before a method of the connection. */
    void before(String method, @Nullable Object argument) throws SQLException {
        if (method.equals("commit")) {
            beforeCommit();
        } else if (method.equals("setAutoCommit")) {
            commitsBySwitch = Boolean.TRUE.equals(argument) && beganNanos != null;
            try {
                if (commitsBySwitch) {
                    groups.beforeCommit();
                }
            } catch (RuntimeException refusal) {
                // Spring ignores a failure of this call, so a refusal would lose the change silently.
                Adapter.LOG.debug("a change is committed before its eviction", refusal);
            }
        } else if (method.equals("setSchema") || method.equals("setCatalog")) {
            all.tenants.suspect("the application has called " + method + " on a connection");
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
            SQLException refused = failure(refusal, REFUSED);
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
                send("the transaction has committed", hasFailed, !hasFailed);
            }
            case "setAutoCommit" -> {
                if (commitsBySwitch) {
                    hideIf(UnknownOutcome.isIn(failure));
                    send("the transaction has committed", hasFailed || mayIgnoreAutoCommit, !hasFailed);
                }
            }
            case "rollback" -> {
                if (argument == null) { // no savepoint
                    send("the transaction has ended", hasFailed || mayIgnoreAutoCommit, false);
                }
            }
            case "close" -> {
                endOfUse.run();
                hideIf(hasUnfinishedWrite); // nobody has closed its statement
                send("the connection is closed", false, false);
                checkClosed();
            }
            case "abort" -> {
                endOfUse.run();
                hideIf(true); // another thread may be waiting for its commit
                send("the connection is closed", false, false);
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
     * @param mayGoOn whether the transaction may still be open
     * @param throwsFailure false if the caller has a failure already, or is cleaning up. The client logs and repeats the eviction anyway
     */
    private void send(String after, boolean mayGoOn, boolean throwsFailure) throws SQLException {
        addEarlyWrites();
        if (!mayGoOn) {
            beganNanos = null;
            hasEarlyWrites = false;
            ThreadActivity thread = all.activityIfAny();
            if (thread != null) {
                thread.transactions();
            }
        }
        try {
            try {
                if (!(hasUnfinishedWrite && mayGoOn)) { // its mark must last until the commit
                    groups.afterCommit(throwsFailure, mayGoOn);
                }
            } finally {
                writes.send(after, mayGoOn);
            }
        } catch (RuntimeException e) {
            if (throwsFailure) {
                throw failure(e, null);
            }
            Adapter.LOG.debug("an eviction has failed after {}", after, e);
        }
    }

    /** A data source that shares its connections may ignore their commit and close. */
    private void checkClosed() {
        try {
            if (hasWrittenInTransaction && !connection.isClosed() && !connection.getAutoCommit()) {
                all.warnOfHiddenCommits(connection);
            }
        } catch (SQLException e) {
            Adapter.LOG.debug("can't tell whether a connection is closed", e);
        }
        hasWrittenInTransaction = false;
    }

    /** The start may have evicted before this transaction ends. */
    private void addEarlyWrites() {
        Dependencies dependencies = all.dependencies();
        if (hasEarlyWrites && dependencies != null) {
            hasEarlyWrites = false;
            writes.add(dependencies.caches());
            groups.add(all.allGroups());
        }
    }

    /** Code that uses JDBC rolls back only after the exceptions of JDBC. */
    private static SQLException failure(RuntimeException cause, @Nullable String state) {
        return new SQLException(cause.getMessage(), state, cause);
    }
}
