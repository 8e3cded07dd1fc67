package io.whatnot.client.internal.lease;

import io.whatnot.client.Outcome;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.client.internal.Errors;
import io.whatnot.client.internal.RestartableTimer;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.connection.PendingCall.Answered;
import io.whatnot.client.internal.connection.PendingCall.Handler;
import io.whatnot.client.internal.connection.RequestSender;
import io.whatnot.client.internal.connection.RequestText;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lease, from its asking until it is granted, refused or taken back. Guarded, but for its future.
 *
 * <p>The cluster tells in two ways what became of a request: the leader answers it, and the node that this client is
 * connected to pushes what it finds in the log. The two may come in any order, and more than once. So both mean the same
 * here: whichever comes first is the answer, and what comes after the request was granted or refused changes nothing.
 */
public final class LeaseTicket implements Handler {
    private static final long CHECK_MILLIS = 200;

    private final SessionKeeper keeper;
    private final LeaseCommand.Acquire acquire;
    private final String owner;
    private final long deadlineNanos;
    /** When the wait in the queue is over for this client if no node can be reached. */
    private final long unreachedNanos;
    /** When the wait is over. */
    private final long waitNanos;
    /** When it gives up asking if no node can be reached, although the wait may last longer. */
    private long answerNanos;

    private final Consumer<QueuePosition> onQueued;
    private final CompletableFuture<ClientLease> granted = new CompletableFuture<>();
    /** The cluster ends a wait in its time; should nothing be heard of that, the caller is not to wait for ever. */
    private final RestartableTimer giveUp;

    /** While there is no answer. */
    private @Nullable PendingCall call;

    private @Nullable ClientSession session;
    private long sequence;
    private boolean queued;
    /** Whether it was granted, was refused, failed or was taken back. */
    private boolean over;

    LeaseTicket(
            SessionKeeper keeper,
            LeaseCommand.Acquire acquire,
            String owner,
            long deadlineNanos,
            Consumer<QueuePosition> onQueued) {
        this.keeper = keeper;
        this.acquire = acquire;
        this.owner = owner;
        this.deadlineNanos = deadlineNanos;
        long wait = acquire.waitMillis() + keeper.waitMarginMillis(acquire.waitMillis());
        this.unreachedNanos = keeper.nanoTime() + TimeUnit.MILLISECONDS.toNanos(wait);
        this.waitNanos = keeper.nanoTime() + TimeUnit.MILLISECONDS.toNanos(acquire.waitMillis());
        this.answerNanos = earlier(unreachedNanos, keeper.requestDeadline());
        this.onQueued = onQueued;
        this.giveUp = new RestartableTimer(keeper.scheduler(), keeper.lock(), this::timeIsUp);
    }

    private static long earlier(long nanos, long others) {
        return nanos - others < 0 ? nanos : others;
    }

    /** Completes, on whatever thread learns of it, when it is granted or refused. */
    CompletableFuture<ClientLease> granted() {
        return granted;
    }

    void ask(DeferredActions deferred) {
        moved(keeper.send(owner, acquire, deadlineNanos, this, deferred));
    }

    /** It is sent under another number: from now on pushes for that number are for it. */
    @Override
    public void moved(PendingCall now) {
        now.unreachedDeadlineNanos = answerNanos;
        now.limitedDeadlineNanos = waitNanos;
        leaveSession();
        call = now;
        session = now.session;
        sequence = now.sequence;
        queued = false;
        if (!over) {
            session().tickets.put(sequence, this);
        }
    }

    private void leaveSession() {
        giveUp.stop();
        if (session != null) {
            session.tickets.remove(sequence, this);
        }
    }

    private void end() {
        over = true;
        leaveSession();
    }

    // ---- what becomes of it

    @Override
    public void answered(Answered answer, DeferredActions deferred) {
        call = null;
        if (!over) {
            heard(answer.result(), deferred);
        }
    }

    /** A push says what became of it. If there is no answer yet, none is needed any more. */
    public void pushed(Result result, DeferredActions deferred) {
        if (call != null) {
            keeper.sender().drop(call);
            session().unanswered.remove(sequence);
            call = null;
        }
        heard(result, deferred);
    }

    private void heard(Result result, DeferredActions deferred) {
        ClientSession in = session();
        if (result instanceof Result.Queued position) {
            if (!queued) {
                QueuePosition shown = new QueuePosition(position.position(), position.blockers());
                deferred.add(() -> onQueued.accept(shown));
            }
            waits();
        } else if (result instanceof Result.Granted && in.reclaiming != null) {
            // In an epoch that is over; in the new one somebody else may hold it. It is asked again.
            waits();
        } else if (result instanceof Result.Granted lease) {
            end();
            ClientLease held = new ClientLease(keeper, in, acquire, owner, lease);
            in.leases.put(sequence, held);
            held.watchBound(deferred);
            deferred.add(() -> granted.complete(held));
        } else if (result instanceof Refused refused && refused.code() == ErrorCode.STALE_REQUEST) {
            // The cluster has forgotten that it waits, but not that its number was used: it has to wait under another.
            answerNanos = keeper.requestDeadline();
            moved(keeper.sendIn(in, owner, acquire, deadlineNanos, this, deferred));
        } else if (result instanceof Refused refused) {
            end();
            in.ends.add(sequence);
            deferred.add(() -> granted.completeExceptionally(Errors.of(readable(refused))));
        } else {
            failed(
                    new WhatnotException(
                            ErrorCode.INTERNAL,
                            Outcome.UNKNOWN,
                            "the node gave an unexpected answer to a request for a lease"),
                    deferred);
        }
    }

    private void waits() {
        if (!queued) {
            queued = true;
            giveUp.start(TimeUnit.NANOSECONDS.toMillis(unreachedNanos - keeper.nanoTime()) + 1);
        }
    }

    private void timeIsUp(DeferredActions deferred) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - keeper.nanoTime());
        if (left > 0 && keeper.sender().isServed()) {
            askAgain(deferred); // the cluster may only be late; if it is gone, this shows it
            giveUp.start(Math.min(left, CHECK_MILLIS));
            return;
        }
        failed(
                new WhatnotException(
                        ErrorCode.TIMEOUT,
                        Outcome.UNKNOWN,
                        "could not " + RequestText.of(acquire)
                                + ": the cluster did not answer in time. If the lease was granted, it is being"
                                + " released now"),
                deferred);
    }

    /** The cluster says for how many milliseconds the request waited, which may be a whole day. */
    private Refused readable(Refused refused) {
        if (refused.code() != ErrorCode.LOCK_TIMEOUT || acquire.waitMillis() == 0) {
            return refused;
        }
        String waited = ReadableDuration.ofMillis(acquire.waitMillis());
        return new Refused(
                refused.code(),
                "could not " + RequestText.of(acquire) + " within " + waited + Errors.inTheWay(refused.detail()),
                refused.detail());
    }

    @Override
    public void failed(WhatnotException why, DeferredActions deferred) {
        if (over) {
            return;
        }
        deferred.add(() -> granted.completeExceptionally(why));
        if (why.outcome() == Outcome.UNKNOWN && !session().over) {
            takeBack(deferred);
        } else {
            end();
        }
    }

    public void sessionEnded(ErrorCode code, String why, DeferredActions deferred) {
        end();
        deferred.add(() -> granted.completeExceptionally(new WhatnotException(code, Outcome.NOT_APPLIED, why)));
    }

    /** The connection is new: a push may have been lost with the old one. */
    public void askAgain(DeferredActions deferred) {
        if (call == null) { // else it is sent again by itself
            call = new PendingCall(session(), sequence, owner, acquire, true, PendingCall.NO_DEADLINE, this);
            keeper.sender().submit(call, deferred);
        }
    }

    /** Nobody wants it any more: it is withdrawn, or released if it was granted meanwhile. */
    void takeBack(DeferredActions deferred) {
        ClientSession in = session();
        if (over || in.over) {
            return;
        }
        end();
        PendingCall asked = call;
        if (!queued && asked != null && RequestSender.outcome(asked) == Outcome.NOT_APPLIED) {
            keeper.sender().drop(asked);
            in.unanswered.remove(sequence);
            return;
        }
        if (asked != null) {
            asked.bound = true;
        }
        in.withdrawing(owner, sequence);
        keeper.sendIn(
                in,
                owner,
                new LeaseCommand.Cancel(sequence),
                PendingCall.NO_DEADLINE,
                new Withdrawal(in, owner, sequence),
                deferred);
    }

    /** A cancel is sent until it is answered, or the session is over; nobody waits for that. */
    private record Withdrawal(ClientSession session, String owner, long sequence) implements Handler {
        @Override
        public void answered(Answered answer, DeferredActions deferred) {
            session.withdrawn(owner, sequence);
        }

        @Override
        public void failed(WhatnotException why, DeferredActions deferred) {
            session.withdrawn(owner, sequence);
        }
    }

    private ClientSession session() {
        if (session == null) {
            throw new IllegalStateException("not asked yet");
        }
        return session;
    }
}
