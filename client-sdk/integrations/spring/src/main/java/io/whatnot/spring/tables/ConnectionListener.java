package io.whatnot.spring.tables;

import io.whatnot.cache.internal.UnknownOutcome;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.NamedCache;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import net.ttddyy.dsproxy.ExecutionInfo;
import net.ttddyy.dsproxy.QueryInfo;
import net.ttddyy.dsproxy.listener.MethodExecutionContext;
import net.ttddyy.dsproxy.listener.MethodExecutionListener;
import net.ttddyy.dsproxy.listener.QueryExecutionListener;
import org.jspecify.annotations.Nullable;

/**
 * Sees the statements of one borrowed connection, and the ends of its transactions. It evicts whenever a change may have been committed,
 * which includes failures and rollbacks, because some tables have no transactions. It goes by the connection and not by Spring's
 * transaction: a write in an {@code afterCommit} callback is committed only when that connection is reset.
 */
final class ConnectionListener implements QueryExecutionListener, MethodExecutionListener {
    /** The class of SQL states for a server that can't serve now. */
    private static final String REFUSED = "57000";

    private final TableCaches all;
    private final Connection connection;
    private final PendingWrites writes = new PendingWrites();

    /** When the first statement of its transaction began; null outside of transactions. */
    private volatile @Nullable Long beganNanos;

    /** Whether a statement such as BEGIN has run. Then auto-commit proves nothing. */
    private boolean mayIgnoreAutoCommit;

    /** Whether its transaction has written before the tables were known. */
    private boolean hasEarlyWrites;

    private boolean hasWrittenInTransaction;
    private boolean sendsAfterStatement;
    private boolean isHandedOver;
    private boolean commitsBySwitch;

    ConnectionListener(TableCaches all, Connection connection) {
        this.all = all;
        this.connection = connection;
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

    @Override
    public void beforeQuery(ExecutionInfo execution, List<QueryInfo> queries) {
        try {
            try {
                begin(execution, queries);
            } catch (RuntimeException refusal) {
                if (execution.isBatch()) {
                    // The proxy has forgotten it, so a second try would be unseen.
                    execution.getStatement().clearBatch();
                }
                throw failure(refusal, REFUSED);
            }
        } catch (SQLException e) {
            throw sneaky(e);
        }
    }

    private void begin(ExecutionInfo execution, List<QueryInfo> queries) throws SQLException {
        Set<NamedCache> written = Set.of();
        boolean mayCommit = false;
        boolean isWrite = false;
        for (String sql : textsOf(execution, queries)) {
            Effect effect = all.effectOf(sql);
            written = written.containsAll(effect.written()) ? written : union(written, effect.written());
            mayCommit |= effect.mayCommit();
            isWrite |= effect.isEarlyWrite() || !effect.written().isEmpty();
            hasEarlyWrites |= effect.isEarlyWrite();
            mayIgnoreAutoCommit |= effect.mayBegin();
            noteReads(effect, execution.getStatement());
        }
        boolean isAutoCommit = connection.getAutoCommit();
        if (!isAutoCommit || mayIgnoreAutoCommit) {
            if (beganNanos == null) {
                beganNanos = System.nanoTime();
            }
            all.activity().joins(this);
        }
        hasWrittenInTransaction |= !isAutoCommit && !written.isEmpty();
        sendsAfterStatement = mayCommit || (isAutoCommit && isWrite);
        writes.addChecked(written, sendsAfterStatement);
    }

    /** MySQL's prepared statements also run a text that they are given. */
    private static List<String> textsOf(ExecutionInfo execution, List<QueryInfo> queries) {
        Object[] arguments = execution.getMethodArgs();
        if (arguments != null && arguments.length > 0 && arguments[0] instanceof String sql) {
            return List.of(sql);
        }
        List<String> texts = new ArrayList<>(queries.size());
        queries.stream().map(QueryInfo::getQuery).filter(sql -> sql != null).forEach(texts::add);
        return texts;
    }

    private static Set<NamedCache> union(Set<NamedCache> some, Set<NamedCache> more) {
        Set<NamedCache> both = new LinkedHashSet<>(some);
        both.addAll(more);
        return both;
    }

    private void noteReads(Effect effect, Statement statement) throws SQLException {
        Dependencies dependencies = all.dependencies();
        if (effect.read().isEmpty() || dependencies == null) {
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

    @Override
    public void afterQuery(ExecutionInfo execution, List<QueryInfo> queries) {
        if (sendsAfterStatement) {
            hideIf(UnknownOutcome.isIn(execution.getThrowable()));
            send("the statement has run", beganNanos != null, execution.isSuccess());
        }
    }

    // ---- the ends of transactions

    @Override
    public void beforeMethod(MethodExecutionContext call) {
        if (!(call.getTarget() instanceof Connection)) {
            return;
        }
        String method = call.getMethod().getName();
        if (method.equals("commit")) {
            beforeCommit();
        } else if (method.equals("setAutoCommit")) {
            // Spring ignores a failure of this call, so a refusal would lose the change silently.
            commitsBySwitch = Boolean.TRUE.equals(call.getMethodArgs()[0]) && beganNanos != null;
        }
    }

    /** A refusal rolls back, because the caller might commit next by turning auto-commit on. */
    private void beforeCommit() {
        isHandedOver = false;
        addEarlyWrites();
        try {
            isHandedOver = !writes.isEmpty() && writes.checkOrHandOver();
        } catch (RuntimeException refusal) {
            SQLException refused = failure(refusal, REFUSED);
            try {
                connection.rollback();
            } catch (SQLException e) {
                refused.addSuppressed(e);
            }
            throw sneaky(refused);
        }
    }

    @Override
    public void afterMethod(MethodExecutionContext call) {
        if (!(call.getTarget() instanceof Connection)) {
            return;
        }
        boolean hasFailed = call.getThrown() != null;
        switch (call.getMethod().getName()) {
            case "commit" -> {
                hideIf(UnknownOutcome.isIn(call.getThrown()));
                if (isHandedOver && !hasFailed) {
                    writes.forget();
                }
                send("the transaction has committed", hasFailed, !hasFailed);
            }
            case "setAutoCommit" -> {
                if (commitsBySwitch) {
                    hideIf(UnknownOutcome.isIn(call.getThrown()));
                    send("the transaction has committed", hasFailed || mayIgnoreAutoCommit, !hasFailed);
                }
            }
            case "rollback" -> {
                if (call.getMethod().getParameterCount() == 0) {
                    send("the transaction has ended", hasFailed || mayIgnoreAutoCommit, false);
                }
            }
            case "close" -> {
                send("the connection is closed", false, false);
                checkClosed();
            }
            case "abort" -> {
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
        }
    }

    /**
     * @param mayGoOn whether the transaction may still be open
     * @param throwsFailure false if the caller has a failure already, or is cleaning up. The client logs and repeats the eviction anyway
     */
    private void send(String after, boolean mayGoOn, boolean throwsFailure) {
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
            writes.send(after, mayGoOn);
        } catch (RuntimeException e) {
            if (throwsFailure) {
                throw sneaky(failure(e, null));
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
        }
    }

    /** Code that uses JDBC rolls back only after the exceptions of JDBC. */
    private static SQLException failure(RuntimeException cause, @Nullable String state) {
        return new SQLException(cause.getMessage(), state, cause);
    }

    /** The library's listeners declare no exception, but the methods of JDBC around them do. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> RuntimeException sneaky(SQLException failure) throws E {
        throw (E) failure;
    }
}
