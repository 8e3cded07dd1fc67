package io.whatnot.node.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.whatnot.core.time.Scheduler;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A use of the process's event loops for heartbeats, votes and Whatnot's own requests between nodes, in both directions.
 * They end with their last use. Clients and entries have other loops, so that they delay no heartbeat.
 *
 * <p>As a scheduler, it runs its tasks on one of the loops, so the time-outs of a connection need no thread.
 */
public final class PeerLoops implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLoops.class);

    /** At shutdown, the loops run until no task has come for this long. Channels that are closing still send some. */
    static final long QUIET_MILLIS = 100;

    static final long SHUTDOWN_MILLIS_MAX = 1_000;

    private static final class Shared {
        private int uses;
        private @Nullable EventLoopGroup group;

        synchronized EventLoopGroup acquire() {
            if (group == null) {
                EventLoopGroup loops = Sockets.available().eventLoops(1, "whatnot-nodes-io");
                loops.forEach(loop -> loop.execute(() -> {})); // creating a thread may fail later
                group = loops;
            }
            uses++;
            return group;
        }

        synchronized void release() {
            if (--uses == 0) {
                Objects.requireNonNull(group)
                        .shutdownGracefully(QUIET_MILLIS, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
                group = null;
            }
        }
    }

    private static final Shared OF_PROCESS = new Shared();

    private final EventLoopGroup group = OF_PROCESS.acquire();
    private final EventLoop timers = group.next();
    private final AtomicBoolean closed = new AtomicBoolean();

    EventLoopGroup group() {
        return group;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        try {
            Future<?> timer = timers.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException afterTheLastUse) {
            return () -> {};
        }
    }

    private void run(Runnable task) {
        try {
            if (!closed.get()) {
                task.run();
            }
        } catch (Throwable e) { // the unread future would hide it
            LOG.error("a scheduled task failed", e);
        }
    }

    /** Ends this use, and discards its pending tasks. Close its channels and servers first. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            OF_PROCESS.release();
        }
    }
}
