package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Adds to a blocking call for a lease what follows from its thread. That thread is the default owner, may hold other leases, and may have a {@link DatabaseTransaction}. */
public final class CallingThread {
    /** What the caller does with the lease. */
    public enum Form {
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
    public interface Await<E extends Exception> {
        LeaseContext on(CompletableFuture<LeaseContext> answer) throws E;
    }

    /** Gets a lease without regard to the thread. */
    public interface Ask<E extends Exception> {
        HeldLease forLease(LeaseCommand.Acquire command, String owner) throws E;
    }

    private final LeaseSource source;
    private final Form form;
    private final boolean isDefaultOwner;
    private final String owner;
    private final @Nullable Duration namedWait;
    private final @Nullable DatabaseTransaction transaction = DatabaseTransaction.innermost();

    /** The owner and the wait are null unless the request names them. */
    public CallingThread(LeaseSource source, Form form, @Nullable String namedOwner, @Nullable Duration namedWait) {
        this.source = source;
        this.form = form;
        this.isDefaultOwner = namedOwner == null;
        this.owner = namedOwner == null ? Owners.ofThread() : Owners.checked(namedOwner);
        this.namedWait = namedWait;
    }

    public boolean hasTransaction() {
        return transaction != null;
    }

    /** Calls {@code ask}, unless the thread has a lease that serves the request. */
    public <E extends Exception> HeldLease acquire(LeaseCommand.Acquire asked, Await<E> await, Ask<E> ask) throws E {
        Duration wait = namedWait == null && transaction != null ? transaction.defaultWait() : namedWait;
        LeaseCommand.Acquire command = wait == null ? asked : asked.waiting(Durations.millis(wait));
        boolean outdatesEntities = DatabaseTransaction.beforeLease(source, command.targets());

        TakenLease handedOut = ThreadLeases.handedOutAgainst(source.keeper(), command);
        if (handedOut != null && isDefaultOwner) {
            long leftMillis =
                    awaitReturn(handedOut, command, wait == null ? DatabaseTransaction.UNSEEN_DEADLOCK : wait, await);
            command = wait == null ? command : command.waiting(leftMillis);
        }
        TakenLease lease = transaction == null ? take(command, ask) : takeIn(transaction, command, await, ask);
        lease.takenBy(form, command, owner, isDefaultOwner);
        DatabaseTransaction keeping = transaction == null || form == Form.PERMIT ? null : source.transaction();
        if (keeping != null) {
            keeping.keep(lease);
        }
        if (outdatesEntities) {
            DatabaseTransaction.markEntitiesAsOld();
        }
        return lease.held;
    }

    /**
     * Waits until the thread's own leases from {@code acquire()} are out of the way. The cluster would grant the request at once,
     * because it has the same owner. Returns the rest of the wait.
     */
    private <E extends Exception> long awaitReturn(
            TakenLease first, LeaseCommand.Acquire command, Duration wait, Await<E> await) throws E {
        Scheduler clock = source.keeper().context().scheduler();
        long endNanos = clock.nanoTime() + wait.toNanos();
        LongSupplier leftMillis = () -> Durations.millis(Duration.ofNanos(Math.max(1, endNanos - clock.nanoTime())));
        for (TakenLease lease = first; lease != null; lease = ThreadLeases.handedOutAgainst(source.keeper(), command)) {
            HeldLease blocker = lease.held;
            CompletableFuture<LeaseContext> returned = new CompletableFuture<>();
            Runnable expire = () -> returned.completeExceptionally(stillHandedOut(command, blocker));
            if (wait.isZero()) {
                expire.run();
            } else {
                Scheduler.Timer timer = clock.schedule(leftMillis.getAsLong(), expire);
                returned.whenComplete((_, _) -> timer.cancel());
                lease.returnedOrLost().thenRun(() -> returned.complete(blocker));
            }
            await.on(returned);
        }
        return leftMillis.getAsLong();
    }

    private static LockTimeoutException stillHandedOut(LeaseCommand.Acquire command, HeldLease blocker) {
        return new LockTimeoutException(
                command.targets() + " was not granted in time, because this thread has acquired the " + blocker
                        + ", and it is still open. The thread may have handed it to another, so it does not re-enter it."
                        + " To nest locks, use call(...) for the outer one, or name the same owner(...) for both."
                        + " To wait for the other thread for longer than "
                        + ReadableDuration.of(DatabaseTransaction.UNSEEN_DEADLOCK)
                        + ", set waitTimeout(...)",
                new Detail.Blocked(1, List.of()));
    }

    private <E extends Exception> TakenLease takeIn(
            DatabaseTransaction transaction, LeaseCommand.Acquire command, Await<E> await, Ask<E> ask) throws E {
        TakenLease again = source.releasesEarly()
                ? null
                : transaction.reopen(DatabaseTransaction.Request.of(source, command, owner));
        try {
            return again == null ? take(command, ask) : renewed(again, await);
        } catch (WhatnotException e) {
            throw transaction.atTheLimit(command, namedWait == null ? DatabaseTransaction.afterDefaultWait(e) : e);
        }
    }

    /** The caller expects a whole ttl. Throws if the lease is lost, since the transaction can't commit then. */
    private static <E extends Exception> TakenLease renewed(TakenLease lease, Await<E> await) throws E {
        try {
            await.on(lease.held.sendRenew().thenApply(done -> lease.held));
            return lease;
        } catch (Exception e) {
            lease.held.close();
            throw e;
        }
    }

    private <E extends Exception> TakenLease take(LeaseCommand.Acquire command, Ask<E> ask) throws E {
        TakenLease borrowed = isDefaultOwner ? ThreadLeases.borrowedFor(source, command, owner) : null;
        return TakenLease.track(
                borrowed != null ? new NestedLease(borrowed.held) : ask.forLease(command, owner), source, owner);
    }
}
