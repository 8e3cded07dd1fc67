package io.whatnot.client.internal.base;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The lock that guards the state of one client, and the queue of the client's effects.
 *
 * <p>A change under the lock may have to send a frame, complete a future or start a task. It queues that effect with
 * {@link #later}. Effects run without the lock, one at a time, in the order of the changes. The queue has no thread: a
 * thread that releases the lock runs the effects, unless another thread already does. So an effect may not have run yet
 * when {@link #run} returns. An effect must not block or call the user's code, because all later effects wait for it.
 *
 * <p>Heartbeats need this lock and these effects, and must not depend on the scheduler of virtual threads. So a change
 * must not block either, and a virtual thread runs no effects: the executor passes them to a platform thread.
 */
public final class ClientLock {
    /**
     * After this many effects, a thread passes the rest on. Other threads may add effects as fast as it runs them, and
     * its own caller must not wait for ever. gRPC's {@code SynchronizationContext} lacks only this bound.
     */
    private static final int TURN = 1_000;

    private final Logger log;
    private final GatheringExecutor callbacks;
    private final PlatformFirstLock lock = new PlatformFirstLock();
    private final Queue<Runnable> effects = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunningEffects = new AtomicBoolean();

    /** @param callbacks runs the effects that are left after a thread's turn, and the tasks that effects start */
    public ClientLock(Logger log, GatheringExecutor callbacks) {
        this.log = log;
        this.callbacks = callbacks;
    }

    /** Changes the state. May be called under the lock, or from an effect. */
    public void run(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            unlock();
        }
    }

    /** Like {@link #run}, with a result. */
    public <T extends @Nullable Object> T get(Supplier<T> change) {
        lock.lock();
        try {
            return change.get();
        } finally {
            unlock();
        }
    }

    /** Queues an effect. Requires the lock. */
    public void later(Runnable effect) {
        assert lock.isHeldByCurrentThread() : "only a change under the lock may queue an effect";
        effects.add(effect);
    }

    /** Whether the current thread holds the lock. */
    boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }

    /** Whether all effects that were queued so far have run. */
    public boolean isIdle() {
        return effects.isEmpty() && !isRunningEffects.get();
    }

    private void unlock() {
        lock.unlock();
        if (!lock.isHeldByCurrentThread() && !effects.isEmpty() && !isRunningEffects.get()) {
            callbacks.gather(this::runEffects); // one wake-up for all callbacks that the effects start
        }
    }

    private void runEffects() {
        int left = TURN;
        while (!effects.isEmpty() && isRunningEffects.compareAndSet(false, true)) {
            try {
                for (; left > 0 && !effects.isEmpty(); left--) {
                    effects.remove().run();
                }
            } catch (Throwable e) { // it may belong to another thread's change, so the caller must not get it
                log.error("a step of the client failed; the client goes on", e);
            } finally {
                isRunningEffects.set(false);
            }
            if (left == 0) {
                callbacks.execute(this::runEffects);
                return;
            }
        }
    }
}
