package io.whatnot.client.internal.callback;

import io.whatnot.client.internal.base.GatheringExecutor;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/** The threads of one client for the user's code. Listeners have their own, so that blocked ones never delay a future or {@code lost()}. */
public final class CallbackPools implements GatheringExecutor {
    /** How many callbacks of futures may block before others wait for them. */
    private static final int CALLBACK_THREADS_MAX = 1_000;
    /** A listener takes one thread at a time, and a connection has at most 10,000 watches. */
    private static final int LISTENER_THREADS_MAX = 10_000;

    private final Executor relay;
    private final CallbackExecutor callbacks;
    private final CallbackExecutor listeners;

    /**
     * @param relay see {@link PlatformRelay}
     * @param executors makes an executor with at most so many threads
     */
    public CallbackPools(Executor relay, IntFunction<CallbackExecutor> executors) {
        this.relay = relay;
        this.callbacks = executors.apply(CALLBACK_THREADS_MAX);
        this.listeners = executors.apply(LISTENER_THREADS_MAX);
    }

    /** Runs a callback. */
    @Override
    public void execute(Runnable task) {
        relay.execute(() -> callbacks.execute(task));
    }

    /** For the listeners of watches, topics and subtree caches. */
    public Executor listeners() {
        return listeners;
    }

    @Override
    public void gather(Runnable adding) {
        relay.execute(() -> listeners.gather(() -> callbacks.gather(adding)));
    }

    /** See {@link CallbackExecutor#close}. */
    public void close() {
        callbacks.close();
        listeners.close();
    }
}
