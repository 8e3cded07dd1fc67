package io.whatnot.core.time;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The machine's monotonic clock, and one daemon thread for all tasks. */
public final class SystemScheduler implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemScheduler.class);

    private static final long SHORTAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ScheduledThreadPoolExecutor executor;

    /** Creates a scheduler whose thread has the given name. */
    public SystemScheduler(String threadName) {
        executor = new ScheduledThreadPoolExecutor(1, worker -> {
            Thread thread = new Thread(() -> work(worker), threadName);
            thread.setDaemon(true);
            return thread;
        });
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // only after close()
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.prestartCoreThread(); // creating a thread may fail later
        LockSupport.parkNanos(0); // and so may the first use of a class
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        ScheduledFuture<?> future = executor.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        return () -> future.cancel(false);
    }

    /** Needs no memory to go on, unlike a task that schedules itself. So it outlives a full heap. */
    @Override
    public Timer repeat(long pauseMillis, Runnable task) {
        ScheduledFuture<?> future =
                executor.scheduleWithFixedDelay(() -> run(task), pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
        return () -> future.cancel(false);
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) { // includes Errors, which the unread future would hide
            report(e);
        }
    }

    private static void report(Throwable failure) {
        try {
            LOG.error("a scheduled task failed", failure);
        } catch (Throwable noMemory) {
            // To throw it would end a repetition.
        }
    }

    /** The pool's thread needs memory even to wait. If it ends for lack of it, the pool can't create another either. */
    private void work(Runnable worker) {
        try {
            worker.run();
        } catch (OutOfMemoryError e) {
            while (!replaceThread()) {
                LockSupport.parkNanos(SHORTAGE_NANOS);
            }
        }
    }

    /** Returns false while memory is lacking. */
    private boolean replaceThread() {
        try {
            executor.prestartCoreThread();
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    /** Stops the scheduler and discards pending tasks. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
