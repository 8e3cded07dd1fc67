package io.whatnot.client.internal.lease.jdk;

import io.whatnot.client.LeaseLostException;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.jdk.Holdings.Hold;
import io.whatnot.client.internal.lease.jdk.Holdings.Holder;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.client.internal.lease.transaction.CallingThread;
import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import io.whatnot.client.internal.lease.transaction.TakenLease;
import io.whatnot.client.internal.lease.transaction.ThreadLeases;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Target;
import io.whatnot.core.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant {@link Lock}. A thread's first lock call acquires a lease, and its last unlock releases it. The calls in
 * between only count.
 *
 * <p>If the lease is lost, each call of the thread throws {@link LeaseLostException}. A lock call then counts nothing,
 * and an unlock still counts, so the usual {@code finally} blocks clean up. {@code tryLock} must not return false
 * instead: Spring's leader initiator would then never unlock, and so never lead again.
 */
public final class LeaseLock implements Lock {
    private final ClientLeaseRequest request;
    private final Target target;
    private final Holdings holdings;
    private final Scheduler clock;

    /** @param request has one target */
    public LeaseLock(ClientLeaseRequest request, Holdings holdings, Scheduler clock) {
        this.request = request;
        this.target = request.targets().get(0);
        this.holdings = holdings;
        this.clock = clock;
    }

    @Override
    public void lock() {
        lockUninterruptibly(defaultWait());
    }

    @Override
    public boolean tryLock() {
        return lockUninterruptibly(new WaitTime(clock, 0));
    }

    private boolean lockUninterruptibly(WaitTime wait) {
        return enter(wait, () -> ask(wait).acquireUninterruptibly(CallingThread.Form.LOCK));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        lockInterruptibly(defaultWait());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return lockInterruptibly(new WaitTime(clock, unit.toNanos(time)));
    }

    private boolean lockInterruptibly(WaitTime wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return enter(wait, () -> ask(wait).acquire(CallingThread.Form.LOCK));
    }

    private WaitTime defaultWait() {
        return WaitTime.byDefault(
                clock, ThreadLeases.handedOutAgainst(request.source().keeper(), request.command()) != null);
    }

    private ClientLeaseRequest ask(WaitTime wait) {
        return request.waitTimeout(wait.next());
    }

    private <E extends Exception> boolean enter(WaitTime wait, WaitTime.Attempt<HeldLease, E> acquire) throws E {
        Holder me = holder(target.mode());
        Optional<Hold> entered = wait.repeat(() -> {
            requireNothingLost();
            Hold hold = holdings.locks.get(me);
            return hold == null ? new Hold(acquire.run(), 1) : enterAgain(hold);
        });
        entered.ifPresent(hold -> holdings.locks.put(me, hold));
        return entered.isPresent();
    }

    private Hold enterAgain(Hold hold) {
        DatabaseTransaction transaction = request.source().transaction();
        if (transaction != null) {
            transaction.keep(TakenLease.of(hold.lease()));
        }
        return new Hold(hold.lease(), hold.count() + 1);
    }

    /** Checks both modes, because a thread that upgrades or downgrades relies on its other lock of this path. */
    private void requireNothingLost() {
        for (Mode mode : Mode.values()) {
            Hold hold = holdings.locks.get(holder(mode));
            if (hold != null && !hold.lease().isHeld()) {
                throw lost(hold.lease(), "was lost while this thread had it: unlock it before you lock it again");
            }
        }
    }

    @Override
    public void unlock() {
        Holder me = holder(target.mode());
        Hold hold = holdings.locks.get(me);
        if (hold == null) {
            throw new IllegalMonitorStateException("thread \"" + me.thread().getName() + "\" has not locked " + this);
        }
        boolean wasHeld = hold.lease().isHeld();
        if (hold.count() > 1) {
            holdings.locks.put(me, new Hold(hold.lease(), hold.count() - 1));
        } else {
            holdings.locks.remove(me);
            hold.lease().close();
        }
        if (!wasHeld) {
            throw lost(
                    hold.lease(), "was lost before it was unlocked: another client may have held it at the same time");
        }
    }

    private Holder holder(Mode mode) {
        return new Holder(
                Thread.currentThread(), new Holdings.Place(request.source().namespace(), target.path()), mode);
    }

    private static LeaseLostException lost(HeldLease lease, String what) {
        return lease.lostException("the lock on " + lease.targets() + " " + what);
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException(
                "locks of a cluster do not support conditions; watch an element instead");
    }

    @Override
    public String toString() {
        return request.toString();
    }
}
