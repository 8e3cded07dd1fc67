package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a data source, which is kept, because a pool can be exhausted just when the cluster needs it. Each
 * statement is a transaction of its own, and has a time limit. Calls take turns.
 */
final class KeptConnection implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 5;

    /** Executes a statement whose parameters are set. */
    interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    /** A connection, and the settings that it gets back when it returns to its pool. */
    private static final class Borrowed {
        final Connection connection;
        boolean autoCommit = true;
        boolean readsUncommitted;
        int networkMillis = -1;
        /** H2 keeps the time limit of a statement for its whole connection. */
        int querySeconds = -1;

        Borrowed(Connection connection) {
            this.connection = connection;
        }
    }

    private final DataSource source;
    private final Executor threads;
    private final Lock turn = new ReentrantLock(true);

    /** A data source may block for minutes, so a thread of its own asks it. Null if nobody has asked. */
    private @Nullable CompletableFuture<Borrowed> borrowed;

    private volatile String lastRefusal = "";
    private volatile boolean isClosed;

    KeptConnection(DataSource source, Executor threads) {
        this.threads = threads;
        this.source = source;
    }

    /**
     * Executes a statement. If a connection that has worked before turns out to be dead, the statement is sent again.
     *
     * @throws SQLException if the database refuses it
     * @throws IOException if there is no connection
     */
    <T> T execute(String sql, Use<T> use, Object... parameters) throws SQLException, IOException {
        awaitTurn();
        try {
            boolean mayBeStale = isConnected();
            try {
                return attempt(sql, use, parameters);
            } catch (SQLException e) {
                if (mayBeStale && borrowed == null) {
                    return attempt(sql, use, parameters);
                }
                throw e;
            }
        } finally {
            turn.unlock();
            if (isClosed) {
                close();
            }
        }
    }

    private void awaitTurn() throws IOException {
        try {
            if (!turn.tryLock(PATIENCE_SECONDS + 1, TimeUnit.SECONDS)) {
                throw new IOException("the database does not answer, or gives no connection. Check that it runs, and"
                        + " that this machine reaches it" + lastRefusal);
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private boolean isConnected() {
        return borrowed != null && borrowed.isDone() && !borrowed.isCompletedExceptionally();
    }

    private <T> T attempt(String sql, Use<T> use, Object[] parameters) throws SQLException, IOException {
        Borrowed now = connect();
        try (PreparedStatement statement = now.connection.prepareStatement(sql)) {
            now.querySeconds = now.querySeconds < 0 ? statement.getQueryTimeout() : now.querySeconds;
            // The database ends the statement before the driver gives up the connection, so none is left waiting there.
            statement.setQueryTimeout(PATIENCE_SECONDS - 1);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return use.of(statement);
        } catch (SQLException e) {
            // After a failover, a connection may lead to what is now a replica.
            if (SqlFailure.isReadOnly(e) || SqlFailure.isOfConnection(e) || !isValid(now.connection)) {
                borrowed = null;
                giveBack(now);
            }
            throw e;
        }
    }

    private static boolean isValid(Connection connection) {
        try {
            return connection.isValid(1);
        } catch (SQLException e) {
            return false;
        }
    }

    private Borrowed connect() throws IOException {
        if (borrowed == null) {
            if (isClosed) {
                throw new IOException("this instance has stopped");
            }
            borrowed = borrow();
        }
        try {
            return borrowed.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the data source gives no connection. Check that the database runs, and that the pool has room for"
                            + " the one connection that Whatnot keeps" + lastRefusal,
                    e);
        } catch (ExecutionException e) {
            borrowed = null;
            throw new IOException(
                    "can't connect to the database. Check that it runs, and the data source's address and password"
                            + lastRefusal,
                    e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private CompletableFuture<Borrowed> borrow() {
        CompletableFuture<Borrowed> result = new CompletableFuture<>();
        Runnable ask = () -> {
            try {
                result.complete(prepare(new Borrowed(source.getConnection())));
                lastRefusal = "";
            } catch (SQLException | RuntimeException | Error e) {
                lastRefusal = " (" + SqlFailure.text(e) + ")";
                result.completeExceptionally(e);
            }
        };
        threads.execute(ask);
        return result;
    }

    private static Borrowed prepare(Borrowed fresh) throws SQLException {
        Connection connection = fresh.connection;
        try {
            fresh.autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true);
            // An instance must not act on a record that may yet be rolled back.
            fresh.readsUncommitted = connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
            if (fresh.readsUncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
            int networkMillis = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, PATIENCE_SECONDS * 1_000);
            fresh.networkMillis = networkMillis;
        } catch (SQLFeatureNotSupportedException e) {
            // The limit of the statements remains.
        } catch (SQLException | RuntimeException e) {
            giveBack(fresh);
            throw e;
        }
        return fresh;
    }

    private static void giveBack(Borrowed used) {
        try (Connection connection = used.connection) {
            if (used.querySeconds >= 0) {
                try (var statement = connection.createStatement()) {
                    statement.setQueryTimeout(used.querySeconds);
                }
            }
            if (used.networkMillis >= 0) {
                connection.setNetworkTimeout(Runnable::run, used.networkMillis);
            }
            if (used.readsUncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            }
            connection.setAutoCommit(used.autoCommit);
        } catch (SQLException | RuntimeException dead) {
            // Its pool discards it.
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("the wait for the database was interrupted");
    }

    /** Executes a last statement if a connection is at hand, and closes. A failure is ignored. */
    void closeAfter(String sql, Object... parameters) {
        isClosed = true;
        try {
            if (turn.tryLock(1, TimeUnit.SECONDS)) {
                try {
                    if (isConnected()) {
                        attempt(sql, PreparedStatement::executeUpdate, parameters);
                    }
                } finally {
                    turn.unlock();
                }
            }
        } catch (SQLException | IOException ignored) {
            // The caller does not depend on it.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    /** If a call is under way, the connection is returned when that ends. */
    @Override
    public void close() {
        isClosed = true;
        if (turn.tryLock()) {
            try {
                if (borrowed != null) {
                    var unused = borrowed.thenAccept(KeptConnection::giveBack);
                    borrowed = null;
                }
            } finally {
                turn.unlock();
            }
        }
    }
}
