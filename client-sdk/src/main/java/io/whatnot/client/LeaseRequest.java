package io.whatnot.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request for a lease. Immutable: methods that set an option return a new request. */
public interface LeaseRequest {
    /**
     * Also locks everything below the path, including elements that do not exist yet. With several targets, this applies to all
     * of them.
     */
    LeaseRequest prefix();

    /**
     * Shares the lock with other requests that are also shared. It still excludes requests that are not shared. With several
     * targets, this applies to all of them.
     */
    LeaseRequest shared();

    /**
     * Lets the client keep the lease after it is closed, and give it to the next request for the same targets without asking the
     * cluster. The cluster recalls the lease when another owner needs it. Each call still gets its own {@link LeaseContext}, a
     * <i>use</i>, which excludes other owners as a lease does.
     *
     * <ul>
     * <li>All uses of a lease have its token, its id, and the label of the first. Watchers, listings and rate limits see no uses.
     * <li>Pass on the object from {@code id()}, which knows its use. An id that was rebuilt, as from JSON, stands for the caller's own
     * open use. A write by another owner with such an id gets STALE_TOKEN once any use of the lease has ended.
     * <li>For other clients, {@code Compare.held} is true also while the lease is idle.
     * <li>If this client crashes, its idle leases block others until its session ends.
     * <li>It can't be combined with {@link #ttl}.
     * <li>A call gets an ordinary lease if others wait for it, or if it was recalled again and again.
     * </ul>
     */
    LeaseRequest cached();

    /**
     * The lease ends after this time, from the grant or from the last {@link LeaseContext#renew}: 100 ms to a day. Default: the
     * lease lasts as long as the session.
     */
    LeaseRequest ttl(Duration ttl);

    /**
     * The maximum time to wait: 0 to a day. Default: a day. Inside a transaction of Spring, a blocking call waits by default for the
     * rest of that one's time-out, or else 30 s, because the cluster can't see a deadlock that passes through the database.
     */
    LeaseRequest waitTimeout(Duration timeout);

    /** A text that waiting clients see: at most 256 characters. */
    LeaseRequest label(String label);

    /** The owner of the lease. Default: the calling thread for blocking calls, a new owner for asynchronous ones. */
    LeaseRequest owner(String owner);

    /**
     * A listener that is called once if the request has to wait, with its position in the queue and what blocks it. Its
     * exceptions are logged.
     */
    LeaseRequest onQueued(Consumer<QueuePosition> listener);

    /**
     * Acquires the lease, and waits for it.
     *
     * <p>The thread may hand this lease to another. So its later requests re-enter it only inside its {@link LeaseContext#call}, or
     * if they name its owner. Otherwise they wait until it is closed, by default for 30 s.
     *
     * @throws IllegalStateException if the thread's transaction of Spring already has a snapshot, and would read stale rows
     * @throws LockTimeoutException if it was not granted in time
     * @throws WhatnotException if the cluster refused the request; UNAVAILABLE or TIMEOUT if no answer came within the request
     *     time-out, or within the wait time-out if that is shorter and not 0; SESSION_EXPIRED if the session ended
     * @throws InterruptedException if interrupted; the request is cancelled
     */
    LeaseContext acquire() throws InterruptedException;

    /**
     * Acquires the lease if it is free, without waiting for other owners' work. It does wait until another client has given up an
     * idle {@linkplain #cached cached} lease, at most for the request time-out.
     *
     * <p>Like that of {@link #acquire}, the lease is not re-entered.
     *
     * @throws IllegalArgumentException if the request has a wait time-out other than 0
     * @throws WhatnotException if the cluster refused the request for another reason than a conflict, or did not answer
     * @throws InterruptedException if interrupted; the request is cancelled
     */
    Optional<LeaseContext> tryAcquire() throws InterruptedException;

    /**
     * Acquires the lease without blocking. The caller must release the lease. To cancel the request, complete the future first,
     * with {@code cancel} or {@code orTimeout} for example. Completing a future that was derived from this one does not cancel
     * the request, so {@link #composeAsync} is safer.
     */
    CompletableFuture<LeaseContext> acquireAsync();

    /**
     * Acquires the lease, runs the body in this thread, and releases the lease. Interrupts the body if the lease is lost, like
     * {@link LeaseContext#call}.
     *
     * @throws Exception the exceptions of {@link #acquire}, {@link LeaseContext#call} and the body
     */
    <T extends @Nullable Object> T call(LeaseBody<T> body) throws Exception;

    /**
     * Acquires the lease, runs the body on the executor, and releases the lease. The body is interrupted if the lease is lost, or
     * if the caller completes the future first, with {@code cancel} or {@code orTimeout} for example. The lease is also released
     * if the executor refuses or discards the body. The client notices a discarded body only by garbage collection, which may
     * take a while.
     */
    <T extends @Nullable Object> CompletableFuture<T> callAsync(Executor executor, LeaseBody<T> body);

    /**
     * Acquires the lease, calls the function, and releases the lease when the stage that the function returns has completed. If
     * the caller completes the future first, with {@code cancel} or {@code orTimeout} for example, a waiting request is
     * cancelled. If the function has already returned a stage, the lease is kept until that stage has completed.
     */
    <T extends @Nullable Object> CompletableFuture<T> composeAsync(
            Function<LeaseContext, ? extends CompletionStage<T>> body);

    /**
     * The work under a lease.
     *
     * @param <T> the type of its result
     */
    @FunctionalInterface
    interface LeaseBody<T extends @Nullable Object> {
        /**
         * Does the work.
         *
         * @throws Exception if the work fails
         */
        T run(LeaseContext lease) throws Exception;

        /** This work as a callable. */
        default Callable<T> under(LeaseContext lease) {
            return () -> run(lease);
        }
    }

    /** Work under a lease, without a result. */
    @FunctionalInterface
    interface LeaseTask {
        /**
         * Does the work.
         *
         * @throws Exception if the work fails
         */
        void run(LeaseContext lease) throws Exception;
    }
}
