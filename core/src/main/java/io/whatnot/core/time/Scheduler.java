package io.whatnot.core.time;

/** A monotonic clock, and a timer based on it. Never uses the wall clock, which can jump. */
public interface Scheduler {
    /** Nanoseconds since some moment; only differences mean anything. */
    long nanoTime();

    /** Runs a task once, not before that many milliseconds have passed. The task must not block. */
    Timer schedule(long delayMillis, Runnable task);

    /** Runs a task again and again, each time after that pause, also if it throws. The task must not block. */
    default Timer repeat(long pauseMillis, Runnable task) {
        final class Repetition implements Runnable, Timer {
            private volatile boolean isCancelled;

            @Override
            public void run() {
                if (!isCancelled) {
                    schedule(pauseMillis, this);
                    task.run();
                }
            }

            @Override
            public void cancel() {
                isCancelled = true;
            }
        }
        Repetition repetition = new Repetition();
        schedule(pauseMillis, repetition);
        return repetition;
    }

    /** Runs a task on the event loop of the timers. Runs it at once if the caller is on that loop, or if there is none. */
    default void runOnLoop(Runnable task) {
        task.run();
    }

    /**
     * Runs one step of a periodic task, whose steps each schedule the next as their last action. A step that throws has
     * not done so, and the task would end for good. So the step runs again, after at least a second.
     */
    default void scheduleStep(long delayMillis, Runnable step) {
        scheduleStep(delayMillis, step, step);
    }

    /** The same for a step that should not run again, such as one that handles an answer: {@code restart} runs instead. */
    default void scheduleStep(long delayMillis, Runnable step, Runnable restart) {
        schedule(delayMillis, () -> {
            try {
                step.run();
            } catch (RuntimeException e) {
                scheduleStep(Math.max(delayMillis, 1_000), restart);
                throw e; // the scheduler reports it
            }
        });
    }

    /** A scheduled task. */
    interface Timer {
        /** Cancels the task unless it has already started. */
        void cancel();
    }
}
