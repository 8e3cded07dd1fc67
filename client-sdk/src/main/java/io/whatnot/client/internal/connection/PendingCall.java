package io.whatnot.client.internal.connection;

import io.whatnot.client.Outcome;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import org.jspecify.annotations.Nullable;

/**
 * A call that has no final answer yet. {@link RequestSender} owns its state; a subclass says what to send, and
 * when. Guarded by the client lock, which is held for all methods of the subclass.
 */
public abstract class PendingCall {
    /** Where a call stands in the queue. */
    public enum Priority {
        /** Other calls wait for its answer. If a node does not give that soon, the client tries another. */
        GATE,
        /** Sent before normal calls, however many calls are in flight. */
        URGENT,
        /** Releases, cancels and renewals. They overtake normal calls, and have capacity of their own. */
        UPKEEP,
        NORMAL
    }

    /** Whether a queued call may be sent now. */
    public enum Readiness {
        READY,
        /** Not yet; newer calls may pass it. */
        NOT_YET,
        /** Neither this call nor any newer one of its priority. */
        HOLDS_UP_THE_QUEUE
    }

    /** What the sender does with a refusal. */
    public enum Reaction {
        /** The refusal is the call's answer. */
        FINISH,
        RETRY,
        /** The call has dealt with it. */
        NONE
    }

    enum State {
        /** Queued until there is a connection with room, and the call is ready. */
        WAITING,
        /** Not {@linkplain #admit admitted}; queued again by {@link RequestSender#resume}. */
        HELD_BACK,
        UNDER_WAY,
        /** Refused for now; queued again after a pause. */
        PAUSED,
        DONE
    }

    public final Deadlines deadlines;
    public final CallHandler handler;
    final Priority priority;

    State state = State.WAITING;
    /** Its place in the {@link SendQueue}. */
    long position;

    Tracing.Span span = Tracing.Span.NONE;

    int attempts;
    // Of the last attempt.
    long callId;
    long sentNanos;
    long sentLeaseNanos;

    @Nullable
    Refused lastRefusal;

    @Nullable
    RestartableTimer pause;

    /** Whether an earlier attempt may have reached the log. */
    boolean maybeProposed;
    /** Whether the handler was told of a failure. The call may go on, to resolve an unknown outcome. */
    boolean givenUp;

    protected PendingCall(Priority priority, Deadlines deadlines, CallHandler handler) {
        this.priority = priority;
        this.deadlines = deadlines;
        this.handler = handler;
    }

    public final boolean isDone() {
        return state == State.DONE;
    }

    /** Whether an attempt is on the current connection, and has no answer yet. */
    public final boolean isUnderWay() {
        return state == State.UNDER_WAY;
    }

    public final boolean isGivenUp() {
        return givenUp;
    }

    /** Returns the outcome so far: not applied, or unknown. */
    public final Outcome outcome() {
        return isCommand() && (maybeProposed || state == State.UNDER_WAY) ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    }

    final boolean wasRefusedWith(ErrorCode code) {
        return lastRefusal != null && lastRefusal.code() == code;
    }

    // ---- for subclasses

    /** Returns the name for traces; null if the call is not traced. */
    protected abstract @Nullable String kind();

    /** Writes the request of one attempt. */
    protected abstract void writeTo(V1.Call.Builder message);

    /** Describes the request, as in "could not put /a in shop". */
    @Override
    public abstract String toString();

    /** Whether the call may change the cluster's state. */
    protected boolean isCommand() {
        return false;
    }

    /** Whether a node answers only while it reaches a leader. */
    protected boolean needsLeader() {
        return isCommand();
    }

    /** How long the node may hold the call on purpose. Such a call takes no room from others. Must not change. */
    protected long holdNanos() {
        return 0;
    }

    protected Readiness readiness() {
        return Readiness.READY;
    }

    /** Asked when the first attempt could be sent. After false, the call waits for {@link RequestSender#resume}. */
    protected boolean admit() {
        return true;
    }

    protected Result decode(V1.Result result) {
        return ResultCodec.decode(result);
    }

    protected Reaction reactTo(Refused refused, boolean notProposed) {
        return refused.code().isRetryable() ? Reaction.RETRY : Reaction.FINISH;
    }

    /** Whether the call goes on while the whole cluster refuses this client. Something else must then end it. */
    protected boolean outlastsRefusals() {
        return false;
    }

    /** The call will not be sent again. Called before the handler is. */
    protected void removed(boolean isAnswered) {}
}
