package io.whatnot.client.internal.session;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.connection.PendingCall.Reaction;
import io.whatnot.client.internal.connection.RequestSender;
import io.whatnot.client.internal.session.ClientSession.State;
import io.whatnot.client.internal.session.CommandCall.Binding;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Wire;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes the client's sessions through their {@linkplain State states}. The first command opens a session, and so does
 * the first command after a session has ended. Guarded by the client lock.
 */
public final class SessionKeeper {
    /** How often a deadline is checked while {@linkplain #isClockInDoubt the clock is in doubt}. */
    public static final long DOUBT_LOOK_MILLIS = 50;

    private static final long HAND_OVER_MILLIS_MAX = 1_000;

    /** For how long a leader's answer shows that the client is not cut off. */
    private static final long LEADER_HEARD_MILLIS_MAX = 3_000;

    private final Logger log;
    private final ClientContext context;
    private final SessionListener listener;
    private final LeaseClock leaseClock;
    private final RequestSender sender;
    private final ReleaseSender releases = new ReleaseSender(this);

    /** The requests that wait to be repeated. They must fail when the client closes, because its timers stop. */
    final Set<Repeats> paused = new LinkedHashSet<>();

    final PendingWrites writes = new PendingWrites();

    /** The session that is opening, open or reclaiming. */
    private @Nullable ClientSession current;
    /** Set once the current session has opened. */
    private @Nullable Heartbeats heartbeats;
    /** Set while the current session is reclaiming. */
    private @Nullable Reclaiming reclaiming;

    private final List<ClientSession> closing = new ArrayList<>();
    /** The newest epoch reported to the application, or that of its first session in this cluster; -1 before that. */
    private long knownEpoch = -1;
    /** The highest sequence number of all ended sessions. */
    private long highestSequence;
    /** New sessions count from here. A new cluster repeats the ids of sessions, but must not repeat those of leases. */
    private long sequenceBase;

    private Consumer<Secret> onOpening = secret -> {};
    private Consumer<OptionalLong> onLeaseEpoch = epoch -> {};
    private Supplier<CompletableFuture<?>> handOver = () -> CompletableFuture.completedFuture(null);

    /** The sessions that the client has given up, but does not close yet; see {@link #beforeClosingUnproven}. */
    private final List<ClientSession> abandoned = new ArrayList<>();

    private final RestartableTimer handOverLimit;
    private long endedCount;
    private long lostCount;
    private boolean hasHadSession;
    private boolean closed;

    public SessionKeeper(
            ClientContext context, Wire wire, ClusterView view, InstantSource wallClock, SessionListener listener) {
        this.log = context.logger(SessionKeeper.class);
        this.context = context;
        this.listener = listener;
        this.leaseClock = new LeaseClock(context.scheduler(), wallClock, this::clockJumped);
        this.sender = new RequestSender(context, wire, view, new SenderEvents());
        this.handOverLimit = context.timer(this::closeAbandoned);
        view.onNewCluster(this::newCluster);
    }

    public ClientContext context() {
        return context;
    }

    public RequestSender sender() {
        return sender;
    }

    public ReleaseSender releases() {
        return releases;
    }

    /** Returns the time of the clock by which leases are valid. Needs no lock. */
    public long leaseNanos() {
        return leaseClock.nanoTime();
    }

    public @Nullable ClientSession current() {
        return current;
    }

    /** Whether the clock has just jumped, so that an answer may yet prove what seems to have run out. Needs no lock. */
    public boolean isClockInDoubt() {
        return leaseClock.isInDoubt();
    }

    /** Tells the listener of each new session. It runs under the lock, and must not block. */
    public void onOpening(Consumer<Secret> told) {
        onOpening = told;
    }

    /**
     * Tells the listener the epoch whose cluster knows all leases of this client; empty while it has no open session. Call it before the
     * first request. It runs under the lock, and must not block.
     */
    public void onLeaseEpoch(Consumer<OptionalLong> told) {
        onLeaseEpoch = told;
        told.accept(OptionalLong.empty());
    }

    /**
     * Sets what must happen before the client closes a session that it could not prove. The cluster may only have paused, and then
     * still has the session's ephemeral elements. The close waits for the future, but at most a second after the next session has
     * opened, because others may need its locks.
     */
    public void beforeClosingUnproven(Supplier<CompletableFuture<?>> step) {
        handOver = step;
    }

    /** Whether the client tries to open a session, and has none. */
    public boolean awaitsSession() {
        return current != null && heartbeats == null;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Says why the session is unconfirmed; null if it was confirmed within two thirds of its ttl. Opens one if needed. */
    public @Nullable String problem() {
        if (closed) {
            return Errors.CLOSED;
        }
        ClientSession session = session();
        if (heartbeats == null) {
            return (endedCount == 0 ? "there is no session yet: " : "there is no new session yet: ")
                    + sender.lastHeard();
        }
        String unconfirmed = unconfirmed(session, heartbeats);
        if (unconfirmed != null) {
            return unconfirmed;
        }
        long recoveryMillis = sender.recoveryLeftMillis();
        return recoveryMillis == 0
                ? null
                : "the cluster has lost its memory, and grants no new locks for another "
                        + ReadableDuration.ofMillis(recoveryMillis);
    }

    /** Whether the cluster has ever given this client a session. */
    public boolean hasHadSession() {
        return hasHadSession;
    }

    /** How many open sessions this client has lost. */
    public long lostCount() {
        return lostCount;
    }

    /** How many sessions have ended for this client. */
    public long endedCount() {
        return endedCount;
    }

    /** Whether this is the open session, in this epoch, and the client can prove that it has not ended. */
    public boolean isProven(long id, long epoch) {
        return current != null
                && current.id() == id
                && current.isOpenIn(epoch)
                && current.aliveUntilNanos() - leaseNanos() > 0;
    }

    /**
     * Says why the client knows that it has lost its cluster; null if it does not, as before its first session. Unlike {@link
     * #problem}, it opens no session.
     */
    public @Nullable String cutOff() {
        String why = missingProof();
        return why == null || hearsLeader() ? null : why;
    }

    /** Whether a leader answers again, but has not confirmed the open session yet, of which little time is left. */
    public boolean awaitsConfirmation() {
        return heartbeats != null && missingProof() != null && hearsLeader();
    }

    /** A read needs no session, so after an election it can overtake the heartbeat. */
    private boolean hearsLeader() {
        long periodMillis = heartbeats != null
                ? heartbeats.periodMillis()
                : context.options().sessionTtlMillis() / 3;
        return sender.wasServedWithin(Math.min(periodMillis, LEADER_HEARD_MILLIS_MAX));
    }

    private @Nullable String missingProof() {
        if (current != null && heartbeats != null) {
            return unconfirmed(current, heartbeats);
        }
        return closing.isEmpty() && abandoned.isEmpty() ? null : "its session has run out: " + sender.lastHeard();
    }

    private @Nullable String unconfirmed(ClientSession session, Heartbeats beats) {
        long leftNanos = session.aliveUntilNanos() - leaseNanos();
        return leftNanos < TimeUnit.MILLISECONDS.toNanos(beats.periodMillis())
                ? "no node confirms session " + session.id() + ": " + sender.lastHeard()
                : null;
    }

    // ---- commands

    /** Sends a command in the current session, or in the next if the session ends before the command is applied. */
    public void send(String owner, Command command, Deadlines deadlines, CallHandler handler) {
        if (closed) {
            handler.failed(Errors.closed());
            return;
        }
        submit(session(), owner, command, Binding.MOVES_TO_THE_NEXT_SESSION, deadlines, handler);
    }

    /** Sends a command that is valid only in this session, which must not have ended. */
    public CommandCall sendIn(
            ClientSession session, String owner, Command command, Deadlines deadlines, CallHandler handler) {
        return submit(session, owner, command, Binding.FAILS, deadlines, handler);
    }

    /** Sends an answered command again under its number, to learn what has become of it. */
    public void repeat(CommandCall call, Deadlines deadlines) {
        submit(call.again(deadlines));
    }

    CommandCall sendUnnumbered(ClientSession session, SessionCommand command, CallHandler handler) {
        return sendUnnumbered(session, command, Deadlines.NONE, handler);
    }

    CommandCall sendUnnumbered(
            ClientSession session, SessionCommand command, Deadlines deadlines, CallHandler handler) {
        return sendIn(session, "", command, deadlines, handler);
    }

    private CommandCall submit(
            ClientSession session,
            String owner,
            Command command,
            Binding binding,
            Deadlines deadlines,
            CallHandler handler) {
        return submit(new CommandCall(this, session, owner, command, binding, deadlines, handler));
    }

    private CommandCall submit(CommandCall call) {
        if (call.handler instanceof CommandCall.Tracker tracker) {
            tracker.sending(call);
        }
        sender.submit(call);
        return call;
    }

    /** What to do with the refusal of a call in a session. */
    Reaction reactionTo(ClientSession session, Refused refused, boolean notProposed) {
        if (refused.code() == ErrorCode.SESSION_EXPIRED) {
            gone(session, refused); // which settles this call together with the others, in their order
            return Reaction.NONE;
        }
        if (refused.code() == ErrorCode.UNAUTHENTICATED && notProposed) {
            attach(session);
            return Reaction.RETRY;
        }
        return refused.code().isRetryable() ? Reaction.RETRY : Reaction.FINISH;
    }

    /**
     * Sends a heartbeat of the open session out of turn. Its answer confirms the session, and tells the cluster's time. Runs {@code done}
     * under the lock, whatever the outcome.
     */
    public void sendHeartbeat(Deadlines deadlines, Runnable done) {
        Objects.requireNonNull(heartbeats).sendNow(deadlines, done);
    }

    // ---- opening

    private ClientSession session() {
        if (current != null) {
            return current;
        }
        ClientSession session = new ClientSession(context, sender, sequenceBase, this::attachAnswered);
        current = session;
        onOpening.accept(session.secret);
        ClientOptions options = context.options();
        sendUnnumbered(
                session,
                new SessionCommand.Open(session.secret, options.sessionTtlMillis(), options.name()),
                CallHandler.of(answer -> opened(session, answer), why -> cannotOpen(session, why)));
        return session;
    }

    private void opened(ClientSession session, Answered answer) {
        if (answer.result() instanceof Refused refused) {
            cannotOpen(session, Errors.of(refused));
        } else if (answer.result() instanceof Result.Opened opened && session.bound.isKnown()) {
            session.confirmed(
                    opened.session(), Revision.epochOf(opened.session()), answer.certain(opened.deadlineMillis()));
            hasHadSession = true;
            onLeaseEpoch.accept(OptionalLong.of(session.epoch()));
            log.info("connected to {}, session {}", sender.endpoint(), session.id());
            if (knownEpoch >= 0 && session.epoch() > knownEpoch) { // the last session ended during the outage
                listener.recovered(session.epoch());
            }
            knownEpoch = Math.max(knownEpoch, session.epoch());
            if (!abandoned.isEmpty()) {
                handOverLimit.startIfStopped(HAND_OVER_MILLIS_MAX);
            }
            heartbeats = new Heartbeats(this, session, () -> unproven(session));
            heartbeats.start();
            confirmedBy(answer);
            epochSeen(answer.epoch());
        } else {
            cannotOpen(session, Errors.unexpected(answer.result()));
        }
    }

    private void confirmedBy(Answered answer) {
        if (heartbeats != null) { // the session may have run out while the answer was on its way
            heartbeats.confirmedBy(answer);
        }
    }

    private void cannotOpen(ClientSession session, WhatnotException why) {
        if (session.state() != State.OPENING) {
            return;
        }
        session.become(State.ENDED);
        current = null;
        closeAbandoned();
        String explanation =
                (why.outcome() == Outcome.NOT_APPLIED ? "" : "could not open a session: ") + why.explanation();
        // No command was sent, whatever became of the call to open. Each caller gets its own exception and stack trace.
        for (CommandCall call : callsOf(session)) {
            sender.abort(call, new WhatnotException(why.code(), Outcome.NOT_APPLIED, explanation, why.detail()));
        }
    }

    // ---- what nodes report

    private final class SenderEvents implements RequestSender.Listener {
        @Override
        public void connected() {
            List.copyOf(closing).forEach(SessionKeeper.this::attach);
            if (current != null) {
                attach(current);
            }
        }

        @Override
        public void epochSeen(long epoch) {
            SessionKeeper.this.epochSeen(epoch);
        }

        @Override
        public long leaseNanos() {
            return leaseClock.nanoTime();
        }

        @Override
        public void timeSeen(long sentLeaseNanos, long timeMillis, long revision) {
            if (current != null) {
                current.bound.note(sentLeaseNanos, timeMillis, revision);
            }
        }

        @Override
        public void pushed(V1.Push push, long epoch) {
            ClientSession session = current;
            // Ignore pushes from a node in an earlier epoch: the cluster may have lost that state.
            if (session == null
                    || session.state() == State.OPENING
                    || session.id() != push.getSession()
                    || epoch < session.epoch()) {
                return;
            }
            Result result;
            try {
                result = ResultCodec.decode(push.getResult());
            } catch (IllegalArgumentException e) {
                log.warn("this version of the client can't read a message of the cluster about a lease", e);
                return;
            }
            if (push.getSequence() != 0) {
                listener.pushed(session, push.getSequence(), result);
            } else if (result instanceof Refused refused) {
                gone(session, refused);
            }
        }

        @Override
        public boolean awaitsPushes() {
            return current != null;
        }
    }

    /** Attaches a session that the connected node may not know. Opening and reclaiming attach it by themselves. */
    void attach(ClientSession session) {
        if (session.state() == State.OPEN || session.state() == State.CLOSING) {
            session.attachment.renew(session.id());
        }
    }

    private void attachAnswered(ClientSession session, Result result) {
        if (!(result instanceof Refused refused)) {
            if (session.isLive()) {
                listener.attached();
            }
        } else if (refused.code().isRetryable() && (session.isLive() || refused.code() != ErrorCode.RECOVERING)) {
            sender.leaveNode(refused.message());
        } else { // a closing session is never reclaimed
            gone(session, refused);
        }
    }

    /** Handles a possible suspension of the machine. Called on any thread, with or without the lock. */
    private void clockJumped(long nanos) {
        log.warn(
                "the wall clock has jumped by {}: was this machine suspended, or its clock set?",
                ReadableDuration.of(Duration.ofNanos(nanos)));
        context.scheduler()
                .schedule(
                        0,
                        () -> context.lock().run(() -> {
                            if (heartbeats != null) {
                                heartbeats.clockJumped();
                                listener.clockJumped();
                            }
                        }));
    }

    // ---- reclaiming

    /** In a new epoch, the session reclaims its leases before it sends any other command. */
    private void epochSeen(long epoch) {
        ClientSession session = current;
        if (session == null
                || session.state() == State.OPENING
                || epoch <= (reclaiming == null ? session.epoch() : reclaiming.epoch)) {
            return;
        }
        if (session.aliveUntilNanos() - leaseNanos() <= 0) {
            unproven(session); // as after a pause. The cluster may have ended it, and forgotten that
            return;
        }
        if (reclaiming != null) {
            reclaiming.stop();
        }
        session.become(State.RECLAIMING);
        session.attachment.stop();
        knownEpoch = epoch; // the application is told, whatever the outcome
        listener.reclaiming();
        reclaiming = new Reclaiming(this, session, epoch, listener, answer -> reclaimed(session, epoch, answer));
        reclaiming.send();
    }

    private void reclaimed(ClientSession session, long epoch, Answered answer) {
        Result result = answer.result();
        if (result instanceof Result.Reclaimed reclaimed) {
            reclaiming = null;
            session.confirmed(session.id(), epoch, answer.certain(reclaimed.deadlineMillis()));
            confirmedBy(answer);
            listener.recovered(epoch);
            listener.attached();
            if (current == session) {
                onLeaseEpoch.accept(OptionalLong.of(epoch));
            }
        } else {
            String why = result instanceof Refused refused
                    ? refused.message()
                    : Errors.unexpected(result).explanation();
            log.warn("session {} could not be reclaimed, and its leases are lost: {}", session.id(), why);
            end(session, State.ENDED, LossReason.MEMORY_LOST, ErrorCode.SESSION_EXPIRED, why);
        }
    }

    // ---- ending

    private void unproven(ClientSession session) {
        String why = "no node confirmed session " + session.id() + " in time (" + sender.lastHeard() + ")";
        log.warn("{}; it may have ended, so all its leases are lost", why);
        end(session, State.CLOSING, LossReason.UNPROVEN, ErrorCode.SESSION_EXPIRED, why);
        abandoned.add(session);
        handOver.get().thenRun(() -> context.lock().run(() -> closeAbandoned(session)));
    }

    private void closeAbandoned() {
        List.copyOf(abandoned).forEach(this::closeAbandoned);
    }

    private void closeAbandoned(ClientSession session) {
        if (abandoned.remove(session)) {
            sendClose(session, Deadlines.NONE, () -> {});
        }
        if (abandoned.isEmpty()) {
            handOverLimit.stop();
        }
    }

    /** The cluster says that the session has ended. */
    void gone(ClientSession session, Refused why) {
        if (session.isLive()) {
            log.warn("session {} has ended, and its leases are lost: {}", session.id(), why.message());
            end(session, State.ENDED, Errors.reason(why), ErrorCode.SESSION_EXPIRED, why.message());
        } else {
            settleCalls(session, ErrorCode.SESSION_EXPIRED, why.message());
        }
    }

    private void newCluster() {
        String why = "the cluster was created anew, and has nothing of the old one";
        knownEpoch = -1;
        abandoned.clear();
        handOverLimit.stop();
        sequenceBase = Math.max(highestSequence, current == null ? 0 : current.lastSequence());
        List.copyOf(closing).forEach(session -> settleCalls(session, ErrorCode.SESSION_EXPIRED, why));
        if (reclaiming != null) { // its epoch means nothing now
            reclaiming.stop();
            reclaiming = null;
        }
        if (current != null) {
            end(current, State.ENDED, LossReason.MEMORY_LOST, ErrorCode.SESSION_EXPIRED, why);
        }
        listener.recovered(0);
    }

    /** Closes the session, and opens no other. Runs {@code done} as an effect when the cluster answers, or can't. */
    public void close(Runnable done, long deadlineNanos) {
        closed = true;
        closeAbandoned();
        List.copyOf(paused).forEach(Repeats::resume);
        ClientSession session = current;
        if (session == null || session.state() == State.OPENING) {
            context.lock().later(done);
        } else {
            end(session, State.CLOSING, LossReason.SESSION_ENDED, ErrorCode.UNAVAILABLE, Errors.CLOSED);
            sendClose(session, Deadlines.strictlyAt(deadlineNanos), done);
        }
    }

    /** Ends the current session for the client: loses its leases, tells the application, and settles its calls. */
    private void end(ClientSession session, State next, LossReason reason, ErrorCode code, String why) {
        boolean hasOpened = session.state() != State.OPENING;
        Reclaiming unfinished = reclaiming;
        session.become(next);
        endedCount++;
        highestSequence = Math.max(highestSequence, session.lastSequence());
        if (heartbeats != null) {
            heartbeats.stop();
        }
        if (next == State.ENDED) {
            session.attachment.stop();
        }
        current = null;
        heartbeats = null;
        reclaiming = null;
        listener.ended(reason, code, why, unfinished != null || reason == LossReason.MEMORY_LOST);
        onLeaseEpoch.accept(OptionalLong.empty());
        if (unfinished != null) {
            unfinished.stop();
            listener.recovered(unfinished.epoch);
        }
        settleCalls(session, code, why);
        if (hasOpened && !closed) {
            lostCount++;
            context.notifyUser(
                    log,
                    "for lost sessions",
                    () -> context.options().onSessionLost().accept(reason));
        }
    }

    /** Sends the calls that were certainly not applied in the next session, if they may move. Fails the others. */
    private void settleCalls(ClientSession session, ErrorCode code, String why) {
        for (PendingCall call : sender.calls()) {
            if (call instanceof CacheCall ofCache && ofCache.session == session && !call.isDone()) {
                sender.abort(call, failure(code, Outcome.UNKNOWN, why));
            }
        }
        for (CommandCall call : callsOf(session)) {
            if (call.binding == Binding.MOVES_TO_THE_NEXT_SESSION
                    && call.outcome() == Outcome.NOT_APPLIED
                    && !call.isGivenUp()) {
                sender.cancel(call);
                send(call.owner, call.command, call.deadlines, call.handler);
            } else {
                sender.abort(call, failure(code, call.outcome(), why));
            }
        }
    }

    /** The failure of a request whose session has ended. */
    public WhatnotException failure(ErrorCode code, Outcome outcome, String why) {
        return closed ? new ClientClosedException(outcome) : new WhatnotException(code, outcome, why);
    }

    private List<CommandCall> callsOf(ClientSession session) {
        return sender.calls().stream()
                .filter(call -> call instanceof CommandCall command && command.session() == session)
                .map(CommandCall.class::cast)
                .toList();
    }

    private void sendClose(ClientSession session, Deadlines deadlines, Runnable done) {
        closing.add(session);
        if (!session.attachment.isDone()) {
            attach(session);
        }
        sendIn(session, "", new SessionCommand.Close(), deadlines, CallHandler.whenDone(() -> {
            if (closing.remove(session)) {
                session.become(State.ENDED);
                session.attachment.stop();
                callsOf(session).forEach(sender::cancel);
                context.lock().later(done);
            }
        }));
    }
}
