package io.whatnot.testing;

import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A clock that runs as usual and can be moved ahead. Tasks that fall due on the way run one by one, each at its time. So heartbeats
 * are sent although a minute passes in a few milliseconds.
 */
final class TestClock implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TestClock.class);

    /** Held while a task runs: one does at a time. */
    private final ReentrantLock running = new ReentrantLock();

    private final Object tasksLock = new Object();
    private final TreeSet<Task> tasks =
            new TreeSet<>(Comparator.comparingLong((Task task) -> task.dueNanos).thenComparingLong(task -> task.id));
    private final Instant startedAt = Instant.now();
    private final long startedNanos = System.nanoTime();
    private final Thread thread = new Thread(this::run, "whatnot-test-clock");
    private volatile long aheadNanos;
    private volatile boolean closed;
    private long lastId;

    TestClock() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Nanoseconds since the clock was made. */
    @Override
    public long nanoTime() {
        return System.nanoTime() - startedNanos + aheadNanos;
    }

    /** The wall clock, which is moved ahead too. */
    Instant wallClock() {
        return startedAt.plusNanos(nanoTime());
    }

    @Override
    public Timer schedule(long delayMillis, Runnable action) {
        synchronized (tasksLock) {
            Task task = new Task(nanoTime() + Math.max(0, delayMillis) * 1_000_000, ++lastId, action);
            tasks.add(task);
            if (tasks.first() == task) {
                tasksLock.notifyAll();
            }
            return task;
        }
    }

    /**
     * Moves the clock ahead, and runs what is due on the way.
     *
     * @param afterEach run after each task
     */
    void pass(Duration time, Runnable afterEach) {
        running.lock();
        try {
            long end = nanoTime() + time.toNanos();
            for (Task next = takeDueBy(end); next != null; next = takeDueBy(end)) {
                moveTo(next.dueNanos);
                next.run();
                afterEach.run();
            }
            moveTo(end);
        } finally {
            running.unlock();
        }
    }

    private void moveTo(long nanos) {
        long ahead = aheadNanos; // changed by whoever has the lock alone
        aheadNanos = ahead + Math.max(0, nanos - nanoTime());
    }

    private @Nullable Task takeDueBy(long nanos) {
        synchronized (tasksLock) {
            return tasks.isEmpty() || tasks.first().dueNanos > nanos ? null : tasks.pollFirst();
        }
    }

    // ---- time that passes by itself

    private void run() {
        try {
            while (!closed) {
                awaitDue();
                running.lock();
                try {
                    Task next = takeDueBy(nanoTime());
                    if (next != null) {
                        next.run();
                    }
                } finally {
                    running.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private void awaitDue() throws InterruptedException {
        synchronized (tasksLock) {
            while (tasks.isEmpty() || tasks.first().dueNanos > nanoTime()) {
                long nanos = tasks.isEmpty() ? Long.MAX_VALUE : tasks.first().dueNanos - nanoTime();
                tasksLock.wait(Math.max(1, nanos / 1_000_000));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private final class Task implements Timer {
        private final long dueNanos;
        private final long id;
        private final Runnable action;

        Task(long dueNanos, long id, Runnable action) {
            this.dueNanos = dueNanos;
            this.id = id;
            this.action = action;
        }

        void run() {
            try {
                action.run();
            } catch (RuntimeException | Error e) { // the clock goes on, as it does outside of tests
                LOG.error("a scheduled task failed", e);
            }
        }

        @Override
        public void cancel() {
            synchronized (tasksLock) {
                tasks.remove(this);
            }
        }
    }
}
