package io.whatnot.core.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Has things told elsewhere, later and in order. Only so many may wait; what is more is left out, and how much that was is told where it is missing. */
final class Backlog {
    private final Executor executor;
    private final int tasksMax;
    private final LongConsumer missing;
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicLong leftOut = new AtomicLong();

    /**
     * Nothing waits yet.
     *
     * @param executor runs one thing after the other
     * @param tasksMax the most tasks that may wait
     * @param missing told how many things were left out, before the next task
     */
    Backlog(Executor executor, int tasksMax, LongConsumer missing) {
        this.executor = executor;
        this.tasksMax = tasksMax;
        this.missing = missing;
    }

    /** Has a task run that tells so many things. Never waits; false if too many tasks do, and this one is left out. */
    boolean add(int things, Runnable task) {
        if (pending.incrementAndGet() > tasksMax) {
            pending.decrementAndGet();
            leaveOut(things);
            return false;
        }
        executor.execute(() -> run(task));
        return true;
    }

    /** So many things will not be told. */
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
