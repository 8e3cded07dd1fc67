package io.whatnot.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request for slots of a semaphore pool. Immutable: methods that set an option return a new request. Each call that acquires
 * sends one request. The cluster chooses the pool when it receives the request.
 */
public interface ClaimRequest {
    /** The claim ends after this time, from the grant or from the last {@link LeaseContext#renew}: 100 ms to a day. */
    ClaimRequest ttl(Duration ttl);

    /** The maximum time to wait: 0 to a day. Default: a day. */
    ClaimRequest waitTimeout(Duration timeout);

    /** A text that waiting clients see: at most 256 characters. */
    ClaimRequest label(String label);

    /**
     * The owner of the claim; an owner has at most one waiting request. Default: the calling thread for blocking calls, a new
     * owner for asynchronous ones.
     */
    ClaimRequest owner(String owner);

    /**
     * A listener that is called once if the request has to wait, with its position in the queue and what blocks it. Its
     * exceptions are logged.
     */
    ClaimRequest onQueued(Consumer<QueuePosition> listener);

    /**
     * Acquires the slots, and waits for them.
     *
     * @throws LockTimeoutException if they were not granted in time
     * @throws WhatnotException if the cluster refused the request, with NO_SUCH_POOL or CLAIM_TOO_LARGE for example, or did not
     *     answer
     * @throws InterruptedException if interrupted; the request is cancelled
     */
    SemaphoreClaim acquire() throws InterruptedException;

    /**
     * Acquires the slots if they are free, without waiting for other clients.
     *
     * @throws WhatnotException if the cluster refused the request for another reason, or did not answer
     * @throws InterruptedException if interrupted; the request is cancelled
     */
    Optional<SemaphoreClaim> tryAcquire() throws InterruptedException;

    /**
     * Acquires the slots without blocking. The caller must release the claim. To cancel the request, complete the future first,
     * with {@code cancel} or {@code orTimeout} for example.
     */
    CompletableFuture<SemaphoreClaim> acquireAsync();

    /**
     * Acquires the slots, runs the body in this thread, and releases the slots. Interrupts the body if the claim is lost.
     *
     * @throws Exception the exceptions of {@link #acquire}, {@link LeaseContext#call} and the body
     */
    <T extends @Nullable Object> T call(ClaimBody<T> body) throws Exception;

    /** Acquires the slots and runs the body on the executor, like {@link LeaseRequest#callAsync}. */
    <T extends @Nullable Object> CompletableFuture<T> callAsync(Executor executor, ClaimBody<T> body);

    /**
     * The work under a claim.
     *
     * @param <T> the type of its result
     */
    @FunctionalInterface
    interface ClaimBody<T extends @Nullable Object> {
        /**
         * Does the work.
         *
         * @throws Exception if the work fails
         */
        T run(SemaphoreClaim claim) throws Exception;
    }
}
