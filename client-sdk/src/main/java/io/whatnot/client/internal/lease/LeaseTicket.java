package io.whatnot.client.internal.lease;

import io.whatnot.client.Outcome;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.RequestText;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.CommandCall;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a lease request until it is granted, refused or withdrawn. Guarded by the client lock.
 *
 * <p>The cluster reports the result in two ways: the leader answers the request, and the connected node pushes the
 * result from its log. Answers and pushes may arrive in any order and more than once, so this class treats them alike.
 * The first to arrive counts.
 */
public final class LeaseTicket implements CommandCall.Tracker {
    private static final long CHECK_MILLIS = 200;
    /** How long after the end of a wait the client still waits for the cluster to say so. */
    private static final long WAIT_MARGIN_MILLIS = 500;

    /** Hears what becomes of the request, under the client lock. Hears nothing after {@link #takeBack}. */
    public interface Receiver {
        default void queued(QueuePosition position) {}

        void granted(ClientLease lease);

        /** The cluster has refused the request. */
        void refused(Refused refused);

        /** The request has no answer. If it has arrived, it is being withdrawn. */
        void failed(WhatnotException why);
    }

    private enum State {
        /** The cluster has said nothing yet. The call times out by itself, and may move to the next session. */
        ASKING,
        /** The cluster has queued the request. The timer ends the wait if the cluster does not report the time-out. */
        QUEUED,
        /** The caller has given up. The cancel is sent until the cluster accepts it or the session ends. */
        CANCELLING,
        DONE
    }

    /** The request's share of the {@link SessionCapacity}. */
    private enum Share {
        NONE,
        /** The timer ends this wait. */
        AWAITED,
        RESERVED
    }

    private final ClientContext context;
    private final LeaseKeeper keeper;
    private final LeaseCommand.Acquire acquire;
    private final String owner;
    private final Receiver receiver;
    /** When the requested wait ends. */
    private final long waitNanos;
    /** Until when it waits for a rate limit. A request that does not queue may serve a caller who does wait. */
    private final long limitedNanos;

    private final RestartableTimer timer;

    private State state = State.ASKING;
    private Share share = Share.NONE;
    /** The latest call with the request, answered or not. */
    private @Nullable CommandCall call;

    LeaseTicket(LeaseKeeper keeper, LeaseCommand.Acquire acquire, long limitedMillis, String owner, Receiver receiver) {
        this.context = keeper.context();
        this.keeper = keeper;
        this.acquire = acquire;
        this.owner = owner;
        this.receiver = receiver;
        this.waitNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(acquire.waitMillis());
        this.limitedNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitedMillis);
        this.timer = context.timer(this::timeIsUp);
    }

    LeaseCommand.Acquire request() {
        return acquire;
    }

    String owner() {
        return owner;
    }

    /** How much of the session's capacity it takes. */
    int size() {
        return acquire.targets().size();
    }

    /** Whether its receiver has yet to hear the result. */
    boolean isPending() {
        return state == State.ASKING || state == State.QUEUED;
    }

    // ---- asking

    void ask() {
        long unserved = unservedNanos();
        long answer = context.requestDeadline();
        keeper.sessions().send(owner, acquire, deadlines(unserved - answer < 0 ? unserved : answer), this);
    }

    /** Asks in one session only, because the request names a lease of that session. */
    void askIn(ClientSession session) {
        keeper.sessions().sendIn(session, owner, acquire, deadlines(context.requestDeadline()), this);
    }

    private Deadlines deadlines(long unservedNanos) {
        // A request that does not wait for other clients still waits for the cluster.
        long endOfWait = acquire.waitMillis() == 0 ? Deadlines.NEVER : overdueNanos();
        return new Deadlines(lastNanos(), unservedNanos, limitedNanos, endOfWait, endOfWait);
    }

    /** When the client gives up in any case. */
    private long lastNanos() {
        return waitNanos + TimeUnit.MILLISECONDS.toNanos(context.requestMillis());
    }

    /** When the client gives up if no node serves it. */
    private long unservedNanos() {
        boolean isShort = acquire.waitMillis() > 0 && acquire.waitMillis() < context.requestMillis();
        return isShort ? overdueNanos() : lastNanos();
    }

    /** When the client ends a wait that the cluster has not ended, because it has got the request late or its time stood still. */
    private long overdueNanos() {
        return waitNanos + TimeUnit.MILLISECONDS.toNanos(WAIT_MARGIN_MILLIS);
    }

    @Override
    public void sending(CommandCall next) {
        if (next.sequence() == 0) { // it starts again, perhaps in another session
            leaveSession();
        }
        call = next;
    }

    @Override
    public boolean admit() {
        if (!keeper.cancels().admit(this)) {
            return false;
        }
        if (share == Share.NONE) {
            share = keeper.capacity().reserve(this) ? Share.RESERVED : Share.AWAITED;
        }
        if (share == Share.AWAITED) {
            // With the margin, a short wait outlasts the release of idle leases that makes room for it.
            long endNanos = acquire.waitMillis() == 0 ? lastNanos() : overdueNanos();
            timer.start(TimeUnit.NANOSECONDS.toMillis(endNanos - context.nanoTime()));
        }
        return share == Share.RESERVED;
    }

    /** Its wait for capacity is over. */
    void capacityReserved() {
        share = Share.RESERVED;
        timer.stop();
        resume();
    }

    /** Sends a request that was not admitted before. */
    void resume() {
        keeper.sessions().sender().resume(call());
    }

    /** Ends its wait for capacity with an error. */
    void lacksCapacity(String why) {
        if (share == Share.AWAITED) {
            giveUp(false);
            receiver.failed(new WhatnotException(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    Outcome.NOT_APPLIED,
                    "could not " + RequestText.of(acquire) + ": "
                            + keeper.capacity().describe() + ". " + why
                            + ". Release leases sooner, lock a prefix instead of many paths, or use several clients"));
        }
    }

    /** Registers the request under its sequence number, so that pushes for that number reach it. */
    @Override
    public void numbered(long sequence) {
        keeper.add(sequence, this);
    }

    /** Asks what has become of a queued request, because a push may have been lost. */
    void askAgain() {
        if (state == State.QUEUED && call().isDone()) { // a pending call is resent anyway
            keeper.sessions()
                    .repeat(
                            call(),
                            new Deadlines(
                                    Deadlines.NEVER, Deadlines.NEVER, Deadlines.NEVER, overdueNanos(), overdueNanos()));
        }
    }

    // ---- results

    @Override
    public void answered(Answered answer) {
        switch (state) {
            case ASKING, QUEUED -> {
                if (answer.result() instanceof Result.Queued position && context.nanoTime() - overdueNanos() >= 0) {
                    timedOut(position);
                } else {
                    heard(answer.result());
                }
            }
            case CANCELLING, DONE -> {}
        }
    }

    void pushed(Result result) {
        switch (state) {
            case ASKING, QUEUED -> {
                // A node that says "queued" again may lag. The leader's answer to the repeated call can be the grant.
                if (state == State.ASKING || !(result instanceof Result.Queued)) {
                    keeper.sessions().sender().cancel(call());
                    heard(result);
                }
            }
            case CANCELLING, DONE -> {
                if (result instanceof Refused) {
                    call().session().acknowledge(call().sequence());
                }
            }
        }
    }

    private void heard(Result result) {
        ClientSession session = call().session();
        switch (result) {
            case Result.Queued position -> {
                if (state == State.ASKING) {
                    receiver.queued(new QueuePosition(position.position(), position.blockers()));
                }
                queued();
            }
            case Result.Granted _
            when session.state() == ClientSession.State.RECLAIMING ->
                // The grant is from an old epoch, and another client may hold the lease now. The request is repeated.
                queued();
            case Result.Granted grant
            when grant.id().equals(new LeaseId(session.id(), call().sequence())) -> {
                if (share == Share.RESERVED) {
                    share = Share.NONE; // the lease has it now
                    keeper.capacity().settled();
                }
                done();
                ClientLease lease = acquire.isClaim()
                        ? new ClientClaim(keeper, session, acquire, owner, grant)
                        : new ClientLease(keeper, session, acquire, owner, grant);
                keeper.add(lease);
                receiver.granted(lease);
                lease.watchTtl();
                if (grant.release() == ReleaseMode.RECALLED) {
                    lease.confirm();
                }
            }
            case Refused refused
            when refused.code() == ErrorCode.STALE_REQUEST -> {
                // The cluster lost the queued request but knows that its sequence number was used. Ask with a new one.
                state = State.ASKING;
                timer.stop();
                askIn(session);
            }
            case Refused refused -> {
                done();
                session.acknowledge(call().sequence());
                receiver.refused(refused);
            }
            default -> failed(Errors.unexpected(result));
        }
    }

    private void queued() {
        if (state == State.ASKING) {
            state = State.QUEUED;
            timer.start(TimeUnit.NANOSECONDS.toMillis(overdueNanos() - context.nanoTime()) + 1);
        }
    }

    // ---- giving up

    private void timeIsUp() {
        long endNanos = keeper.sessions().sender().isServed() ? lastNanos() : unservedNanos();
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - context.nanoTime());
        if (share == Share.AWAITED) {
            lacksCapacity("The request's wait time is over");
        } else if (state == State.CANCELLING) {
            sendCancel();
        } else if (leftMillis > 0) {
            askAgain(); // shows whether the cluster is only slow or is unreachable
            timer.start(Math.min(leftMillis, CHECK_MILLIS));
        } else {
            failed(
                    new WhatnotException(
                            ErrorCode.TIMEOUT,
                            Outcome.UNKNOWN,
                            "could not " + RequestText.of(acquire)
                                    + ": the cluster did not answer in time. If the lease was granted, it is being released now"));
        }
    }

    private void timedOut(Result.Queued position) {
        giveUp(true);
        receiver.refused(new Refused(
                ErrorCode.LOCK_TIMEOUT,
                acquire.targets() + " was not granted in time",
                new Result.Detail.Blocked(position.position(), position.blockers())));
    }

    @Override
    public void failed(WhatnotException why) {
        if (state == State.ASKING || state == State.QUEUED) {
            giveUp(why.outcome() == Outcome.UNKNOWN);
            receiver.failed(why);
        }
    }

    /** Withdraws the request. If the cluster has granted it meanwhile, the cancel releases the lease. */
    void takeBack() {
        if (state == State.ASKING || state == State.QUEUED) {
            giveUp(call().outcome() == Outcome.UNKNOWN);
        }
    }

    private void giveUp(boolean mayHaveArrived) {
        if (call != null) {
            keeper.sessions().sender().cancel(call); // a retry would be granted if the cluster forgot the cancel
        }
        if ((mayHaveArrived || state == State.QUEUED) && call().session().isLive()) {
            state = State.CANCELLING;
            timer.stop();
            keeper.cancels().add(this);
            sendCancel();
        } else {
            done();
        }
    }

    private void sendCancel() {
        LeaseCommand.Cancel cancel = new LeaseCommand.Cancel(call().sequence());
        keeper.sessions()
                .sendIn(
                        call().session(),
                        owner,
                        cancel,
                        Deadlines.NONE,
                        CallHandler.of(this::cancelAnswered, why -> done()));
    }

    private void cancelAnswered(Answered answer) {
        // A full session refuses to cancel a request that has not arrived, but the request may still arrive.
        if (answer.result() instanceof Refused refused && refused.code() == ErrorCode.RESOURCE_EXHAUSTED) {
            keeper.cancels().remove(this);
            timer.start(CHECK_MILLIS);
        } else {
            call().session().buried(call().sequence());
            done();
        }
    }

    void sessionEnded(ErrorCode code, String why) {
        switch (state) {
            case ASKING, DONE -> {} // the session moves the call, or fails it
            case QUEUED -> {
                done();
                receiver.failed(keeper.sessions().failure(code, Outcome.NOT_APPLIED, why));
            }
            case CANCELLING -> done();
        }
    }

    private void done() {
        state = State.DONE;
        timer.stop();
        leaveSession();
    }

    /** Gives back all that the request has in the session of its latest call. */
    private void leaveSession() {
        if (call == null) {
            return;
        }
        keeper.remove(call.sequence(), this);
        Share before = share;
        share = Share.NONE;
        if (before == Share.RESERVED) {
            keeper.capacity().settled();
            keeper.capacity().free(size());
        } else if (before == Share.AWAITED) {
            timer.stop();
            keeper.capacity().remove(this);
        }
        keeper.cancels().remove(this);
    }

    private CommandCall call() {
        return Objects.requireNonNull(call, "not asked yet");
    }
}
