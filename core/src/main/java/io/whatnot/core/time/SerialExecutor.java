package io.whatnot.core.time;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks sequentially, in submission order, on the threads of another executor. If that executor rejects them, for
 * example because it has no thread, they stay queued and run when the next task is submitted. Guava's executor would drop such a task, and
 * never yields its thread, which may be an event loop.
 */
public final class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    /** The number of tasks after which a turn yields the thread. */
    private static final int TURN_TASKS = 256;

    private static final Object RUNNING = new Object();

    private final Executor executor;
    private final int turnTasks;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    /** The turn that is submitted but not yet started, or {@link #RUNNING}, or null if there is none. */
    private final AtomicReference<@Nullable Object> turn = new AtomicReference<>();

    /** Creates a serial executor on top of the given executor. */
    public SerialExecutor(Executor executor) {
        this(executor, TURN_TASKS);
    }

    /** The same for long tasks: a turn yields the thread after {@code turnTasks} of them. */
    public SerialExecutor(Executor executor, int turnTasks) {
        this.executor = executor;
        this.turnTasks = turnTasks;
    }

    /** How many tasks wait or run. */
    public int pending() {
        return count.get();
    }

    @Override
    public void execute(Runnable task) {
        count.incrementAndGet();
        tasks.add(task);
        start();
    }

    /** Runs a task on the calling thread if no other task waits or runs. Returns whether it did. */
    public boolean runIfIdle(Runnable task) {
        if (count.get() > 0 || !turn.compareAndSet(null, RUNNING)) {
            return false;
        }
        try {
            count.incrementAndGet();
            run(task);
        } finally {
            turn.set(null);
            start();
        }
        return true;
    }

    private void start() {
        Turn next = new Turn();
        if (tasks.isEmpty() || !turn.compareAndSet(null, next)) {
            return;
        }
        try {
            executor.execute(next);
        } catch (RuntimeException | Error e) {
            boolean refused = turn.compareAndSet(next, null);
            LOG.warn("the executor failed{}", refused ? "; tasks wait for the next one" : " after it ran the tasks", e);
        }
    }

    private final class Turn implements Runnable {
        /** Does nothing if the executor runs this turn after having rejected it. */
        @Override
        public void run() {
            if (!turn.compareAndSet(this, RUNNING)) {
                return;
            }
            try {
                for (int i = 0; i < turnTasks && !tasks.isEmpty(); i++) {
                    SerialExecutor.this.run(tasks.remove());
                }
            } finally {
                turn.set(null);
                start(); // more may have come since, or are left after this turn
            }
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError e) {
            LOG.error("a task failed", e);
        } finally {
            count.decrementAndGet();
        }
    }
}
