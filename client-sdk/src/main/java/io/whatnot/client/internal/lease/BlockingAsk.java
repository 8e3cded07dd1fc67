package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call for a lease whose thread waits for the answer. That thread is the default owner, and may have a {@link DatabaseTransaction}. */
final class BlockingAsk {
    /** What the caller does with the lease. */
    enum Form {
        /** It returns the lease to the application, which may hand it to another thread. */
        ACQUIRE,
        /** It runs a function in the lease's {@code call}, and closes the lease. */
        CALL,
        /** It closes the lease in this thread, at the last unlock. */
        LOCK,
        /** It adds the claim to a semaphore. Any thread may take it from there, so only the transaction that does so keeps it. */
        PERMIT
    }

    /** Waits for an answer, with or without regard to interrupts. */
    interface Await<E extends Exception> {
        LeaseContext on(CompletableFuture<LeaseContext> answer) throws E;
    }

    private final ClientLeaseRequest request;
    private final Form form;
    private final LeaseKeeper keeper;
    private final String owner;
    private final @Nullable DatabaseTransaction transaction = DatabaseTransaction.innermost();

    BlockingAsk(ClientLeaseRequest request, Form form) {
        this.request = request;
        this.form = form;
        this.keeper = request.source().keeper();
        this.owner = request.owner() == null ? Owners.ofThread() : Owners.checked(request.owner());
    }

    HeldLease acquire() throws InterruptedException {
        // A request that need not wait would never notice it.
        if ((request.isCached() || transaction != null) && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return acquire(Errors::await);
    }

    /** After an interrupt, the request stays queued and the thread keeps its interrupt flag. */
    HeldLease acquireUninterruptibly() {
        return acquire(Errors::awaitUninterruptibly);
    }

    private <E extends Exception> HeldLease acquire(Await<E> await) throws E {
        Duration named = request.waitTimeout();
        Duration wait = named == null && transaction != null ? transaction.defaultWait() : named;
        LeaseCommand.Acquire command = request.command(wait);
        boolean outdatesEntities = DatabaseTransaction.beforeLease(request.source(), command.targets());

        HeldLease handedOut = ThreadLeases.handedOutAgainst(keeper, command);
        if (handedOut != null && request.owner() == null) {
            Duration left = awaitReturn(handedOut, command, wait == null ? WaitTime.UNSEEN_DEADLOCK : wait, await);
            command = request.command(wait == null ? null : left);
        }
        HeldLease lease = transaction == null ? ask(command, await) : askIn(transaction, command, await);
        lease.takenBy(request, form, owner);
        DatabaseTransaction keeping = transaction == null || form == Form.PERMIT
                ? null
                : request.source().transaction();
        if (keeping != null) {
            keeping.keep(lease);
        }
        if (outdatesEntities) {
            DatabaseTransaction.markEntitiesAsOld();
        }
        return lease;
    }

    /**
     * Waits until the thread's own leases from {@code acquire()} are out of the way. The cluster would grant the request at once,
     * because it has the same owner. Returns the rest of the wait.
     */
    private <E extends Exception> Duration awaitReturn(
            HeldLease first, LeaseCommand.Acquire command, Duration wait, Await<E> await) throws E {
        Scheduler clock = keeper.context().scheduler();
        WaitTime time = new WaitTime(clock, wait.toNanos());
        for (HeldLease lease = first; lease != null; lease = ThreadLeases.handedOutAgainst(keeper, command)) {
            HeldLease blocker = lease;
            CompletableFuture<LeaseContext> returned = new CompletableFuture<>();
            Runnable expire = () -> returned.completeExceptionally(stillHandedOut(command, blocker));
            if (wait.isZero()) {
                expire.run();
            } else {
                Scheduler.Timer timer = clock.schedule(Durations.millis(time.next()), expire);
                returned.whenComplete((_, _) -> timer.cancel());
                blocker.returnedOrLost().thenRun(() -> returned.complete(blocker));
            }
            await.on(returned);
        }
        return time.next();
    }

    private static LockTimeoutException stillHandedOut(LeaseCommand.Acquire command, HeldLease blocker) {
        return new LockTimeoutException(
                command.targets() + " was not granted in time, because this thread has acquired the " + blocker
                        + ", and it is still open. The thread may have handed it to another, so it does not re-enter it."
                        + " To nest locks, use call(...) for the outer one, or name the same owner(...) for both."
                        + " To wait for the other thread for longer than "
                        + ReadableDuration.of(WaitTime.UNSEEN_DEADLOCK)
                        + ", set waitTimeout(...)",
                new Detail.Blocked(1, List.of()));
    }

    private <E extends Exception> HeldLease askIn(
            DatabaseTransaction transaction, LeaseCommand.Acquire command, Await<E> await) throws E {
        HeldLease again = request.source().releasesEarly() ? null : transaction.reopen(request.sameAs(owner));
        try {
            return again == null ? ask(command, await) : renewed(again, await);
        } catch (WhatnotException e) {
            throw transaction.atTheLimit(
                    command, request.waitTimeout() == null ? DatabaseTransaction.afterDefaultWait(e) : e);
        }
    }

    /** The caller expects a whole ttl. Throws if the lease is lost, since the transaction can't commit then. */
    private static <E extends Exception> HeldLease renewed(HeldLease lease, Await<E> await) throws E {
        try {
            await.on(lease.sendRenew().thenApply(done -> lease));
            return lease;
        } catch (Exception e) {
            lease.close();
            throw e;
        }
    }

    private <E extends Exception> HeldLease ask(LeaseCommand.Acquire command, Await<E> await) throws E {
        HeldLease borrowed =
                request.owner() == null ? ThreadLeases.borrowedFor(request.source(), command, owner) : null;
        if (borrowed != null) {
            return new NestedLease(borrowed);
        }
        LeaseUse use = command.cached()
                ? keeper.context().lock().get(() -> keeper.cached().tryUse(command, owner))
                : null;
        if (use != null) {
            return use;
        }
        LeaseAsk ask = request.ask(command, owner);
        try {
            return (HeldLease) await.on(ask.granted());
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                request.takeBack(ask);
            }
            throw e;
        }
    }
}
