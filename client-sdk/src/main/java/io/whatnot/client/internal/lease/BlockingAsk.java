package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result.Detail;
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
        /** It closes the lease in this thread, after the work. */
        SCOPED,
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
        LeaseCommand.Acquire command =
                request.command(named == null && transaction != null ? transaction.defaultWait() : named);
        if (command.waitMillis() == 0 && request.owner() == null) {
            refuseEntryByAccident(command);
        }
        HeldLease lease = transaction == null ? ask(command, await) : askIn(transaction, command, await);
        lease.takenBy(request, owner, form == Form.ACQUIRE);
        DatabaseTransaction keeping = transaction == null || form == Form.PERMIT
                ? null
                : request.source().transaction();
        if (keeping != null) {
            keeping.keep(lease);
        }
        return lease;
    }

    /** A pooled thread may have handed a lease on in an earlier task. A try asks whether anybody has the lock, so that counts. */
    private void refuseEntryByAccident(LeaseCommand.Acquire command) {
        HeldLease open = keeper.context().lock().get(() -> {
            OwnerState state = keeper.cached().owners.find(owner);
            return state == null ? null : state.handedOutLeaseThatBlocks(command);
        });
        if (open != null) {
            throw new LockTimeoutException(
                    command.targets()
                            + " can't be granted now, and the request does not wait: this thread has acquired the "
                            + open + ", and may have handed it to another. To enter it, ask inside its call(...)",
                    new Detail.Blocked(1, List.of()));
        }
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
