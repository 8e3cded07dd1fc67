package io.whatnot.client.internal;

import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.Scheduler.Timer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A timer for one task, which can be started again and stopped. Whoever owns it stops it when nobody needs the task any
 * more: a timer that is left running keeps everything that its task refers to in memory. Guarded.
 */
public final class RestartableTimer {
    private final Scheduler scheduler;
    private final ClientLock lock;
    private final Consumer<DeferredActions> task;
    private @Nullable Timer running;

    /**
     * A timer that does not run yet.
     *
     * @param task what it runs, with the guard held
     */
    public RestartableTimer(Scheduler scheduler, ClientLock lock, Consumer<DeferredActions> task) {
        this.scheduler = scheduler;
        this.lock = lock;
        this.task = task;
    }

    /** Runs the task once after that time, and not at the time that was set before. */
    public void start(long delayMillis) {
        stop();
        Timer[] started = new Timer[1];
        started[0] = scheduler.schedule(
                Math.max(1, delayMillis),
                () -> lock.run(deferred -> {
                    // The timer may have been stopped while its thread waited for the guard.
                    if (running != null && running == started[0]) {
                        running = null;
                        task.accept(deferred);
                    }
                }));
        running = started[0];
    }

    /** The task does not run any more. */
    public void stop() {
        if (running != null) {
            running.cancel();
            running = null;
        }
    }
}
