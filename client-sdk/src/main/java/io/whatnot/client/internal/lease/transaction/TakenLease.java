package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.transaction.CallingThread.Form;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease with what the application does with it: which thread has taken it, which threads work under it, and which transactions
 * need it. It is released when the application has closed it, and each {@link DatabaseTransaction} that keeps it has ended.
 */
public final class TakenLease implements HeldLease.Usage {
    private static final int OPEN = 1;
    private static final int KEEPER = 2;

    final HeldLease held;
    final LeaseSource source;

    /** See {@link DatabaseTransaction#countLease}. */
    final long number = DatabaseTransaction.countLease();

    /** Null for an asynchronous request that names none. */
    private final @Nullable String owner;

    /** {@link #OPEN} until the application closes it, plus a {@link #KEEPER} for each transaction. It stays at 0. */
    private final AtomicInteger users = new AtomicInteger(OPEN);

    /** The calls of other threads than its taker that are running, or that have seen its loss. It has then been handed on. */
    private final AtomicInteger callsElsewhere = new AtomicInteger();

    /** Set before the application gets the lease; null after an asynchronous request. */
    private @Nullable Taking taking;

    /**
     * The blocking call that has taken a lease.
     *
     * @param threadOwner the thread's default owner at that time
     * @param returned completes when no other thread can be working under the lease, with whether one has closed it; null if it was not handed out
     */
    private record Taking(
            Form form,
            LeaseCommand.Acquire command,
            String owner,
            Thread thread,
            String threadOwner,
            @Nullable CompletableFuture<Boolean> returned) {}

    private TakenLease(HeldLease held, LeaseSource source, @Nullable String owner) {
        this.held = held;
        this.source = source;
        this.owner = owner;
    }

    /** Tracks a lease that has just been granted. Call it before the application gets the lease. */
    public static TakenLease track(HeldLease held, LeaseSource source, @Nullable String owner) {
        TakenLease taken = new TakenLease(held, source, owner);
        held.usedAs(taken);
        return taken;
    }

    /** Returns the tracker of a lease that the application has got. */
    public static TakenLease of(LeaseContext lease) {
        return (TakenLease) ((HeldLease) lease).usage();
    }

    /** The current thread has taken it by a blocking call. */
    void takenBy(Form form, LeaseCommand.Acquire command, String owner, boolean isDefaultOwner) {
        taking = new Taking(
                form,
                command,
                owner,
                Thread.currentThread(),
                isDefaultOwner ? owner : Owners.ofThread(),
                form == Form.ACQUIRE && isDefaultOwner ? new CompletableFuture<>() : null);
        if (form != Form.CALL) {
            ThreadLeases.add(this);
        }
    }

    // ---- threads

    boolean isTakenFor(String threadOwner) {
        return taking != null && taking.threadOwner.equals(threadOwner);
    }

    boolean isOwnedBy(String other) {
        return other.equals(taking != null ? taking.owner : owner);
    }

    public boolean isTakenByThisThread() {
        return taking != null && taking.thread.equals(Thread.currentThread());
    }

    /** Whether another thread may be working under it, although its owner is the one that has acquired it. */
    boolean isHandedOut() {
        return taking != null && taking.returned != null && !taking.returned.isDone();
    }

    /** Whether another thread may have written under it since this one has taken it. */
    boolean mayHaveOtherWriters() {
        return taking != null
                && taking.returned != null
                && isTakenByThisThread()
                && taking.returned.getNow(true)
                && !ThreadLeases.isCalling(this);
    }

    /** Completes when a lease that was handed out is closed or lost. */
    CompletableFuture<?> returnedOrLost() {
        return CompletableFuture.anyOf(Objects.requireNonNull(Objects.requireNonNull(taking).returned), held.lost());
    }

    /** Whether the transactions of the thread that has taken it need it. A {@code Lock} can't be handed on, so they always do. */
    boolean protectsItsThread() {
        return isOpen()
                && callsElsewhere.get() == 0
                && (!source.releasesEarly() || Objects.requireNonNull(taking).form == Form.LOCK);
    }

    boolean isIn(LeaseSource other) {
        return source.keeper() == other.keeper() && source.namespace().equals(other.namespace());
    }

    /** Whether it already keeps all others from writing what this target protects, in either mode. */
    boolean protects(LeaseSource other, Target target) {
        if (!isIn(other)) {
            return false;
        }
        for (Target own : held.targets()) {
            boolean isAround = (own.scope() == Scope.PREFIX && !target.isClaim())
                    ? target.path().startsWith(own.path())
                    : (target.scope() == own.scope() && target.path().equals(own.path()));
            if (isAround && own.isClaim() == target.isClaim()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        if (isTakenByThisThread()) {
            return ThreadLeases.call(this, body);
        }
        callsElsewhere.incrementAndGet();
        try {
            if (held.isHeld() && !ThreadLeases.isCalling(this)) {
                DatabaseTransaction.entered(this);
            }
            return ThreadLeases.call(this, body);
        } finally {
            if (held.isHeld()) {
                callsElsewhere.decrementAndGet();
            }
        }
    }

    // ---- closing

    @Override
    public CompletableFuture<Void> close(Supplier<CompletableFuture<Void>> release, boolean isAwaited) {
        Runnable returned = taking != null || isAwaited ? closing() : null;
        CompletableFuture<Void> released = users.updateAndGet(all -> all & ~OPEN) == 0 ? release.get() : HeldLease.DONE;
        if (returned != null) {
            released.whenComplete((_, _) -> returned.run());
        }
        return released;
    }

    /** Lets the thread's transaction keep it. Returns what must run after the release, if it is released now. */
    private @Nullable Runnable closing() {
        if (!isOpen()) {
            return null;
        }
        CompletableFuture<Boolean> back = taking == null ? null : taking.returned;
        boolean isElsewhere = !isTakenByThisThread();
        Runnable returned = back == null ? null : () -> back.complete(isElsewhere);
        DatabaseTransaction transaction = source.transaction();
        if (transaction == null) {
            return returned;
        }
        transaction.closes(
                this, taking == null ? null : DatabaseTransaction.Request.of(source, taking.command, taking.owner));
        if (returned == null || !isElsewhere) {
            return returned;
        }
        transaction.afterEnd(returned);
        return null;
    }

    /** Whether the application has yet to close it. */
    boolean isOpen() {
        return (users.get() & OPEN) != 0;
    }

    /** Only for a transaction that keeps it. */
    void reopen() {
        users.updateAndGet(all -> all | OPEN);
    }

    /** Returns false if it is released already. */
    boolean addKeeper() {
        return users.updateAndGet(all -> all == 0 ? 0 : all + KEEPER) != 0;
    }

    /** Returns whether it must be released now. */
    boolean removeKeeper() {
        return users.addAndGet(-KEEPER) == 0;
    }
}
