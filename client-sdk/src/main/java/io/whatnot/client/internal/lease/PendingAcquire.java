package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.RequestText;
import io.whatnot.client.internal.session.Repeats;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One acquire call of the application, from its start until it has a lease or an error. A call can send several requests, one after
 * the other, each with a {@link LeaseTicket}. Guarded by the client lock, except for its future.
 *
 * <p>The cluster detects deadlocks, but it does not see who uses a cached lease. So an owner {@linkplain OwnerState.Use#reveal reveals}
 * its uses before it waits in the cluster. That usually ends their caching. So unless a use conflicts with the request, the call first
 * tries without a wait, and reveals them only if that times out.
 */
public final class PendingAcquire implements LeaseTicket.Receiver {
    /** The part of a call for a cached lease that happens inside the client. */
    public interface LocalStage {
        /** If the call waits inside the client, it must ask the cluster now. */
        void moveToTheCluster();

        /** Whether the next request should still ask for a cached lease. */
        boolean wantsCachedLease();

        /** The cluster has granted a cached lease. The stage must give the call a use of it. */
        void granted(ClientLease lease);

        /** The cluster has not answered. The call fails next. */
        void unanswered();

        void finished();
    }

    private final ClientContext context;
    private final LeaseKeeper keeper;
    private final LeaseCommand.Acquire asked;
    private final OwnerState owner;
    private final CompletableFuture<LeaseContext> granted = new CompletableFuture<>();
    private final long startNanos;

    /** Null if there is none, or once it has been called. */
    private @Nullable Consumer<QueuePosition> onQueued;
    /** Null unless the call asks for a cached lease. */
    private @Nullable LocalStage local;
    /** Whether the call has waited locally or sent a request, so that only a part of its wait time is left. */
    private boolean hasSpentWaitTime;

    private @Nullable LeaseTicket ticket;
    private @Nullable Repeats repeats;
    private boolean isDone;

    private PendingAcquire(
            LeaseKeeper keeper, LeaseCommand.Acquire asked, String owner, @Nullable Consumer<QueuePosition> onQueued) {
        this.context = keeper.context();
        this.keeper = keeper;
        this.asked = asked;
        this.owner = keeper.owners().of(owner);
        this.onQueued = onQueued;
        this.startNanos = context.nanoTime();
    }

    /** Begins a call. Requires the client lock. */
    public static PendingAcquire start(
            LeaseKeeper keeper, LeaseCommand.Acquire asked, String owner, @Nullable Consumer<QueuePosition> onQueued) {
        PendingAcquire call = new PendingAcquire(keeper, asked, owner, onQueued);
        boolean mayWaitLocally = call.owner.isEmpty() && asked.waitMillis() > 0;
        call.owner.asks(call);
        if (asked.cached()) {
            keeper.cache().serve(call, mayWaitLocally);
        } else {
            call.askTheCluster();
        }
        return call;
    }

    /** Completes after the client lock is released. */
    public CompletableFuture<LeaseContext> granted() {
        return granted;
    }

    public void askTheCluster() {
        if (owner.usesWhatConflictsWith(asked)) {
            owner.revealUses();
        }
        boolean isCached = local != null && local.wantsCachedLease();
        // The callers of tryAcquire expect refusals, which a recall would slow down.
        boolean isAsync = asked.asyncRelease() && asked.waitMillis() > 0 && !isCached && !asked.isClaim();
        long waitMillis = owner.hasHiddenUses() ? 0 : waitMillisLeft();
        LeaseCommand.Acquire request = isCached == asked.cached() && isAsync == asked.asyncRelease()
                ? asked.waiting(waitMillis)
                : new LeaseCommand.Acquire(
                        asked.namespace(),
                        asked.targets(),
                        asked.ttlMillis(),
                        waitMillis,
                        asked.label(),
                        isCached,
                        0,
                        isAsync);
        LeaseTicket next = new LeaseTicket(keeper, request, waitMillisLeft(), owner.label, this);
        hasSpentWaitTime = true;
        ticket = next;
        next.ask();
    }

    private long waitMillisLeft() {
        if (!hasSpentWaitTime || asked.waitMillis() == 0) {
            return asked.waitMillis();
        }
        return Math.max(1, asked.waitMillis() - TimeUnit.NANOSECONDS.toMillis(context.nanoTime() - startNanos));
    }

    @Override
    public void queued(QueuePosition position) {
        Consumer<QueuePosition> listener = onQueued;
        onQueued = null;
        if (listener != null) {
            context.notifyUser(
                    context.logger(LeaseTicket.class), "of a queued request", () -> listener.accept(position));
        }
    }

    @Override
    public void granted(ClientLease lease) {
        if (local == null || lease.grantedAs() == Caching.NONE) {
            owner.holds(lease);
            succeed(lease);
        } else {
            local.granted(lease);
        }
    }

    @Override
    public void refused(Refused refused) {
        LeaseCommand.Acquire sent = ticket == null ? asked : ticket.request();
        boolean isTimeOut = refused.code() == ErrorCode.LOCK_TIMEOUT;
        if (isTimeOut && sent.waitMillis() == 0 && asked.waitMillis() > 0) {
            owner.revealUses(); // the try without a wait has failed
            askTheCluster();
        } else if ((isTimeOut && asked.waitMillis() > 0) || !repeats().after(refused)) {
            fail(Errors.of(readable(refused)));
        }
    }

    /** Withdraws a request that may wait in the cluster, and treats it as refused. */
    void stopWaiting(Refused why) {
        if (ticket != null && ticket.isPending() && ticket.request().waitMillis() > 0) {
            ticket.takeBack();
            refused(why);
        }
    }

    private Repeats repeats() {
        if (repeats == null) {
            repeats = new Repeats(
                    keeper.sessions(), keeper.cache().uses(), context.requestDeadline(), this::askTheCluster);
        }
        return repeats;
    }

    /** Makes a timeout message readable. The cluster reports the wait in milliseconds, even if it was a whole day. */
    private Refused readable(Refused refused) {
        if (refused.code() != ErrorCode.LOCK_TIMEOUT || asked.waitMillis() == 0) {
            return refused;
        }
        String waited = ReadableDuration.ofMillis(asked.waitMillis());
        return new Refused(
                refused.code(),
                "could not " + RequestText.of(asked) + " within " + waited + Errors.inTheWay(refused.detail()),
                refused.detail());
    }

    @Override
    public void failed(WhatnotException why) {
        if (local != null) {
            local.unanswered();
        }
        fail(why);
    }

    // ---- for the local stage

    public void startWith(LocalStage stage) {
        local = stage;
    }

    public LeaseCommand.Acquire asked() {
        return asked;
    }

    public OwnerState owner() {
        return owner;
    }

    public boolean hasQueueListener() {
        return onQueued != null;
    }

    public void waitsLocally() {
        hasSpentWaitTime = true;
    }

    void moveToTheCluster() {
        if (local != null) {
            local.moveToTheCluster();
        }
    }

    public void timeOut(long position, List<Blocker> blockers) {
        Detail.Blocked blocked = new Detail.Blocked(position, blockers);
        String why = asked.targets() + " can't be granted now, and the request does not wait";
        fail(Errors.of(readable(new Refused(ErrorCode.LOCK_TIMEOUT, why, blocked))));
    }

    // ---- ending

    public void succeed(HeldLease lease) {
        context.lock().later(() -> granted.complete(lease));
        finish();
    }

    /** Withdraws the call. The caller must release a lease that has been granted already. */
    public void takeBack() {
        if (!isDone) {
            if (ticket != null) {
                ticket.takeBack();
            }
            finish();
        }
    }

    private void fail(WhatnotException why) {
        context.lock().later(() -> granted.completeExceptionally(why));
        finish();
    }

    private void finish() {
        isDone = true;
        if (repeats != null) {
            repeats.stop();
        }
        owner.stopsAsking(this);
        if (local != null) {
            local.finished();
        }
    }
}
