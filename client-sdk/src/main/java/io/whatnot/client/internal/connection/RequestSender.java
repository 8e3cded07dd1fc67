package io.whatnot.client.internal.connection;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.Consistency;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.PendingCall.Priority;
import io.whatnot.client.internal.connection.PendingCall.Readiness;
import io.whatnot.client.internal.connection.PendingCall.State;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Wire;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Sends calls to a node, and retries each until it is answered or times out. Guarded by the client lock.
 *
 * <p>On a new connection, it resends every unanswered call; the session makes sure that a command takes effect once. On
 * a time-out, the call learns its outcome: not applied, or unknown. A call with an unknown outcome stays active until
 * the cluster answers it.
 */
public final class RequestSender {
    private static final long SWEEP_MILLIS = 100;
    private static final Backoff RETRIES = new Backoff(30, 480);
    /** Caps the retry delay that a node asks for. Otherwise a call without a deadline could wait forever. */
    private static final long RETRY_AFTER_MILLIS_MAX = 60_000;
    /** The maximum number of normal calls in flight, enough to keep a node busy. */
    private static final int UNDER_WAY_MAX = 200;

    /** So many of the oldest calls wait for the start of the own instance. It can take minutes, in which more might fill the heap. */
    private static final int PATIENT_MAX = 500;

    /** What the session must know. Called under the client lock. */
    public interface Listener {
        /** Calls now go over a new connection. */
        void connected();

        /** The epoch of a frame, before its answers and pushes. */
        void epochSeen(long epoch);

        /** Returns the time for {@link #timeSeen}. */
        long leaseNanos();

        /** An answer says that this cluster time had not passed when the call was sent. */
        void timeSeen(long sentLeaseNanos, long timeMillis, long revision);

        void pushed(V1.Push push, long epoch);

        /** Whether the client needs a connection even without calls. */
        boolean awaitsPushes();
    }

    private final Logger log;
    private final ClientContext context;
    private final ClusterView view;
    private final Listener listener;
    private final Connections connections;
    private final RestartableTimer nextSweep;
    private final RestartableTimer nextCheckOfLag;

    private final Set<PendingCall> calls = new LinkedHashSet<>();
    private final SendQueue waiting = new SendQueue();

    private long lastCallId;

    /** The most targets that the cluster allows a session. */
    private int ownedMax = IdleLimits.SESSION_TARGETS_MAX;

    private int featureLevel = -1;
    private boolean isFull;

    /** As the last frame has reported it, and when that came. */
    private long recoveryLeftMillis;

    private long recoveryReportedNanos;

    /** When a leader last served a call. */
    private long servedNanos;

    private boolean closed;

    public RequestSender(ClientContext context, Wire wire, ClusterView view, Listener listener) {
        this.log = context.logger(RequestSender.class);
        this.context = context;
        this.view = view;
        this.listener = listener;
        this.connections = new Connections(context, wire, view, new ConnectionEvents());
        this.nextSweep = context.timer(this::sweep);
        this.nextCheckOfLag = context.timer(this::askForRevision);
    }

    // ---- sending

    /** Sends a call as soon as possible. */
    @SuppressWarnings("ReferenceEquality")
    public void submit(PendingCall call) {
        if (closed) {
            cancel(call);
            fail(call, Errors.closed());
            return;
        }
        waiting.submitted(call);
        Tracing tracing = context.options().tracing();
        String kind = tracing == Tracing.NONE ? null : call.kind();
        if (kind != null) {
            call.span = tracing.send(kind);
        }
        calls.add(call);
        sendOrQueue(call);
        if (call.deadlines.canPass()) {
            nextSweep.startIfStopped(SWEEP_MILLIS);
        }
    }

    private void sendOrQueue(PendingCall call) {
        ControlConnection to = connections.open();
        if (to != null && hasRoom(to, call) && call.readiness() == Readiness.READY) {
            sendIfAdmitted(call, to);
        } else {
            queue(call);
        }
        connections.need();
    }

    private void queue(PendingCall call) {
        call.state = State.WAITING;
        waiting.add(call);
    }

    /** Queues a call again that was not {@linkplain PendingCall#admit admitted}. */
    public void resume(PendingCall call) {
        if (call.state == State.HELD_BACK) {
            queue(call);
            sendWaiting();
        }
    }

    private static boolean hasRoom(ControlConnection to, PendingCall call) {
        return switch (call.priority) {
            case GATE, URGENT -> true;
            case UPKEEP -> to.promptCalls() < 2 * UNDER_WAY_MAX;
            case NORMAL -> to.promptCalls() < UNDER_WAY_MAX;
        };
    }

    private void sendWaiting() {
        ControlConnection to = connections.open();
        if (to == null || waiting.size() == 0) {
            return;
        }
        for (Priority priority : Priority.values()) {
            sendWaiting(priority, to);
        }
        connections.need();
    }

    private void sendWaiting(Priority priority, ControlConnection to) {
        PendingCall call = waiting.from(priority, Long.MIN_VALUE);
        while (call != null && hasRoom(to, call)) {
            long position = call.position;
            switch (call.readiness()) {
                case READY -> {
                    waiting.remove(call);
                    sendIfAdmitted(call, to);
                }
                case NOT_YET -> {}
                case HOLDS_UP_THE_QUEUE -> {
                    return;
                }
            }
            call = waiting.from(priority, position + 1);
        }
    }

    private void sendIfAdmitted(PendingCall call, ControlConnection to) {
        if (call.attempts == 0) {
            if (!call.admit()) {
                call.state = State.HELD_BACK;
                return;
            }
            waiting.firstSent(call);
        }
        call.state = State.UNDER_WAY;
        call.callId = ++lastCallId;
        call.attempts++;
        call.sentNanos = context.nanoTime();
        call.sentLeaseNanos = listener.leaseNanos();
        to.add(call);
        V1.Call.Builder message = V1.Call.newBuilder().setId(call.callId).setTrace(call.span.context());
        call.writeTo(message);
        to.send(message.build());
    }

    /** Returns the pending calls, oldest first. */
    public List<PendingCall> calls() {
        return List.copyOf(calls);
    }

    /** Ends a call whose answer is no longer needed. The call is told nothing. */
    public void cancel(PendingCall call) {
        remove(call, "", false);
    }

    private void remove(PendingCall call, String failure, boolean isAnswered) {
        switch (call.state) {
            case WAITING -> waiting.remove(call);
            case HELD_BACK -> {}
            case UNDER_WAY -> Objects.requireNonNull(connections.open()).remove(call.callId);
            case PAUSED -> {
                if (call.pause != null) {
                    call.pause.stop();
                }
            }
            case DONE -> {
                return;
            }
        }
        call.state = State.DONE;
        calls.remove(call);
        call.span.end(failure);
        call.removed(isAnswered);
    }

    /** Ends a call, and tells it so unless it has failed before. */
    public void abort(PendingCall call, WhatnotException why) {
        remove(call, why.code().name(), false);
        fail(call, why);
    }

    private static void fail(PendingCall call, WhatnotException why) {
        if (!call.givenUp) {
            call.givenUp = true;
            call.span.end(why.code().name());
            call.handler.failed(why);
        }
    }

    // ---- answers

    private final class ConnectionEvents implements Connections.Listener {
        @Override
        public void connected() {
            listener.connected();
            leaderKnown(); // this node may know one
        }

        @Override
        public void received(ControlConnection from, V1.ControlReply frame) {
            long epoch = Revision.epochOf(frame.getRevision());
            recoveryLeftMillis = frame.getRecoveryLeftMillis();
            recoveryReportedNanos = recoveryLeftMillis == 0 ? 0 : context.nanoTime();
            if (context.start().isAwaited() && recoveryLeftMillis > 0) {
                context.start().recovers(recoveryLeftMillis);
            }
            ownedMax = frame.getOwnedMax() == 0 ? IdleLimits.SESSION_TARGETS_MAX : frame.getOwnedMax();
            featureLevel = frame.getFeatureLevel();
            isFull = frame.getFull();
            listener.epochSeen(epoch);
            for (V1.Answer answer : frame.getAnswersList()) {
                PendingCall call = from.remove(answer.getId());
                if (call != null) {
                    call.state = State.PAUSED;
                    from.answered(call);
                    answered(call, from, answer, frame.getRevision());
                }
            }
            frame.getPushesList().forEach(push -> listener.pushed(push, epoch));
            sendWaiting();
        }

        @Override
        public void leaderKnown() {
            for (PendingCall call : calls) {
                if (call.state == State.PAUSED && call.wasRefusedWith(ErrorCode.UNAVAILABLE)) {
                    Objects.requireNonNull(call.pause).stop();
                    queue(call);
                }
            }
        }

        @Override
        public void closed(ControlConnection connection) {
            for (PendingCall call : connection.calls.values()) {
                call.maybeProposed = true;
                queue(call);
            }
            connection.calls.clear();
            if (view.refusal(Outcome.NOT_APPLIED) != null) {
                for (PendingCall call : calls()) {
                    if (!call.outlastsRefusals()) {
                        giveUp(call, Objects.requireNonNull(view.refusal(call.outcome())));
                    }
                }
            }
        }

        @Override
        public boolean isBusy() {
            return !calls.isEmpty() || listener.awaitsPushes();
        }
    }

    private void answered(PendingCall call, ControlConnection from, V1.Answer answer, long revision) {
        Result result;
        try {
            result = call.decode(answer.getResult());
        } catch (IllegalArgumentException e) { // a retry would get the same answer
            String why = "this version of the client can't read the answer of " + from.endpoint;
            log.error("could not {}: {}", call, why, e);
            call.maybeProposed = true;
            abort(call, new WhatnotException(ErrorCode.INTERNAL, call.outcome(), why + ": " + e.getMessage()));
            return;
        }
        listener.timeSeen(call.sentLeaseNanos, answer.getTime(), revision);
        Answered answered =
                new Answered(result, Revision.epochOf(revision), answer.getCertainUntil(), answer.getReadersHaveIt());
        if (result instanceof Refused refused) {
            switch (call.reactTo(refused, answer.getNotProposed())) {
                case FINISH -> finish(call, answered, refused.code().name());
                case RETRY -> retryLater(call, refused, answer.getNotProposed());
                case NONE -> {}
            }
        } else {
            if (call.needsLeader()) {
                connections.served();
                servedNanos = context.nanoTime();
                if (recoveryLeftMillis == 0) {
                    context.start().isOver();
                }
            }
            finish(call, answered, "");
        }
    }

    private void finish(PendingCall call, Answered answered, String failure) {
        remove(call, failure, true);
        call.handler.answered(answered);
    }

    private void retryLater(PendingCall call, Refused refused, boolean notProposed) {
        call.lastRefusal = refused;
        // RECOVERING means that the call was not applied, even if it went through the log.
        call.maybeProposed |= !notProposed && refused.code() != ErrorCode.RECOVERING;
        call.pause = context.timer(() -> sendOrQueue(call));
        call.pause.start(pauseMillis(call, refused));
        connections.refused(refused);
    }

    private long pauseMillis(PendingCall call, Refused refused) {
        if (refused.detail() instanceof Detail.RetryAfter retryAfter) {
            long millis = Math.clamp(retryAfter.millis(), 1, RETRY_AFTER_MILLIS_MAX);
            // Add jitter, so that calls with the same delay are not all retried at once.
            return millis + context.random().nextLong(millis / 4 + 1);
        }
        return RETRIES.millis(call.attempts, context.random());
    }

    // ---- time-outs

    private void sweep() {
        long now = context.nanoTime();
        boolean isServed = connections.isServed();
        int patient = context.start().graceMillis() > 0 ? PATIENT_MAX : 0;
        for (PendingCall call : calls()) {
            boolean isStarting = patient-- > 0;
            // A rate limit ends a call only between its attempts, when the outcome is known.
            boolean isRetrying = call.state == State.UNDER_WAY && call.wasRefusedWith(ErrorCode.RATE_LIMITED);
            if (!call.givenUp
                    && call.deadlines.havePassed(now, isServed, isStarting, isRetrying ? null : call.lastRefusal)) {
                giveUp(call, timeOut(call));
            }
        }
        if (calls.stream().anyMatch(call -> call.deadlines.canPass())) {
            nextSweep.startIfStopped(SWEEP_MILLIS);
        }
    }

    private WhatnotException timeOut(PendingCall call) {
        Outcome outcome = call.outcome();
        Refused last = call.lastRefusal;
        if (outcome == Outcome.NOT_APPLIED && last != null && last.code() == ErrorCode.RATE_LIMITED) {
            String why = "could not " + call + " in " + call.attempts + " attempts: " + last.message();
            return new WhatnotException(last.code(), outcome, why, last.detail());
        }
        ErrorCode code =
                outcome == Outcome.UNKNOWN && connections.isReached() ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE;
        return new WhatnotException(
                call.wasRefusedWith(ErrorCode.RECOVERING) ? ErrorCode.RECOVERING : code,
                outcome,
                "could not " + call + " in time: " + whyUnanswered(call));
    }

    private String whyUnanswered(PendingCall call) {
        // The connection knows only the last refusal of any call, and forgets it when it serves one.
        if (connections.isReached() && call.lastRefusal != null) {
            return call.lastRefusal.message();
        }
        ControlConnection to = connections.open();
        if (connections.isServed() && to != null && call.attempts == 0 && !hasRoom(to, call)) {
            return "it is one of " + waiting.size() + " requests that wait in this client, because " + to.endpoint
                    + " can't answer them as fast. Make fewer requests at a time, or raise requestTimeout";
        }
        return connections.lastHeard();
    }

    private void giveUp(PendingCall call, WhatnotException why) {
        if (call.state == State.DONE) {
            return; // the failure of an earlier call has ended it
        }
        if (why.outcome() == Outcome.NOT_APPLIED) {
            remove(call, why.code().name(), false);
        }
        fail(call, why);
    }

    // ---- the node

    /** Records the leader's revision, and checks a second later whether the connected node has caught up. */
    public void leaderIsAt(Revision revision) {
        view.leaderIsAt(revision.value());
        if (isBehind()) {
            nextCheckOfLag.startIfStopped(TimeUnit.NANOSECONDS.toMillis(KnownRevisions.LAG_NANOS_MAX) + 1);
        }
    }

    private boolean isBehind() {
        ControlConnection to = connections.open();
        return to != null && !view.isCurrent(to.revision);
    }

    /** Sends a cheap read, because the frame of its answer carries the node's revision. */
    private void askForRevision() {
        if (isBehind()) {
            Deadlines deadlines = Deadlines.at(context.requestDeadline());
            submit(new ReadCall(
                    new Query.Settings(), Consistency.NODE, () -> 0, deadlines, CallHandler.whenDone(() -> {})));
        }
    }

    /** Leaves the connected node for another. */
    public void leaveNode(String why) {
        connections.leave(why);
    }

    /** Returns the endpoint that calls go to; empty while there is none. */
    public String endpoint() {
        ControlConnection to = connections.open();
        return to == null ? "" : to.endpoint;
    }

    /** Describes the last failure, for the error message of an unanswered call. */
    public String lastHeard() {
        return connections.lastHeard();
    }

    /** Whether the connected node answers and does not report an unreachable leader. */
    public boolean isServed() {
        return connections.isServed();
    }

    /** Whether a leader has served a call within this time. Ask only after a session has opened. */
    public boolean wasServedWithin(long millis) {
        return context.nanoTime() - servedNanos < TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** How much longer the cluster recovers from a loss of memory; 0 if it does not. */
    public long recoveryLeftMillis() {
        return recoveryLeftMillis == 0
                ? 0
                : Math.max(
                        0,
                        recoveryLeftMillis - TimeUnit.NANOSECONDS.toMillis(context.nanoTime() - recoveryReportedNanos));
    }

    /** The cluster's setting {@code ownedMax}, as the connected node has last reported it. */
    public int ownedMax() {
        return ownedMax;
    }

    /** Whether the cluster refuses new elements, as the connected node has last reported. */
    public boolean isClusterFull() {
        return isFull;
    }

    public boolean isConnected() {
        return connections.open() != null;
    }

    /** The cluster's feature level, as the connected node has last reported it; 0 if that node is of release 0.7, and -1 before the first reply. */
    public int featureLevel() {
        return featureLevel;
    }

    boolean isClosed() {
        return closed;
    }

    /** Fails all pending calls and closes the connections. */
    public void close() {
        closed = true;
        for (PendingCall call : calls()) {
            if (call.state != State.DONE) {
                abort(call, new ClientClosedException(call.outcome()));
            }
        }
        nextSweep.stop();
        nextCheckOfLag.stop();
        connections.close();
    }
}
