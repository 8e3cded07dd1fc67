package io.whatnot.compare.clients;

import java.util.concurrent.CompletableFuture;

/** The exclusive lock of one path, as one client sees it. */
@FunctionalInterface
public interface Mutex {
    CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    /** Waits for the lock, runs the body, and releases the lock. Different workers are different owners. */
    CompletableFuture<?> withLock(int worker, Runnable body) throws Exception;

    /** Returns when the system has confirmed all releases of this client. Only Whatnot may not have by the end of {@link #withLock}. */
    default void awaitReleases() throws InterruptedException {}

    /** A lock that belongs to the calling thread. Each of its workers needs a thread. */
    @FunctionalInterface
    interface Blocking extends Mutex {
        void run(Runnable body) throws Exception;

        @Override
        @SuppressWarnings("FunctionalInterfaceMethodChanged")
        default CompletableFuture<?> withLock(int worker, Runnable body) throws Exception {
            run(body);
            return DONE;
        }
    }
}
