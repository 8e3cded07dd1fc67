package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.client.internal.session.TimeBound.Deadline;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lease that was granted to this client.
 *
 * <p>{@code isHeld} never returns true after it has returned false. The client gives up the lease at that moment, even
 * if a delayed answer would have proven that it was still held.
 *
 * <p>If the cluster has granted it as {@link ReleaseMode#ASYNC}, {@code close} only sends the release. Before the cluster refuses a
 * request because of such a lease, it recalls the lease. If the lease is still open, the client adopts it, and {@code close} waits.
 */
public sealed class ClientLease extends HeldLease permits ClientClaim {
    /** Hears what becomes of a lease, under the client lock. */
    public interface Observer {
        /** Another owner needs the cached lease. May be called more than once. */
        default void recalled() {}

        /** The lease is lost; or the client has released it, if there is no reason. */
        void ended(@Nullable LossReason why);

        /** What the application has got for the lease. */
        default List<LeaseContext> shown(ClientLease lease) {
            return List.of(lease);
        }
    }

    private enum State {
        HELD,
        LOST,
        RELEASED
    }

    private final LeaseKeeper keeper;
    private final ClientSession session;
    private final LeaseCommand.Acquire acquire;
    private final Result.Granted granted;
    private final CompletableFuture<LossReason> lost = new CompletableFuture<>();

    private String owner;
    private Observer observer = why -> {};
    /** When the lease expires unless it is renewed; {@code NONE} if it lasts as long as its session. */
    private volatile Deadline deadline;

    private volatile State state = State.HELD;
    /** Why it was lost; UNPROVEN if it was not. */
    private volatile LossReason reason = LossReason.UNPROVEN;

    /** Whether the cluster would still recall it before a refusal. */
    private boolean mayReleaseAsync;

    private volatile boolean isReleasedAsync;

    /** Runs when a lease with a ttl may have run out. */
    private final RestartableTimer expiry;

    /** Completes when the cluster no longer has the lease, as far as the client can tell. */
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    ClientLease(
            LeaseKeeper keeper,
            ClientSession session,
            LeaseCommand.Acquire acquire,
            String owner,
            Result.Granted granted) {
        super(keeper.context());
        this.keeper = keeper;
        this.session = session;
        this.acquire = acquire;
        this.owner = granted.caching() == Caching.NONE ? owner : LeaseCommand.ownerOfCached(granted.id());
        this.granted = granted;
        this.mayReleaseAsync = granted.release() == ReleaseMode.ASYNC;
        this.deadline =
                granted.deadlineMillis() == 0 ? Deadline.NONE : new Deadline(granted.deadlineMillis(), session.epoch());
        this.expiry = context.timer(this::watchTtl);
    }

    @Override
    public LeaseId id() {
        return granted.id();
    }

    public long sequence() {
        return id().sequence();
    }

    /** Returns a new object that equals the id. */
    public LeaseId newId() {
        return new LeaseId(id().session(), sequence());
    }

    @Override
    public String namespace() {
        return acquire.namespace();
    }

    public Caching grantedAs() {
        return granted.caching();
    }

    public void tell(Observer next) {
        observer = next;
    }

    Observer observer() {
        return observer;
    }

    @Override
    public List<Target> targets() {
        return acquire.targets();
    }

    @Override
    public Token token() {
        return granted.token();
    }

    // ---- whether it is held

    @Override
    public long provenNanos() {
        long left = nanosToDeadline();
        // Without the lock, this thread may have paused after reading a deadline that others have moved since.
        return left > 0 ? left : context.lock().get(this::nanosToDeadline);
    }

    private long nanosToDeadline() {
        long until = session.aliveUntilNanos();
        long own = deadline.isNone() ? until : session.notReachedBefore(deadline);
        return (own - until < 0 ? own : until) - keeper.sessions().leaseNanos();
    }

    @Override
    public long leftNanos() {
        if (state != State.HELD) {
            return 0;
        }
        long left = provenNanos();
        if (left <= 0) {
            // Once reported as not held, the lease must stay lost, even if a confirmation is in flight.
            context.lock().run(() -> lose(LossReason.UNPROVEN));
        }
        return state == State.HELD ? left : 0;
    }

    @Override
    public LossReason reason() {
        return reason;
    }

    /** Schedules the expiry check of a lease with a ttl. Other leases end with their session. */
    void watchTtl() {
        if (deadline.isNone() || state != State.HELD) {
            return;
        }
        long left = session.notReachedBefore(deadline) - keeper.sessions().leaseNanos();
        if (left <= 0 && keeper.sessions().isClockInDoubt()) {
            expiry.start(SessionKeeper.DOUBT_LOOK_MILLIS);
        } else if (left <= 0) {
            lose(LossReason.EXPIRED);
        } else {
            expiry.start(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
    }

    /** The cluster has lost its state. Requires the client lock. */
    void prepareReclaim() {
        mayReleaseAsync = false; // a lease that the cluster grants again is an ordinary one
        if (nanosToDeadline() <= 0) {
            lose(LossReason.UNPROVEN); // the cluster may have ended it, and forgotten that
        }
    }

    /** Describes the lease for a reclaim in a new epoch. */
    SessionCommand.Held held() {
        return new SessionCommand.Held(
                sequence(),
                owner,
                new LeaseCommand.Acquire(acquire.namespace(), targets(), acquire.ttlMillis(), 0, acquire.label()),
                granted.token());
    }

    /** Records a later deadline. Requires the client lock. */
    void extend(long deadlineMillis, long epoch) {
        if (!deadline.isNone()) {
            deadline = deadline.orLater(deadlineMillis, epoch);
        }
    }

    /** Gives up a lease that the cluster may still have. Requires the client lock. */
    private void lose(LossReason why) {
        if (state == State.HELD) {
            becomeLost(why);
            sendRelease(false, () -> {});
        }
    }

    /** The cluster no longer has the lease. Requires the client lock. */
    void ended(LossReason why) {
        if (state == State.HELD) {
            keeper.capacity().free(targets().size());
            becomeLost(why);
        }
    }

    private void becomeLost(LossReason why) {
        reason = why;
        become(State.LOST);
        context.bodies().lost(this, why);
        observer.ended(why);
        context.lock().later(() -> {
            lost.complete(why);
            released.complete(null);
        });
    }

    private void become(State end) {
        state = end;
        expiry.stop();
        keeper.remove(this);
    }

    @Override
    public CompletableFuture<LossReason> lost() {
        // One task per caller, so that a blocking callback does not delay the notification of the others.
        return lost.isDone() ? lost.copy() : ClientFuture.of(lost, context.callbacks());
    }

    // ---- renewing

    @Override
    public void renew() throws InterruptedException {
        Errors.await(sendRenew());
    }

    @Override
    public CompletableFuture<Void> renewAsync() {
        return ClientFuture.of(sendRenew(), context.callbacks());
    }

    @Override
    public CompletableFuture<Void> sendRenew() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        context.lock().run(() -> {
            if (!isHeld()) {
                done.completeExceptionally(noLongerHeld());
            } else if (deadline.isNone()) {
                done.complete(null);
            } else {
                CallHandler handler = CallHandler.of(answer -> renewed(answer, done), why -> fail(done, why));
                Deadlines deadlines = Deadlines.at(context.requestDeadline());
                keeper.sessions().sendIn(session, owner, new LeaseCommand.Renew(sequence(), 0), deadlines, handler);
            }
        });
        return done;
    }

    private void renewed(Answered answer, CompletableFuture<Void> done) {
        if (answer.result() instanceof Result.Renewed renewed) {
            if (session.isOpenIn(answer.epoch())) {
                extend(renewed.deadlineMillis(), answer.epoch());
            }
            context.lock().later(() -> done.complete(null));
        } else if (answer.result() instanceof Refused refused) {
            if (refused.code() == ErrorCode.LEASE_LOST) {
                lose(Errors.reason(refused));
            }
            fail(done, Errors.of(refused));
        } else {
            fail(done, Errors.unexpected(answer.result()));
        }
    }

    private void fail(CompletableFuture<Void> done, WhatnotException why) {
        context.lock().later(() -> done.completeExceptionally(why));
    }

    // ---- for cached leases; all require the client lock

    /** Makes it an ordinary lease of another owner, or of its own if the label is empty. */
    public void handTo(String label, Runnable answered) {
        owner = label.isEmpty() ? owner : label;
        LeaseCommand.Adopt adopt = new LeaseCommand.Adopt(sequence());
        keeper.sessions().sendIn(session, label, adopt, Deadlines.NONE, CallHandler.whenDone(answered));
    }

    /** Asks for a copy of this shared lease. */
    public void copyFor(String label, LeaseTicket.Receiver receiver) {
        LeaseCommand.Acquire copy =
                new LeaseCommand.Acquire(namespace(), targets(), 0, 0, acquire.label(), false, sequence());
        new LeaseTicket(keeper, copy, context.requestMillis(), label, receiver).askIn(session);
    }

    /** Describes a use for a request that waits inside the client. The client does not know the cluster time of its beginning. */
    public Blocker asBlocker(String user) {
        Actor holder = new Actor(context.options().name(), id().session());
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, provenNanos()));
        return new Blocker(id(), false, targets().get(0), holder, user, acquire.label(), 0, leftMillis, Caching.CACHED);
    }

    // ---- releasing

    /** The cluster asks whether this lease is still open. It may ask more than once. Requires the client lock. */
    void confirm() {
        mayReleaseAsync = false;
        if (state == State.HELD) {
            handTo(Owners.FRESH, () -> {});
        }
    }

    @Override
    public CompletableFuture<Void> release() {
        context.lock().run(() -> {
            if (state == State.HELD) {
                become(State.RELEASED);
                // While its owner waits, another request could be refused as a deadlock through this lease, without a
                // recall.
                boolean isAsync = mayReleaseAsync && !keeper.mayBeWaiting(owner);
                isReleasedAsync = sendRelease(isAsync, () -> context.lock().later(() -> released.complete(null)));
                observer.ended(null);
            }
        });
        return released;
    }

    /** Returns whether the application need not wait for it. */
    private boolean sendRelease(boolean mayBeAsync, Runnable done) {
        return keeper.sessions().releases().send(session, owner, sequence(), mayBeAsync, () -> {
            session.buried(sequence());
            keeper.capacity().free(targets().size());
            done.run();
        });
    }

    @Override
    boolean hasEnded() {
        return state != State.HELD;
    }

    @Override
    boolean isReleasedAsync() {
        return isReleasedAsync;
    }

    @Override
    public String toString() {
        return "lease " + id() + " on " + targets() + (state == State.HELD ? "" : ", over");
    }
}
