package io.whatnot.node.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One use of an event loop, which it keeps running. Its timers run on the loop, so they need no thread. */
public class LoopScheduler implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoopScheduler.class);

    /** At shutdown, a loop runs until no task has come for this long. Channels that are closing still send some. */
    static final long QUIET_MILLIS = 100;

    static final long SHUTDOWN_MILLIS_MAX = 1_000;

    private final EventLoop loop;
    private final Runnable release;
    private final AtomicBoolean closed = new AtomicBoolean();

    LoopScheduler(EventLoop loop, Runnable release) {
        this.loop = loop;
        this.release = release;
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        try {
            Future<?> timer = loop.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
            return () -> cancel(timer);
        } catch (RejectedExecutionException afterTheLastUse) {
            return () -> {};
        }
    }

    private static void cancel(Future<?> timer) {
        try {
            timer.cancel(false);
        } catch (RejectedExecutionException afterTheLastUse) {
            // The loop has dropped its timers.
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

    @Override
    public void runOnLoop(Runnable task) {
        if (loop.inEventLoop() || closed.get()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    /** Ends this use, and discards its pending timers. Close its channels and servers first. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            release.run();
        }
    }
}
