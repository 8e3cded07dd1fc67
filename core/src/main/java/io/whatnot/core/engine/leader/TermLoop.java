package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.cache.CacheHub;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs the tasks of one term, one at a time, so the parts of a {@link LeaderTerm} need no locks. Once the term has ended,
 * their timers and the answers to their questions are dropped, so they need not stop either.
 */
final class TermLoop implements CacheHub.Term {
    private final long term;
    private final Executor serial;
    private final Scheduler scheduler;
    private volatile boolean isOver;

    /** @param serial runs one task at a time, in order */
    TermLoop(long term, Executor serial, Scheduler scheduler) {
        this.term = term;
        this.serial = serial;
        this.scheduler = scheduler;
    }

    long term() {
        return term;
    }

    /** Runs a task on the loop, unless the term is over by then. For any thread. */
    void run(Runnable task) {
        run(task, () -> {});
    }

    /** The same for a task that somebody waits for: {@code ifOver} runs in its place. */
    @Override
    public void run(Runnable task, Runnable ifOver) {
        serial.execute(() -> (isOver ? ifOver : task).run());
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    /** Returns a callback for any thread, which goes on with {@code then} on the loop. */
    <T> Consumer<T> resuming(Consumer<T> then) {
        return value -> run(() -> then.accept(value));
    }

    @Override
    public long nanoTime() {
        return scheduler.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        return scheduler.schedule(delayMillis, () -> run(task));
    }

    /** Ends the term, on any thread. {@code last} runs on the loop, after a task that is running now. */
    void end(Runnable last) {
        isOver = true;
        serial.execute(last);
    }
}
