package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.whatnot.core.time.Scheduler;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timer for tasks that treat silent nodes as dead. This node may itself have been stalled by a busy machine or by
 * garbage collection, with messages from other nodes still unread in its sockets. So when a task is due, the timer
 * first gives the node time to read: the task runs after a short pause without a stall. This never postpones the task
 * by more than half its delay.
 */
final class PatientTimer implements Timer {
    /** The pause is the delay divided by this number. */
    private static final int PAUSE_PART = 16;

    private final Scheduler scheduler;

    PatientTimer(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        Waiting waiting = new Waiting(task, unit.toMillis(delay));
        waiting.begin();
        return waiting;
    }

    @Override
    public Set<Timeout> stop() {
        return Set.of();
    }

    private final class Waiting implements Timeout {
        private final TimerTask task;
        private final long delayMillis;
        private final long pauseMillis;
        private final long latestNanos;
        private Scheduler.@Nullable Timer next;
        private long pausedAtNanos;
        private boolean cancelled;
        private boolean expired;

        Waiting(TimerTask task, long delayMillis) {
            this.task = task;
            this.delayMillis = delayMillis;
            this.pauseMillis = Math.max(1, delayMillis / PAUSE_PART);
            this.latestNanos = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis + delayMillis / 2);
        }

        synchronized void begin() {
            next = scheduler.schedule(delayMillis, this::pause);
        }

        private synchronized void pause() {
            if (!cancelled) {
                pausedAtNanos = scheduler.nanoTime();
                next = scheduler.schedule(pauseMillis, this::look);
            }
        }

        private void look() {
            synchronized (this) {
                long now = scheduler.nanoTime();
                boolean stalled = now - pausedAtNanos > 2 * TimeUnit.MILLISECONDS.toNanos(pauseMillis);
                if (stalled && now - latestNanos < 0) {
                    pause();
                    return;
                }
                if (cancelled) {
                    return;
                }
                expired = true;
            }
            try {
                task.run(this);
            } catch (Exception e) {
                throw new IllegalStateException("a task of a timer failed", e);
            }
        }

        @Override
        public Timer timer() {
            return PatientTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public synchronized boolean isExpired() {
            return expired;
        }

        @Override
        public synchronized boolean isCancelled() {
            return cancelled;
        }

        @Override
        public synchronized boolean cancel() {
            if (expired || cancelled) {
                return false;
            }
            cancelled = true;
            if (next != null) {
                next.cancel();
            }
            return true;
        }
    }
}
