package io.whatnot.client.internal.callback;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the application's virtual threads away from the locks that the client's own threads need.
 *
 * <p>Sending a frame, starting a timer and waking a callback thread all take locks of libraries. A virtual thread that
 * waits for one of them loses its carrier, and a busy application may not return it for many seconds. The timer and the
 * event loops would wait behind it, and the session would expire. So a virtual thread passes such steps to a platform
 * thread, through a queue that takes no lock. That thread exists only while virtual threads use the client.
 */
public final class PlatformRelay implements Executor {
    private static final long IDLE_SECONDS_MAX = 10;

    private final ThreadPoolExecutor relay;

    public PlatformRelay(ThreadFactory threads) {
        relay = new ThreadPoolExecutor(0, 1, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new LinkedTransferQueue<>(), threads);
    }

    /** Runs a step that does not block: at once on a platform thread, and soon and in order for a virtual thread. */
    @Override
    public void execute(Runnable step) {
        if (!Thread.currentThread().isVirtual()) {
            step.run();
            return;
        }
        try {
            relay.execute(step);
        } catch (OutOfMemoryError noThread) {
            if (relay.remove(step)) {
                step.run();
            }
        }
    }

    /** Returns a scheduler whose timers virtual threads start and cancel through this relay. */
    public Scheduler guarding(Scheduler scheduler) {
        return new Scheduler() {
            @Override
            public long nanoTime() {
                return scheduler.nanoTime();
            }

            @Override
            public Timer schedule(long delayMillis, Runnable task) {
                RelayedTimer timer = new RelayedTimer();
                execute(() -> timer.start(scheduler, delayMillis, task));
                return timer;
            }
        };
    }

    /** Lets the thread end as soon as it has no work. Steps that come later are still run. */
    public void close() {
        relay.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }

    /** A platform thread can cancel it before the relay has started it. */
    private final class RelayedTimer implements Scheduler.Timer {
        private volatile Scheduler.@Nullable Timer started;
        private volatile boolean isCancelled;

        void start(Scheduler scheduler, long delayMillis, Runnable task) {
            started = scheduler.schedule(delayMillis, () -> {
                if (!isCancelled) {
                    task.run();
                }
            });
            if (isCancelled) {
                cancel();
            }
        }

        @Override
        public void cancel() {
            isCancelled = true;
            Scheduler.Timer timer = started;
            if (timer != null) {
                execute(timer::cancel);
            }
        }
    }
}
