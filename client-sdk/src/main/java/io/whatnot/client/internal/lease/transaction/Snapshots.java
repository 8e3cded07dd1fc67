package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.internal.base.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Asks the databases of the thread's transaction whether it already reads from a snapshot. None of them has a query for that, but
 * they refuse to change a transaction's characteristics after its first statement. Needs spring-jdbc, which is optional.
 */
final class Snapshots {
    private static final String ACTIVE_TRANSACTION = "25001";

    /** Ordered by their risk. */
    enum State {
        /** Each statement sees the latest commits, or the database is unknown. */
        NEVER,
        NOT_YET,
        TAKEN
    }

    private Snapshots() {}

    /** After {@link State#TAKEN}, PostgreSQL has aborted the transaction. */
    static State ofThread() {
        State worst = State.NEVER;
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            ConnectionHandle handle = resource instanceof ConnectionHolder holder ? holder.getConnectionHandle() : null;
            if (handle != null) {
                Connection connection = handle.getConnection();
                State state = of(JdbcTransactions.physical(connection));
                handle.releaseConnection(connection);
                worst = state.compareTo(worst) > 0 ? state : worst;
            }
        }
        return worst;
    }

    private static State of(Connection connection) {
        try {
            if (JdbcTransactions.isUnfetched(connection) || connection.getAutoCommit()) {
                return State.NOT_YET;
            }
            return switch (connection.getMetaData().getDatabaseProductName()) {
                case "PostgreSQL" ->
                    connection.getTransactionIsolation() < Connection.TRANSACTION_REPEATABLE_READ
                            ? State.NEVER
                            : probe(connection, "set transaction not deferrable");
                case "MySQL", "MariaDB" -> // under SERIALIZABLE, their reads lock the latest rows
                    connection.getTransactionIsolation() != Connection.TRANSACTION_REPEATABLE_READ
                            ? State.NEVER
                            : probe(connection, "set transaction isolation level repeatable read");
                case null, default -> State.NEVER;
            };
        } catch (SQLException e) {
            if (ACTIVE_TRANSACTION.equals(e.getSQLState())) {
                return State.TAKEN;
            }
            // A proxy may not know the statement, and a broken connection fails the transaction anyway.
            LoggerFactory.getLogger(Snapshots.class).debug("can't tell whether the transaction has a snapshot", e);
            return State.NOT_YET;
        }
    }

    private static State probe(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return State.NOT_YET;
        }
    }
}
