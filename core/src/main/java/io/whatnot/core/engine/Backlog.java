package io.whatnot.core.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A bounded queue of tasks that write records asynchronously and in order. When full, it drops new tasks and reports
 * the number of dropped records.
 */
final class Backlog {
    private final Executor executor;
    private final int tasksMax;
    private final LongConsumer missing;
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicLong leftOut = new AtomicLong();

    /**
     * Creates an empty backlog.
     *
     * @param executor must run tasks sequentially
     * @param tasksMax the maximum number of queued tasks
     * @param missing receives the number of dropped records before the next task runs
     */
    Backlog(Executor executor, int tasksMax, LongConsumer missing) {
        this.executor = executor;
        this.tasksMax = tasksMax;
        this.missing = missing;
    }

    /** Queues a task that writes {@code things} records. Never blocks; if full, drops the task and returns false. */
    boolean add(int things, Runnable task) {
        if (pending.incrementAndGet() > tasksMax) {
            pending.decrementAndGet();
            leaveOut(things);
            return false;
        }
        executor.execute(() -> run(task));
        return true;
    }

    /** Adds to the number of dropped records. */
    void leaveOut(int things) {
        leftOut.addAndGet(things);
    }

    private void run(Runnable task) {
        try {
            long count = leftOut.getAndSet(0);
            if (count > 0) {
                missing.accept(count);
            }
            task.run();
        } finally {
            pending.decrementAndGet();
        }
    }
}
