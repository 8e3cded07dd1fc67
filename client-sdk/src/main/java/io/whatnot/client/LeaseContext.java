package io.whatnot.client;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A granted lease. It is held until it is released or lost. Any thread may check, renew and release it.
 *
 * <p>{@link #isHeld}, {@link #remaining} and {@link #ensureHeld} are safe: they return that the lease is held only if the servers
 * can't have ended it yet. The client knows this from the times at which it sent its requests, and from the cluster time in the
 * answers. So a client that has lost its connection gives up the lease before the servers do, independent of its wall clock.
 *
 * <p>The monotonic clock of a suspended machine may stop, while cluster time continues. So the client also reads the wall clock,
 * twice a second and whenever it checks a lease. If that has moved at least a second more than the monotonic clock, the client
 * counts the difference as time that has passed, and sends a heartbeat at once.
 * <ul>
 * <li>A lease that seems to have run out is reported as lost only after a second, unless the cluster confirms it first. So leases
 * survive a step of the clock, and after a suspension their holders hear of the loss within two seconds.
 * <li>A holder that checks such a lease before the confirmation has come is told that it is not held. That lease stays lost.
 * <li>The wall clock never makes a lease last longer.
 * <li>The client does not notice a suspension of up to a second, or one during which the wall clock was moved back by the same
 * time.
 * </ul>
 */
public interface LeaseContext extends AutoCloseable {
    /** The id of the lease in the cluster. */
    LeaseId id();

    /** The paths that it locks. */
    List<Target> targets();

    /** The fencing token, for resources outside the cluster. A resource that stores the highest token can refuse former holders. */
    Token token();

    /** Whether the lease is certainly held now. Sends no request. Once it has returned false, it never returns true again. */
    boolean isHeld();

    /**
     * The time for which the lease is certainly held, without further answers from the cluster; zero if it may have ended. Sends
     * no request.
     */
    Duration remaining();

    /**
     * Returns if the lease is certainly held for at least this time. Sends no request.
     *
     * @throws LeaseLostException if it may end earlier
     */
    void ensureHeld(Duration margin);

    /**
     * Returns a stamp that is valid while this client holds the lease. For a use of a {@linkplain LeaseRequest#cached cached} lease,
     * that is also after {@link #close}, until the client gives the lease up.
     */
    default LeaseStamp stamp() {
        return this::isHeld;
    }

    /**
     * Extends a lease with a ttl: the ttl starts again now. Does nothing for a lease without a ttl.
     *
     * @throws LeaseLostException if the lease has ended
     * @throws WhatnotException if no answer comes in time
     * @throws InterruptedException if interrupted
     */
    void renew() throws InterruptedException;

    /** Like {@link #renew}, without blocking. */
    CompletableFuture<Void> renewAsync();

    /** Completes when the lease is lost. Never completes if the lease is released before. A lost lease never comes back. */
    CompletableFuture<LossReason> lost();

    /**
     * Runs the body in this thread, and interrupts it if the lease is lost. Does not release the lease.
     *
     * @throws LeaseLostException if the lease was not held at the start, or was lost while the body ran
     * @throws Exception the exceptions of the body
     */
    <T extends @Nullable Object> T call(Callable<T> body) throws Exception;

    /**
     * Releases the lease. Completes when the cluster has confirmed it, or at once if a transaction of Spring still keeps
     * it. A second call does nothing.
     */
    CompletableFuture<Void> releaseAsync();

    /**
     * Releases the lease. Does nothing if it has ended, and never throws an exception.
     *
     * <p>It usually sends the release and returns without waiting for the answer. You can still treat the lease as released: this
     * client's later requests take effect after the release, and no client's request is refused because of this lease. Another client's
     * listing of locks can show it for a moment. A release that takes more than a second can also cause refusals. If that matters,
     * wait for {@link #releaseAsync} instead.
     *
     * <p>Some leases wait for the answer, such as a claim, a lease from {@code tryAcquire}, or one that has blocked another request.
     * That wait is not longer than the lease can last, and an interrupted thread skips it.
     *
     * <p>If a blocking call has taken the lease inside a transaction of Spring, or if this thread has one now, the lease stays held until
     * that has ended. If it is lost before, the commit rolls back and throws {@link LeaseLostException}. {@link
     * Namespace#releasingEarly} turns both off.
     */
    @Override
    void close();
}
