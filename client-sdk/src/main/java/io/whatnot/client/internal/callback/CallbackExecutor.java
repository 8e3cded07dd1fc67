package io.whatnot.client.internal.callback;

import io.whatnot.client.internal.base.GatheringExecutor;
import io.whatnot.core.time.Scheduler;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Runs user code: the callbacks of futures, or listeners. One thread of a pool runs all waiting tasks, because waking a
 * thread costs more than most tasks. While tasks wait, a periodic check adds threads if the running tasks block.
 *
 * <p>The executor never rejects a task. If it can't get a thread, the next check tries again.
 */
public final class CallbackExecutor implements GatheringExecutor {
    private static final long CHECK_MILLIS = 20;
    /** The threads count as blocked if, at their present pace, the waiting tasks would take more checks than this. */
    private static final int CHECKS_MAX = 5;

    private static final long IDLE_SECONDS_MAX = 10;
    /** Long enough that the many calls which a close fails don't each start a thread. */
    private static final long IDLE_MILLIS_WHEN_CLOSED = 20;

    private final Logger log;
    private final Scheduler scheduler;
    private final ThreadPoolExecutor pool;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** How many calls of {@link #gather} are running. */
    private final AtomicInteger gathering = new AtomicInteger();
    /** Whether a thread was asked to run the tasks. Cleared by any thread that finds none: the others may be blocked. */
    private final AtomicBoolean draining = new AtomicBoolean();

    private final AtomicBoolean checking = new AtomicBoolean();
    private final AtomicLong ended = new AtomicLong();
    private volatile boolean shortOfThreads;
    private volatile boolean closed;

    /** Creates an executor that has no thread yet. */
    public CallbackExecutor(Logger log, Scheduler scheduler, ThreadFactory threads, int threadsMax) {
        this.log = log;
        this.scheduler = scheduler;
        // This queue wakes the thread that worked last, so the others end even under steady load.
        this.pool = new ThreadPoolExecutor(
                0, threadsMax, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (gathering.get() == 0) {
            dispatch();
        }
    }

    /** Wakes no thread until the action ends. That thread would take the core before the other tasks are added. */
    @Override
    public void gather(Runnable adding) {
        gathering.incrementAndGet();
        try {
            adding.run();
        } finally {
            gathering.decrementAndGet();
            dispatch();
        }
    }

    /** Lets threads end as soon as they have no work. Tasks that come later are still run. */
    public void close() {
        closed = true;
        pool.setKeepAliveTime(IDLE_MILLIS_WHEN_CLOSED, TimeUnit.MILLISECONDS);
        checking.set(false); // the timer has stopped
        dispatch();
    }

    private void dispatch() {
        if (tasks.isEmpty()) {
            return;
        }
        boolean isFirst = draining.compareAndSet(false, true);
        if (isFirst && addThread()) {
            return;
        }
        if (isFirst && closed) { // a check would get no thread either
            drain();
        } else {
            checkLater();
        }
    }

    private boolean addThread() {
        try {
            pool.execute(this::drain);
            shortOfThreads = false;
            return true;
        } catch (RuntimeException | Error e) { // the limit of the pool, or that of the machine
            if (!shortOfThreads) {
                log.warn(
                        "callbacks and listeners must wait: {} threads run them, and no other could be started",
                        pool.getPoolSize(),
                        e);
            }
            shortOfThreads = true;
            return false;
        }
    }

    private void drain() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (!tasks.isEmpty()) { // this task may block
                checkLater();
            }
            try {
                task.run();
            } catch (Throwable e) { // no failure may stop the other tasks
                log.error("a callback failed", e);
            }
            ended.incrementAndGet();
            Thread.interrupted(); // a callback may leave its thread interrupted
        }
        draining.set(false);
        dispatch(); // a task may have arrived since the last poll
    }

    private void checkLater() {
        if (!checking.get() && checking.compareAndSet(false, true)) {
            long before = ended.get();
            try {
                if (closed) {
                    pool.execute(() -> {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
                        check(ended.get() - before);
                    });
                } else {
                    scheduler.schedule(CHECK_MILLIS, () -> check(ended.get() - before));
                }
            } catch (RuntimeException | Error e) {
                checking.set(false); // the next task tries it again
                if (!closed) {
                    log.warn("waiting callbacks can't be checked", e);
                }
            }
        }
    }

    /** Doubles the number of busy threads if no task has ended since the last check, or far too few. */
    private void check(long pace) {
        checking.set(false);
        int waiting = tasks.size();
        if (waiting > CHECKS_MAX * pace) {
            int more = Math.min(waiting, Math.max(1, pool.getActiveCount()));
            while (more > 0 && addThread()) {
                more--;
            }
        }
        if (waiting > 0) {
            checkLater();
        }
    }
}
