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
 * One call of the application for a lease, until it gets a lease, a use of a cached lease, or an error. It waits in a {@link
 * LeaseLine}, or asks the cluster with one {@link LeaseTicket} after the other. Guarded by the client lock, except for its future.
 *
 * <p>Two rules let the cluster see every deadlock. Only an owner that holds nothing waits inside the client. And an owner reveals
 * its uses before it waits in the cluster. That ends their caching, so it first tries without a wait.
 */
final class LeaseAsk implements LeaseTicket.Receiver {
    private enum State {
        IN_LINE,
        ASKING,
        DONE
    }

    private final ClientContext context;
    private final LeaseKeeper keeper;
    private final CachedLeases cached;
    private final LeaseCommand.Acquire asked;
    private final OwnerState owner;
    private final CompletableFuture<LeaseContext> granted = new CompletableFuture<>();
    private final long startNanos;

    private State state = State.ASKING;
    /** Null if there is none, or once it has been called. */
    private @Nullable Consumer<QueuePosition> onQueued;
    /** The line in which it waits, or for which it asks. */
    private @Nullable LeaseLine line;
    /** Ends the wait in the line. */
    private @Nullable RestartableTimer timer;
    /** Whether it has spent a part of its wait before the latest ticket. */
    private boolean isLate;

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
        boolean mayWaitInLine = ask.owner.isEmpty() && asked.waitMillis() > 0;
        ask.owner.asks(ask);
        if (asked.cached()) {
            ask.startCached(mayWaitInLine);
        } else {
            ask.askTheCluster();
        }
        return ask;
    }

    /** Completes in an effect. */
    CompletableFuture<LeaseContext> granted() {
        return granted;
    }

    // ---- inside the client

    private void startCached(boolean mayWaitInLine) {
        LeaseLine.Key key = LeaseLine.Key.of(asked);
        CachedLease lease = cached.provenLease(key);
        if (lease != null && lease.admits(owner)) {
            use(lease);
        } else if (lease != null && asked.waitMillis() == 0 && !lease.isUsedBy(owner)) {
            timeOut(1, lease.blockers());
        } else if (lease != null && mayWaitInLine) {
            LeaseLine busy = cached.line(key);
            waitIn(busy);
            if (onQueued != null) {
                queued(new QueuePosition(busy.position(this), lease.blockers()));
            }
        } else if (mayWaitInLine && onQueued == null && cached.isWorthCaching(key)) {
            join(cached.line(key)); // a listener needs a position, which only the cluster knows now
        } else {
            askTheCluster();
        }
    }

    private void join(LeaseLine withoutLease) {
        if (withoutLease.isBusy()) {
            waitIn(withoutLease);
        } else {
            line = withoutLease;
            withoutLease.letAsk(this);
        }
    }

    private void waitIn(LeaseLine busy) {
        state = State.IN_LINE;
        line = busy;
        isLate = true;
        busy.enqueue(this);
        timer = context.timer(() -> {
            CachedLease lease = busy.provenLease();
            if (state == State.IN_LINE) {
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
        done();
        if (owner.isAsking()) { // its other request may be waiting
            use.reveal();
        }
    }

    /** Leaves the line if it waits in one. */
    void moveToTheCluster() {
        if (state == State.IN_LINE) {
            state = State.ASKING;
            leaveLine();
            askTheCluster();
        }
    }

    // ---- in the cluster

    void askTheCluster() {
        state = State.ASKING;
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
        isLate = true;
        ticket = next;
        next.ask();
    }

    private long waitMillisLeft() {
        if (!isLate || asked.waitMillis() == 0) {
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
            done();
            return;
        }
        LeaseLine.Key key = LeaseLine.Key.of(asked);
        if (lease.grantedAs() == Caching.CACHED) {
            use(cached.keep(key, lease));
            cached.line(key).advance(); // a line for which this call did not ask may have waited for the same lease
        } else {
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
            owner.revealUses();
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
        if (line != null) {
            line.disband();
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
            done();
        }
    }

    private void fail(WhatnotException why) {
        context.lock().later(() -> granted.completeExceptionally(why));
        done();
    }

    private void done() {
        state = State.DONE;
        stopTimer();
        if (repeats != null) {
            repeats.stop();
        }
        owner.stopsAsking(this);
        leaveLine();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.stop();
        }
    }

    private void leaveLine() {
        LeaseLine left = line;
        line = null;
        if (left != null) {
            left.remove(this);
            left.advance();
        }
    }
}
