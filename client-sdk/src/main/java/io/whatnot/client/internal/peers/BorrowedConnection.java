package io.whatnot.client.internal.peers;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLWarning;

/** A connection of a pool with Whatnot's settings. It gets its own back when it returns. All methods may block. */
final class BorrowedConnection {
    /** The database ends a statement before the driver gives up the connection, so none is left waiting there. */
    static final int STATEMENT_SECONDS = 4;

    private static final int NETWORK_MILLIS = 5_000;

    private final Connection connection;
    private Dialect dialect = Dialect.UNKNOWN;
    private boolean autoCommit = true;
    private boolean readsUncommitted;
    private int networkMillis = -1;
    /** H2 keeps the time limit of a statement for its whole connection. */
    private int querySeconds = -1;

    BorrowedConnection(Connection connection) throws SQLException {
        this.connection = connection;
        try {
            limitSilence();
            autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true);
            // An instance must not act on a record that may yet be rolled back.
            readsUncommitted = connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
            if (readsUncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
            DatabaseMetaData about = connection.getMetaData();
            dialect = new Dialect(String.valueOf(about.getDatabaseProductName()), String.valueOf(about.getURL()));
        } catch (SQLFeatureNotSupportedException e) {
            // It works as it is.
        } catch (SQLException | RuntimeException e) {
            giveBack();
            throw e;
        }
    }

    private void limitSilence() throws SQLException {
        try {
            int own = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_MILLIS);
            networkMillis = own;
        } catch (SQLFeatureNotSupportedException e) {
            // The limit of the statements remains.
        }
    }

    Dialect dialect() {
        return dialect;
    }

    <T> T execute(String sql, KeptConnection.Use<T> use, Object[] parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            querySeconds = querySeconds < 0 ? statement.getQueryTimeout() : querySeconds;
            statement.setQueryTimeout(STATEMENT_SECONDS);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            T result = use.of(statement);
            SQLWarning warning = statement.getWarnings();
            if (warning != null && SqlFailure.isUnreplicated(warning)) {
                throw new SQLTimeoutException(warning.getMessage());
            }
            return result;
        }
    }

    /** Breaks it, so that its pool does not lend it again. */
    void evict() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException unsupported) {
            // Its pool retires it in its own time.
        }
        giveBack();
    }

    void giveBack() {
        try (connection) {
            if (querySeconds >= 0) {
                try (var statement = connection.createStatement()) {
                    statement.setQueryTimeout(querySeconds);
                }
            }
            if (readsUncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            }
            connection.setAutoCommit(autoCommit);
            if (networkMillis >= 0) {
                connection.setNetworkTimeout(Runnable::run, networkMillis);
            }
        } catch (SQLException | RuntimeException dead) {
            // Its pool discards it.
        }
    }
}
