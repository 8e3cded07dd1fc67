package io.whatnot.client.internal.base;

import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.Scheduler.Timer;
import org.jspecify.annotations.Nullable;

/**
 * A timer for one task that can be restarted and stopped. Stop it when the task is no longer needed, because a running
 * timer keeps all objects that the task references in memory. Guarded by the client lock.
 */
public final class RestartableTimer {
    private final Scheduler scheduler;
    private final ClientLock lock;
    private final Runnable task;
    private @Nullable Timer running;

    /**
     * Creates a stopped timer.
     *
     * @param task runs with the client lock held
     */
    public RestartableTimer(Scheduler scheduler, ClientLock lock, Runnable task) {
        this.scheduler = scheduler;
        this.lock = lock;
        this.task = task;
    }

    /** Schedules the task to run once after the delay, replacing any earlier schedule. */
    @SuppressWarnings("ReferenceEquality")
    public void start(long delayMillis) {
        stop();
        Timer[] started = new Timer[1];
        started[0] = scheduler.schedule(
                Math.max(1, delayMillis),
                () -> lock.run(() -> {
                    // The timer may have been stopped while its thread waited for the lock.
                    if (running != null && running == started[0]) {
                        running = null;
                        task.run();
                    }
                }));
        running = started[0];
    }

    /** Starts the timer unless it is running. */
    public void startIfStopped(long delayMillis) {
        if (running == null) {
            start(delayMillis);
        }
    }

    /** Cancels the scheduled run, if any. */
    public void stop() {
        if (running != null) {
            running.cancel();
            running = null;
        }
    }
}
