package io.whatnot.client.internal.base;

import java.util.concurrent.Executor;

/** An executor that can start several tasks with one wake-up of a thread. */
public interface GatheringExecutor extends Executor {
    /**
     * Runs an action that adds several tasks. The tasks that any thread adds meanwhile may wait until the action ends,
     * so it must not block. For a virtual thread, a platform thread may run it later.
     */
    default void gather(Runnable adding) {
        adding.run();
    }
}
