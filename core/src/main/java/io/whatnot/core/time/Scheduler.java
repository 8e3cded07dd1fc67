package io.whatnot.core.time;

/** A monotonic clock, and a timer based on it. Never uses the wall clock, which can jump. */
public interface Scheduler {
    /** Nanoseconds since some moment; only differences mean anything. */
    long nanoTime();

    /** Runs a task once, not before that many milliseconds have passed. The task must not block. */
    Timer schedule(long delayMillis, Runnable task);

    /** A scheduled task. */
    interface Timer {
        /** Cancels the task unless it has already started. */
        void cancel();
    }
}
