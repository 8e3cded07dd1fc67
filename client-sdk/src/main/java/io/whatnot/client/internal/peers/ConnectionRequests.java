package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Asks a data source for one connection. A request may block for minutes, so each has its own thread, and further ones follow
 * while none has an answer. The first answer wins, and later ones go back at once. With one request at a time, a pool whose
 * connections have gone silent in a failover would test them one after another, and the fence would stop the cluster meanwhile.
 */
final class ConnectionRequests {
    private static final int REQUESTS_MAX = 128;
    private static final long AGAIN_MILLIS = 2_000;

    /** Only a data source without time-outs leaves so many unanswered. */
    private static final int MANY_REQUESTS = 32;

    private static final long SELDOM_MILLIS = 30_000;

    private static final int BURST_REQUESTS = 16;
    private static final long BURST_STEP_MILLIS = 200;
    /** A database that is only slow must not get one burst after another. */
    private static final long BURST_PAUSE_MILLIS = 30_000;

    private final DataSource source;
    private final PeersContext context;
    private final Runnable onReady;

    private @Nullable BorrowedConnection ready;
    private boolean isWanted;
    private int running;
    private long askedAt;
    private long requests;
    /** The number of the latest request that has failed. */
    private long refused;

    private String lastRefusal = "";
    private long burstAt;
    private int burstLeft;
    private boolean isClosed;

    /** @param onReady runs on the thread of the request that has won */
    ConnectionRequests(DataSource source, PeersContext context, Runnable onReady) {
        this.onReady = onReady;
        this.source = source;
        this.context = context;
        this.burstAt = context.now() - BURST_PAUSE_MILLIS;
    }

    /**
     * A connection has gone silent, and so may all idle ones of the pool. A request tests them one after another, each for some seconds.
     * Many requests test them side by side.
     */
    synchronized void suspectIdleConnections() {
        if (context.now() - burstAt >= BURST_PAUSE_MILLIS) {
            burstAt = context.now();
            burstLeft = BURST_REQUESTS;
        }
    }

    /** A connection that has come after its caller gave up; otherwise null. */
    synchronized @Nullable BorrowedConnection poll() {
        BorrowedConnection taken = ready;
        ready = null;
        return taken;
    }

    synchronized BorrowedConnection take(long patienceMillis) throws IOException, InterruptedException {
        long deadline = context.now() + patienceMillis;
        if (ready == null && !isClosed && (!isWanted || refused == requests)) {
            isWanted = true;
            ask();
        }
        while (true) {
            BorrowedConnection taken = poll();
            if (taken != null) {
                return taken;
            }
            if (isClosed) {
                throw new IOException("this instance has stopped");
            }
            if (refused == requests) {
                throw new IOException(
                        "can't connect to the database. Check that it runs, and the data source's address and password"
                                + lastRefusal);
            }
            if (context.now() - deadline >= 0) {
                throw new IOException(
                        "the data source gives no connection. Check that the database runs, and that the pool has room, as must that of a proxy, for the one connection that Whatnot keeps"
                                + lastRefusal);
            }
            askAgainIfDue();
            wait(BURST_STEP_MILLIS);
        }
    }

    private void askAgainIfDue() {
        long pauseMillis = running >= MANY_REQUESTS ? SELDOM_MILLIS : burstLeft > 0 ? BURST_STEP_MILLIS : AGAIN_MILLIS;
        if (context.now() - askedAt >= pauseMillis) {
            int count = Math.max(1, Math.min(running, burstLeft));
            burstLeft = Math.max(0, burstLeft - count);
            for (int i = 0; i < count; i++) {
                ask();
            }
        }
    }

    private void ask() {
        if (running < REQUESTS_MAX) {
            long number = requests + 1;
            context.threads().execute(() -> request(number));
            requests = number;
            running++;
            askedAt = context.now();
        }
    }

    private void request(long number) {
        BorrowedConnection fresh;
        try {
            fresh = new BorrowedConnection(source.getConnection());
        } catch (SQLException | RuntimeException | Error e) {
            failed(number, e);
            return;
        }
        if (offer(fresh)) {
            onReady.run();
        } else {
            fresh.giveBack();
        }
    }

    private synchronized boolean offer(BorrowedConnection fresh) {
        running--;
        if (!isWanted) {
            return false;
        }
        isWanted = false;
        ready = fresh;
        lastRefusal = "";
        notifyAll();
        return true;
    }

    private synchronized void failed(long number, Throwable why) {
        running--;
        refused = Math.max(refused, number);
        notifyAll();
        lastRefusal = " (" + SqlFailure.text(why) + ")";
    }

    /** A statement has got its answer. */
    synchronized void endBurst() {
        burstLeft = 0;
    }

    /** To be appended to a sentence; empty if the data source works. */
    synchronized String lastRefusal() {
        return lastRefusal;
    }

    /** Takes no further connection. One may still be {@linkplain #poll ready}. */
    synchronized void close() {
        isClosed = true;
        isWanted = false;
        notifyAll();
    }
}
