package io.whatnot.core.engine.observe;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A bounded queue of tasks that write records asynchronously and in order. When full, it drops new tasks and reports
 * the number of dropped records.
 */
final class Backlog {
    private final Executor executor;
    private final long weightMax;
    private final LongConsumer missing;
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong leftOut = new AtomicLong();

    /**
     * Creates an empty backlog.
     *
     * @param executor must run tasks sequentially
     * @param weightMax the maximum total weight of the queued tasks
     * @param missing receives the number of dropped records before the next task runs
     */
    Backlog(Executor executor, long weightMax, LongConsumer missing) {
        this.executor = executor;
        this.weightMax = weightMax;
        this.missing = missing;
    }

    /** Queues a task that writes {@code things} records. Never blocks; if full, drops the task and returns false. */
    boolean add(int things, long weight, Runnable task) {
        if (pending.addAndGet(weight) > weightMax) {
            pending.addAndGet(-weight);
            leaveOut(things);
            return false;
        }
        executor.execute(() -> run(weight, task));
        return true;
    }

    /** Adds to the number of dropped records. */
    void leaveOut(int things) {
        leftOut.addAndGet(things);
    }

    private void run(long weight, Runnable task) {
        try {
            long count = leftOut.getAndSet(0);
            if (count > 0) {
                missing.accept(count);
            }
            task.run();
        } finally {
            pending.addAndGet(-weight);
        }
    }
}
