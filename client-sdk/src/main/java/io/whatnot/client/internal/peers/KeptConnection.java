package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a data source, which is kept, because a pool can be exhausted just when the cluster needs it. It is replaced after
 * a surprise and from time to time, so that it follows its pool to another user or server.
 *
 * <p>Calls take turns, and each statement is a transaction of its own. A driver's time-outs add up, so only threads that nobody has
 * to wait for call it.
 */
final class KeptConnection {
    private static final long STATEMENT_MILLIS = BorrowedConnection.STATEMENT_SECONDS * 1_000L;
    /** A database that still answers has reported the end of the statement by then. */
    private static final long PATIENCE_MILLIS = STATEMENT_MILLIS + 300;

    private static final long TURN_MILLIS = 6_000;
    private static final long CLOSE_MILLIS = 1_000;

    private static final long KEEP_MILLIS = 120_000;
    private static final long KEEP_MILLIS_IN_DOUBT = 5_000;
    /** How long a statement waits for the successor of a connection that works. */
    private static final long SUCCESSOR_MILLIS = 100;

    /** A whole pool is evicted at once, but a database that stays read-only loses only one connection in this time. */
    private static final long EVICTION_MILLIS = 5_000;

    private static final int EVICTIONS_AT_ONCE = 32;
    private static final int STATEMENTS_MAX = 32;

    /** Executes a statement whose parameters are set. */
    interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    private final PeersContext context;
    private final ConnectionRequests requests;
    private final Lock turn = new ReentrantLock(true);
    private final AtomicInteger statements = new AtomicInteger();

    private @Nullable BorrowedConnection kept;
    private long renewedAt;
    private long evictedUntil;
    private volatile Dialect dialect = Dialect.UNKNOWN;
    private volatile boolean isInDoubt;
    private volatile boolean isClosed;

    KeptConnection(DataSource source, PeersContext context) {
        this.context = context;
        this.requests = new ConnectionRequests(source, context, this::keepLatecomer);
        this.evictedUntil = context.now() - EVICTIONS_AT_ONCE * EVICTION_MILLIS;
    }

    /** That of the latest connection. */
    Dialect dialect() {
        return dialect;
    }

    /** The pool may lead to another database by now. */
    void doubt() {
        isInDoubt = true;
    }

    /**
     * Executes a statement. If a connection that has worked before turns out to be useless, the statement is sent again.
     *
     * @throws SQLException if the database refuses it, or does not answer in time. It may then have taken effect
     * @throws IOException if there is no connection
     */
    <T> T execute(Function<Dialect, String> sql, Use<T> use, Object... parameters) throws SQLException, IOException {
        return inTurn(TURN_MILLIS, PATIENCE_MILLIS, sql, use, parameters);
    }

    /** Executes a last statement with little patience, and closes in any case. */
    void closeAfter(String sql, Object... parameters) throws SQLException, IOException {
        boolean wasInterrupted = Thread.interrupted();
        try {
            inTurn(CLOSE_MILLIS, CLOSE_MILLIS, any -> sql, PreparedStatement::executeUpdate, parameters);
        } finally {
            close();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private <T> T inTurn(
            long turnMillis, long patienceMillis, Function<Dialect, String> sql, Use<T> use, Object[] parameters)
            throws SQLException, IOException {
        try {
            if (statements.get() >= STATEMENTS_MAX || !turn.tryLock(turnMillis, TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        "the database does not answer, or gives no connection. Check that it runs, and that this machine reaches it"
                                + requests.lastRefusal());
            }
            try {
                boolean mayBeStale = kept != null;
                try {
                    return attempt(patienceMillis, sql, use, parameters);
                } catch (SQLException e) {
                    if (mayBeStale && kept == null) {
                        return attempt(patienceMillis, sql, use, parameters);
                    }
                    throw e;
                }
            } finally {
                endTurn();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for the database was interrupted");
        }
    }

    private <T> T attempt(long patienceMillis, Function<Dialect, String> sql, Use<T> use, Object[] parameters)
            throws SQLException, IOException, InterruptedException {
        BorrowedConnection now = connect(patienceMillis);
        long sentAt = context.now();
        CompletableFuture<T> answer = send(() -> now.execute(sql.apply(now.dialect()), use, parameters));
        try {
            T result = answer.get(patienceMillis, TimeUnit.MILLISECONDS);
            requests.endBurst();
            // If the time limit ends PostgreSQL's wait for its synchronous standby, the statement succeeds, but a
            // failover loses it.
            if (context.now() - sentAt >= STATEMENT_MILLIS) {
                throw new SQLTimeoutException("a statement has reached its time limit");
            }
            return result;
        } catch (ExecutionException e) {
            SQLException failure = e.getCause() instanceof SQLException known ? known : new SQLException(e.getCause());
            dropUnlessSound(now, failure);
            throw failure;
        } catch (TimeoutException e) {
            abandon(now, answer);
            requests.suspectIdleConnections();
            throw new SQLTransientConnectionException("it does not answer", e);
        } catch (InterruptedException e) {
            abandon(now, answer);
            throw e;
        }
    }

    private <T> CompletableFuture<T> send(Callable<T> statement) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        context.threads().execute(() -> {
            statements.incrementAndGet();
            try {
                answer.complete(statement.call());
            } catch (Exception | Error e) {
                answer.completeExceptionally(e);
            } finally {
                statements.decrementAndGet();
            }
        });
        return answer;
    }

    private void abandon(BorrowedConnection busy, CompletableFuture<?> answer) {
        kept = null;
        var _ = answer.whenCompleteAsync((result, failure) -> busy.giveBack(), context.threads());
    }

    /** After a failover, a connection may lead to what is now a replica, and pools take that for healthy. */
    private void dropUnlessSound(BorrowedConnection used, SQLException failure) {
        if (SqlFailure.isOfStatement(failure)) {
            return;
        }
        kept = null;
        if (SqlFailure.isReadOnly(failure) && context.now() - evictedUntil >= 0) {
            evictedUntil =
                    Math.max(evictedUntil, context.now() - EVICTIONS_AT_ONCE * EVICTION_MILLIS) + EVICTION_MILLIS;
            release(used::evict);
        } else {
            release(used::giveBack);
        }
    }

    /** Waits a little, so that the pool mostly has its connection back before anybody asks for the next. */
    private void release(Runnable how) {
        try {
            CompletableFuture.runAsync(how, context.threads()).get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException dead) {
            // Its pool discards it.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private BorrowedConnection connect(long patienceMillis) throws IOException, InterruptedException {
        if (kept == null) {
            keep(requests.take(patienceMillis));
        } else if (context.now() - renewedAt >= (isInDoubt ? KEEP_MILLIS_IN_DOUBT : KEEP_MILLIS)) {
            renewedAt = context.now();
            isInDoubt = false;
            try {
                keep(requests.take(SUCCESSOR_MILLIS));
            } catch (IOException exhausted) {
                // The old one serves until the pool has another.
            }
        }
        return Objects.requireNonNull(kept);
    }

    /** An instance may send no statement for days, and must not hold two connections meanwhile. */
    private void keepLatecomer() {
        turn.lock();
        try {
            BorrowedConnection late = requests.poll();
            if (late != null) {
                keep(late);
            }
        } finally {
            endTurn();
        }
    }

    private void keep(BorrowedConnection next) {
        BorrowedConnection old = kept;
        kept = next;
        renewedAt = context.now();
        if (old != null) {
            release(old::giveBack);
        }
        if (!next.dialect().product().equals(dialect.product())
                && !next.dialect().isSupported()) {
            context.log().warn("{}.", next.dialect().whyUnsupported());
        }
        dialect = next.dialect();
    }

    private void endTurn() {
        turn.unlock();
        if (isClosed) {
            close();
        }
    }

    /** If a call is under way, the connection is returned when that ends. */
    void close() {
        isClosed = true;
        requests.close();
        if (turn.tryLock()) {
            try {
                Stream.of(kept, requests.poll()).filter(Objects::nonNull).forEach(each -> release(each::giveBack));
                kept = null;
            } finally {
                turn.unlock();
            }
        }
    }
}
