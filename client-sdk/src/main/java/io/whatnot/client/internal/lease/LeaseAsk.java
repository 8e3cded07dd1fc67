package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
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
 * One acquire call of the application, from its start until it has a lease or an error. Guarded by the client lock, except
 * for its future.
 *
 * <p>With cached leases, a call can wait in two queues. The local queue ({@link LeaseLine}) passes a cached lease from one
 * use to the next, without a request. The cluster's queue needs a request, which a {@link LeaseTicket} tracks. A call can
 * move from the local queue to the cluster, and can send several requests, one after the other.
 *
 * <p>The cluster detects deadlocks, but it sees neither the local queue nor who uses a cached lease. Two rules make up for that:
 *
 * <ul>
 *   <li>An owner waits locally only if it holds nothing and has no other call. So no other owner can wait for its locks.
 *   <li>An owner {@linkplain LeaseUse#reveal reveals} its uses before it waits in the cluster. That usually ends their caching. So
 *       unless a use conflicts with the request, it first tries without a wait, and reveals them only if that times out.
 * </ul>
 */
final class LeaseAsk implements LeaseTicket.Receiver {
    private enum State {
        QUEUED_LOCALLY,
        /** A request is in flight or queued in the cluster, or the call pauses before a retry. */
        ASKING_CLUSTER,
        DONE
    }

    private final ClientContext context;
    private final LeaseKeeper keeper;
    private final CachedLeases cached;
    private final LeaseCommand.Acquire asked;
    private final OwnerState owner;
    private final CompletableFuture<LeaseContext> granted = new CompletableFuture<>();
    private final long startNanos;

    private State state = State.ASKING_CLUSTER;
    /** Null if there is none, or once it has been called. */
    private @Nullable Consumer<QueuePosition> onQueued;
    /** The local queue in which this call waits, or on whose behalf it asks the cluster. */
    private @Nullable LeaseLine localQueue;
    /** Times out the wait in the local queue. */
    private @Nullable RestartableTimer timer;
    /** Whether the call has waited locally or sent a request, so that only a part of its wait time is left. */
    private boolean hasSpentWaitTime;

    private @Nullable LeaseTicket ticket;
    private @Nullable Repeats repeats;

    private LeaseAsk(
            LeaseKeeper keeper, LeaseCommand.Acquire asked, String owner, @Nullable Consumer<QueuePosition> onQueued) {
        this.context = keeper.context();
        this.keeper = keeper;
        this.cached = keeper.cached();
        this.asked = asked;
        this.owner = cached.owners.of(owner);
        this.onQueued = onQueued;
        this.startNanos = context.nanoTime();
    }

    /** Begins a call. Requires the client lock. */
    static LeaseAsk start(
            LeaseKeeper keeper, LeaseCommand.Acquire asked, String owner, @Nullable Consumer<QueuePosition> onQueued) {
        LeaseAsk ask = new LeaseAsk(keeper, asked, owner, onQueued);
        boolean mayWaitLocally = ask.owner.isEmpty() && asked.waitMillis() > 0;
        ask.owner.asks(ask);
        if (asked.cached()) {
            ask.startCached(mayWaitLocally);
        } else {
            ask.askTheCluster();
        }
        return ask;
    }

    /** Completes after the client lock is released. */
    CompletableFuture<LeaseContext> granted() {
        return granted;
    }

    // ---- inside the client

    /** Takes the cached lease if it admits this owner. Otherwise fails at once, waits locally, or asks the cluster. */
    private void startCached(boolean mayWaitLocally) {
        LeaseLine.Key key = LeaseLine.Key.of(asked);
        CachedLease lease = cached.provenLease(key);
        if (lease != null && lease.admits(owner)) {
            use(lease);
        } else if (lease != null && asked.waitMillis() == 0 && !lease.isUsedBy(owner)) {
            timeOut(1, lease.blockers());
        } else if (lease != null && mayWaitLocally) {
            LeaseLine busy = cached.line(key);
            waitLocally(busy);
            if (onQueued != null) {
                queued(new QueuePosition(busy.position(this), lease.blockers()));
            }
        } else if (mayWaitLocally && onQueued == null && cached.isWorthCaching(key)) {
            waitOrAskFirst(cached.line(key)); // not with a listener: only the cluster knows the position now
        } else {
            askTheCluster();
        }
    }

    /** Without a usable lease, only the first call asks the cluster. A second request would recall what the first gets. */
    private void waitOrAskFirst(LeaseLine withoutLease) {
        if (withoutLease.isBusy()) {
            waitLocally(withoutLease);
        } else {
            localQueue = withoutLease;
            withoutLease.letAsk(this);
        }
    }

    private void waitLocally(LeaseLine busy) {
        state = State.QUEUED_LOCALLY;
        localQueue = busy;
        hasSpentWaitTime = true;
        busy.enqueue(this);
        timer = context.timer(() -> {
            CachedLease lease = busy.provenLease();
            if (state == State.QUEUED_LOCALLY) {
                timeOut(busy.position(this), lease == null ? List.of() : lease.blockers());
            }
        });
        timer.start(asked.waitMillis());
    }

    private void timeOut(long position, List<Blocker> blockers) {
        Detail.Blocked blocked = new Detail.Blocked(position, blockers);
        String why = asked.targets() + " can't be granted now, and the request does not wait";
        fail(Errors.of(readable(new Refused(ErrorCode.LOCK_TIMEOUT, why, blocked))));
    }

    /** Gives this call a use of the lease. */
    void use(CachedLease lease) {
        LeaseUse use = lease.begin(owner);
        context.lock().later(() -> granted.complete(use));
        finish();
        if (owner.isAsking()) { // the owner's other call may be waiting in the cluster
            use.reveal();
        }
    }

    /** If this call waits in the local queue, it leaves that queue and asks the cluster. */
    void moveToTheCluster() {
        if (state == State.QUEUED_LOCALLY) {
            state = State.ASKING_CLUSTER;
            leaveLocalQueue();
            askTheCluster();
        }
    }

    // ---- in the cluster

    void askTheCluster() {
        state = State.ASKING_CLUSTER;
        stopTimer();
        if (owner.usesWhatConflictsWith(asked)) {
            owner.revealUses();
        }
        LeaseCommand.Acquire request = new LeaseCommand.Acquire(
                asked.namespace(),
                asked.targets(),
                asked.ttlMillis(),
                owner.hasHiddenUses() ? 0 : waitMillisLeft(),
                asked.label(),
                asked.cached() && cached.isWorthCaching(LeaseLine.Key.of(asked)),
                0);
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
        if (lease.grantedAs() == Caching.NONE) {
            owner.holds(lease);
            context.lock().later(() -> granted.complete(lease));
            finish();
            return;
        }
        LeaseLine.Key key = LeaseLine.Key.of(asked);
        if (lease.grantedAs() == Caching.CACHED) {
            use(cached.keep(key, lease));
            cached.line(key).advance(); // calls may wait locally for this lease, even if this one did not
        } else { // recalled before the grant arrived, so it serves this use only
            CachedLease recalled = new CachedLease(cached, lease, null);
            use(recalled);
            cached.contention.note(key, false);
            recalled.giveUpCaching();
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
            repeats = new Repeats(keeper.sessions(), keeper.uses(), context.requestDeadline(), this::askTheCluster);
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
        if (localQueue != null) {
            localQueue.disband();
        }
        fail(why);
    }

    // ---- ending

    /** Withdraws the call. The caller must release a lease that has been granted already. */
    void takeBack() {
        if (state != State.DONE) {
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
        state = State.DONE;
        stopTimer();
        if (repeats != null) {
            repeats.stop();
        }
        owner.stopsAsking(this);
        leaveLocalQueue();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.stop();
        }
    }

    private void leaveLocalQueue() {
        LeaseLine left = localQueue;
        localQueue = null;
        if (left != null) {
            left.remove(this);
            left.advance();
        }
    }
}
