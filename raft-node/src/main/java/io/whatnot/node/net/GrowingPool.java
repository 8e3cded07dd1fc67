package io.whatnot.node.net;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the work that event loops pass on. It starts another thread only while all are busy, and queues a task only when it can't
 * grow. An ordinary pool grows with each task, so an idle node would keep all its threads.
 */
public final class GrowingPool extends ThreadPoolExecutor {
    /** Idle threads take turns, so a longer time would let the periodic tasks of a node keep them all. */
    private static final long IDLE_MILLIS = 1_000;

    /** Starts {@code least} daemon threads, which must be at least one. */
    public GrowingPool(String name, int least, int most) {
        super(
                least,
                most,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new HandOver(),
                new DefaultThreadFactory(name, true),
                GrowingPool::queue);
        prestartAllCoreThreads();
    }

    @Override
    public void execute(Runnable task) {
        try {
            super.execute(task);
        } catch (OutOfMemoryError noThread) { // the task waits for a thread that runs already
            queue(task, this);
        }
    }

    private static void queue(Runnable task, ThreadPoolExecutor pool) {
        if (pool.isShutdown()) {
            throw new RejectedExecutionException("the node is stopping");
        }
        pool.getQueue().add(task);
    }

    /** Takes an offered task only if a thread is idle, so that the pool tries to grow first. */
    @SuppressWarnings("serial")
    private static final class HandOver extends LinkedTransferQueue<Runnable> {
        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }
    }
}
