package io.whatnot.client.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Calls the listeners of all watches of a client: each listener one call at a time, in order. One task of the executor calls many
 * listeners, since waking a thread costs more than most of them do.
 *
 * <p>A listener that blocks holds up no other. While a listener is called and others wait, there is always a second task in the
 * executor's queue. It goes on with the others as soon as the executor has a thread for it; see {@link CallbackExecutor}.
 */
public final class ListenerExecutor {
    /** After this many calls of one listener it is another's turn. */
    private static final int TURN = 256;

    private final Logger log;
    private final Executor executor;
    /** Listeners with calls that no task has begun. */
    private final Queue<Calls> ready = new ConcurrentLinkedQueue<>();
    /** Whether the executor has a task that has not begun. */
    private final AtomicBoolean taskWaits = new AtomicBoolean();

    public ListenerExecutor(Logger log, Executor executor) {
        this.log = log;
        this.executor = executor;
    }

    /** Runs the calls of one listener, one at a time, in the order in which they came. */
    public Executor forListener() {
        return new Calls();
    }

    private void startTask() {
        if (taskWaits.get() || ready.isEmpty() || !taskWaits.compareAndSet(false, true)) {
            return;
        }
        try {
            executor.execute(this::callAll);
        } catch (RuntimeException | Error e) { // for want of a thread, perhaps
            taskWaits.set(false);
            log.warn("the executor of listeners failed; their calls wait for the next one", e);
        }
    }

    private void callAll() {
        taskWaits.set(false);
        for (Calls next = ready.poll(); next != null; next = ready.poll()) {
            startTask(); // in case this listener blocks
            next.run();
        }
    }

    private final class Calls implements Executor {
        private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
        private final AtomicInteger unfinished = new AtomicInteger();

        @Override
        public void execute(Runnable call) {
            calls.add(call);
            if (unfinished.getAndIncrement() == 0) {
                ready.add(this);
            }
            startTask();
        }

        private void run() {
            int left = TURN;
            do {
                try {
                    calls.remove().run();
                } catch (Throwable e) { // whatever it is, the other listeners are called
                    log.error("the call of a listener failed", e);
                }
                Thread.interrupted(); // a listener may leave its thread interrupted, which is not meant for the next
                // one
                if (unfinished.decrementAndGet() == 0) {
                    return;
                }
            } while (--left > 0);
            ready.add(this);
            startTask();
        }
    }
}
