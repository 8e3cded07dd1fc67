package io.whatnot.client.internal.session;

import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.Recovered;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientLock;
import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.client.internal.ClientOptions;
import io.whatnot.client.internal.Errors;
import io.whatnot.client.internal.RestartableTimer;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.ControlConnection;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.connection.PendingCall.Answered;
import io.whatnot.client.internal.connection.PendingCall.Handler;
import io.whatnot.client.internal.connection.RequestSender;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.LeaseTicket;
import io.whatnot.client.internal.session.TimeBound.Deadline;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Wire;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The client's session: opened when it is first needed, kept alive by a heartbeat at a third of its ttl, and given up by
 * this client's own clock before the cluster may have ended it. A session that was given up never gets a heartbeat
 * again, only an order to close; the next command opens another.
 */
public final class SessionKeeper {
    /** How often the clocks are looked at, whoever asks or not. */
    private static final long LOOK_MILLIS = 500;

    /** A short wait does not become long when the cluster can't be reached. */
    private static final long SHORT_WAIT_MARGIN_MILLIS = 500;

    private final Logger log;
    private final ClientLock lock;
    private final Scheduler scheduler;
    private final ClientOptions options;
    private final LeaseClock leaseClock;
    private final TimeBound bound;
    private final RequestSender sender;
    private final Executor callbacks;
    private final RandomGenerator random;
    private final RestartableTimer nextHeartbeat;
    /** Runs when the session can't be proven any more to be alive. */
    private final RestartableTimer expiry;

    private final RestartableTimer nextLookAtClocks;
    /** What the three timers are for. */
    private @Nullable ClientSession current;
    /** The newest epoch that the application was told of, or in which it had its first session; -1 before. */
    private long knownEpoch = -1;
    /** Whether the client is being closed, so that its session ends as it should. */
    private boolean closed;
    /** Given up, and to be closed. */
    private final List<ClientSession> closing = new ArrayList<>();

    public SessionKeeper(
            ClientLock lock,
            Wire wire,
            ClusterView view,
            Scheduler scheduler,
            InstantSource wallClock,
            ClientOptions options,
            Executor callbacks,
            RandomGenerator random) {
        this.log = options.logger(SessionKeeper.class);
        this.callbacks = callbacks;
        this.random = random;
        this.lock = lock;
        this.scheduler = scheduler;
        this.options = options;
        this.leaseClock = new LeaseClock(scheduler, wallClock, this::clockJumped);
        this.bound = new TimeBound(options.drift());
        this.sender = new RequestSender(lock, wire, view, scheduler, options, this, random);
        this.nextHeartbeat = new RestartableTimer(scheduler, lock, this::heartbeat);
        this.expiry = new RestartableTimer(scheduler, lock, this::watchBound);
        this.nextLookAtClocks = new RestartableTimer(scheduler, lock, this::lookAtClocks);
    }

    /** The logger of one of the client's classes. */
    public Logger logger(Class<?> of) {
        return options.logger(of);
    }

    public RequestSender sender() {
        return sender;
    }

    public TimeBound bound() {
        return bound;
    }

    /** When a request that is made now is to have its answer. */
    public long requestDeadline() {
        return scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.requestMillis());
    }

    /** How much longer than it asked for a request waits for the cluster's word when no node can be reached. */
    public long waitMarginMillis(long waitMillis) {
        boolean isShort = waitMillis > 0 && waitMillis < options.requestMillis();
        return isShort ? SHORT_WAIT_MARGIN_MILLIS : options.requestMillis();
    }

    public long nanoTime() {
        return scheduler.nanoTime();
    }

    /** What all that {@link #bound} tells is to be compared with. Needs no guard. */
    public long leaseNanos() {
        return leaseClock.nanoTime();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public ClientLock lock() {
        return lock;
    }

    /** Where users' code runs. */
    public Executor callbacks() {
        return callbacks;
    }

    /** The sessions that a new connection must attach. */
    public List<ClientSession> sessions() {
        List<ClientSession> sessions = new ArrayList<>(closing);
        if (current != null && current.id != 0) {
            sessions.add(current);
        }
        return sessions;
    }

    /** The present session; 0 if there is none. */
    long sessionId() {
        return current == null ? 0 : current.id;
    }

    // ---- commands

    /** The session that commands go into: opened if there is none. */
    ClientSession session(DeferredActions deferred) {
        ClientSession session = current;
        if (session == null) {
            session = new ClientSession(new Secret(random.nextLong(), random.nextLong()));
            if (closed) {
                return session; // It is never opened: what is asked in it fails when the client is closed.
            }
            current = session;
            open(session, deferred);
        }
        return session;
    }

    /** Sends a command in the present session; should that turn out to have ended before, in the next one. */
    public PendingCall send(
            String owner, Command command, long deadlineNanos, Handler handler, DeferredActions deferred) {
        return send(session(deferred), owner, command, false, deadlineNanos, handler, deferred);
    }

    /** Sends a command that makes sense in that session alone. */
    public PendingCall sendIn(
            ClientSession session,
            String owner,
            Command command,
            long deadlineNanos,
            Handler handler,
            DeferredActions deferred) {
        return send(session, owner, command, true, deadlineNanos, handler, deferred);
    }

    private PendingCall send(
            ClientSession session,
            String owner,
            Command command,
            boolean bound,
            long deadlineNanos,
            Handler handler,
            DeferredActions deferred) {
        PendingCall call =
                new PendingCall(session, session.nextSequence(), owner, command, bound, deadlineNanos, handler);
        sender.submit(call, deferred);
        return call;
    }

    // ---- its life

    private void open(ClientSession session, DeferredActions deferred) {
        Command open = new SessionCommand.Open(session.secret, options.sessionTtlMillis(), options.name());
        sender.submit(
                new PendingCall(null, 0, "", open, false, PendingCall.NO_DEADLINE, new Handler() {
                    @Override
                    public void answered(Answered answer, DeferredActions deferred) {
                        if (answer.result() instanceof Refused refused) {
                            cannotOpen(session, Errors.of(refused), deferred);
                        } else if (session.id == 0) { // nothing that could be used came of it
                            String why = "could not open a session: the node gave an unexpected answer";
                            cannotOpen(
                                    session,
                                    new WhatnotException(ErrorCode.INTERNAL, Outcome.NOT_APPLIED, why),
                                    deferred);
                        }
                    }

                    @Override
                    public void failed(WhatnotException why, DeferredActions deferred) {
                        cannotOpen(session, why, deferred);
                    }
                }),
                deferred);
    }

    private void cannotOpen(ClientSession session, WhatnotException why, DeferredActions deferred) {
        if (current == session) {
            current = null;
        }
        session.over = true;
        String explanation =
                (why.outcome() == Outcome.NOT_APPLIED ? "" : "could not open a session: ") + why.explanation();
        for (PendingCall call : sender.callsOf(session)) {
            sender.drop(call);
            // Whatever became of the opening, nothing was sent in the session. Each caller gets an exception with its
            // own stack.
            call.handler.failed(
                    new WhatnotException(why.code(), Outcome.NOT_APPLIED, explanation, why.detail()), deferred);
        }
    }

    /** The answer to {@link #open} has come: commands can go out. One that proves no time is of no use. */
    public void opened(
            Result.Opened opened,
            long epoch,
            PendingCall call,
            ControlConnection connection,
            DeferredActions deferred) {
        ClientSession session = current;
        if (session == null
                || session.id != 0
                || !bound.isKnown()
                || !(call.command instanceof SessionCommand.Open open)
                || !open.secret().equals(session.secret)) {
            return;
        }
        session.id = opened.session();
        session.epoch = Revision.epochOf(opened.session());
        session.deadline = new Deadline(opened.deadlineMillis(), session.epoch);
        if (knownEpoch >= 0 && session.epoch > knownEpoch) { // the session before ended while there was no cluster
            Recovered recovered = new Recovered(session.epoch, List.of(), List.of());
            deferred.add(() -> tellRecovered(recovered));
        }
        knownEpoch = Math.max(knownEpoch, session.epoch);
        connection.attached.add(session);
        log.info("connected to {}, session {}", connection.endpoint, session.id);
        nextHeartbeat.start(options.sessionTtlMillis() / 3);
        nextLookAtClocks.start(LOOK_MILLIS);
        watchBound(deferred);
        epochSeen(epoch, deferred);
        sender.sendWaiting(deferred);
    }

    // ---- new epochs

    /** Some node is in that epoch: if that is new, what the session holds is to be reclaimed before all else. */
    public void epochSeen(long epoch, DeferredActions deferred) {
        ClientSession session = current;
        if (session == null || session.id == 0 || session.over) {
            return;
        }
        Reclaiming before = session.reclaiming;
        if (epoch <= (before == null ? session.epoch : before.epoch())) {
            return;
        }
        if (before != null) {
            before.stop();
        }
        Set<Long> outstanding = new TreeSet<>(session.tickets.keySet());
        for (PendingCall call : sender.callsOf(session)) {
            if (call.command instanceof LeaseCommand.Acquire) {
                outstanding.add(call.sequence);
            } else if (call.command instanceof LeaseCommand.Cancel cancel) {
                outstanding.add(cancel.request());
            }
        }
        knownEpoch = epoch; // it tells, whatever comes of it
        Reclaiming reclaiming = new Reclaiming(this, session, epoch, outstanding);
        session.reclaiming = reclaiming;
        reclaiming.send(deferred);
    }

    /** What the session held is not to be had back. */
    void notReclaimed(ClientSession session, Refused why, DeferredActions deferred) {
        log.warn("session {} could not be reclaimed, and its leases are lost: {}", session.id, why.message());
        end(session, LossReason.MEMORY_LOST, ErrorCode.SESSION_EXPIRED, why.message(), deferred);
    }

    void tellRecovered(Recovered recovered) {
        callbacks.execute(() -> {
            try {
                options.onRecovered().accept(recovered);
            } catch (Throwable e) { // whatever it is, the client goes on
                log.error("the listener for recoveries failed", e);
            }
        });
    }

    private void tellSessionLost(LossReason reason) {
        callbacks.execute(() -> {
            try {
                options.onSessionLost().accept(reason);
            } catch (Throwable e) { // whatever it is, the client goes on
                log.error("the listener for lost sessions failed", e);
            }
        });
    }

    long sessionTtlMillis() {
        return options.sessionTtlMillis();
    }

    String clientName() {
        return options.name();
    }

    /** What keeps the session from being confirmed, for people; null if it was within two thirds of its ttl. Opens one if there is none. */
    public @Nullable String problem(DeferredActions deferred) {
        if (closed) {
            return ClientManager.CLOSED;
        }
        ClientSession session = session(deferred);
        if (session.id == 0) {
            return "there is no session yet: " + sender.lastHeard();
        }
        long leftNanos = aliveUntilNanos(session) - leaseNanos();
        return leftNanos < TimeUnit.MILLISECONDS.toNanos(options.sessionTtlMillis()) / 3
                ? "no node confirms session " + session.id + ": " + sender.lastHeard()
                : null;
    }

    // ---- keeping it alive

    private void heartbeat(DeferredActions deferred) {
        ClientSession session = current;
        if (session == null) {
            return;
        }
        nextHeartbeat.start(options.sessionTtlMillis() / 3);
        if (session.heartbeatsUnderWay == 0) {
            sendHeartbeat(session, deferred);
        }
    }

    private void sendHeartbeat(ClientSession session, DeferredActions deferred) {
        session.heartbeatsUnderWay++;
        sender.submit(
                new PendingCall(
                        session, 0, "", new SessionCommand.Heartbeat(), true, PendingCall.NO_DEADLINE, new Handler() {
                            @Override
                            public void answered(Answered answer, DeferredActions deferred) {
                                session.heartbeatsUnderWay--;
                                if (answer.result() instanceof Result.Alive alive && session.isOf(answer.epoch())) {
                                    session.deadline = session.deadline.orLater(alive.deadlineMillis(), answer.epoch());
                                    sender.leaderIsAt(alive.revision(), deferred);
                                }
                            }

                            @Override
                            public void failed(WhatnotException why, DeferredActions deferred) {
                                session.heartbeatsUnderWay--;
                            }
                        }),
                deferred);
    }

    /** Gives the session up when it can't be proven any more to be alive. */
    private void watchBound(DeferredActions deferred) {
        ClientSession session = current;
        if (session == null) {
            return;
        }
        giveUpIfUnproven(session, deferred);
        if (!session.over) {
            expiry.start(TimeUnit.NANOSECONDS.toMillis(aliveUntilNanos(session) - leaseNanos()) + 1);
        }
    }

    private void giveUpIfUnproven(ClientSession session, DeferredActions deferred) {
        if (!session.over && aliveUntilNanos(session) - leaseNanos() <= 0) {
            log.warn("no node confirmed session {} in time; it may have ended, so all its leases are lost", session.id);
            String why = "no node confirmed session " + session.id + " in time";
            end(session, LossReason.UNPROVEN, ErrorCode.SESSION_EXPIRED, why, deferred);
            close(session, deferred);
        }
    }

    /** Whoever reads the clock finds out whether it has jumped. */
    private void lookAtClocks(DeferredActions deferred) {
        nextLookAtClocks.start(LOOK_MILLIS);
        leaseNanos();
    }

    /** The machine may have been suspended. Told by any thread, with the guard or without. */
    private void clockJumped(long nanos) {
        log.warn(
                "the wall clock has jumped by {}: was this machine suspended, or its clock set?",
                ReadableDuration.of(Duration.ofNanos(nanos)));
        scheduler.schedule(0, () -> lock.run(this::checkEverything));
    }

    /** Whatever can't be proven any more is told lost, and for what can the session asks for a new proof at once. */
    private void checkEverything(DeferredActions deferred) {
        ClientSession session = current;
        if (session == null || session.id == 0) {
            return;
        }
        giveUpIfUnproven(session, deferred);
        List.copyOf(session.leases.values()).forEach(lease -> lease.loseIfUnproven(deferred));
        // One that was sent before the jump proves little, but more than one besides is too many.
        if (!session.over && session.heartbeatsUnderWay < 2) {
            sendHeartbeat(session, deferred);
        }
    }

    /** The moment before which the session has surely not ended, as far as is known. Needs no guard. */
    public long aliveUntilNanos(ClientSession session) {
        return bound.notReachedBefore(session.deadline);
    }

    /** The cluster says that the session has ended. */
    public void sessionGone(ClientSession session, Refused why, DeferredActions deferred) {
        closing.remove(session);
        if (!session.over) {
            log.warn("session {} has ended, and its leases are lost: {}", session.id, why.message());
            end(session, Errors.reason(why), ErrorCode.SESSION_EXPIRED, why.message(), deferred);
        } else {
            settleCalls(session, ErrorCode.SESSION_EXPIRED, why.message(), deferred);
        }
    }

    /** From now on the session is of no use: whoever holds, waits or asks in it is told. */
    private void end(ClientSession session, LossReason reason, ErrorCode code, String why, DeferredActions deferred) {
        if (session.reclaiming != null) {
            session.reclaiming.failed(deferred);
        }
        session.over = true;
        if (current == session) {
            current = null;
            nextHeartbeat.stop();
            expiry.stop();
            nextLookAtClocks.stop();
        }
        for (ClientLease lease : List.copyOf(session.leases.values())) {
            lease.lose(reason, deferred);
        }
        session.leases.clear();
        settleCalls(session, code, why, deferred);
        for (LeaseTicket ticket : List.copyOf(session.tickets.values())) {
            ticket.sessionEnded(code, why, deferred);
        }
        session.tickets.clear();
        if (!closed) {
            deferred.add(() -> tellSessionLost(reason));
        }
    }

    /** What surely was not carried out is asked again in the next session, what may have been fails. */
    private void settleCalls(ClientSession session, ErrorCode code, String why, DeferredActions deferred) {
        for (PendingCall call : sender.callsOf(session)) {
            sender.drop(call);
            if (call.givenUp) {
                continue;
            }
            Outcome outcome = RequestSender.outcome(call);
            if (!call.bound && outcome == Outcome.NOT_APPLIED && call.command != null) {
                call.handler.moved(send(call.owner, call.command, call.deadlineNanos, call.handler, deferred));
            } else {
                call.handler.failed(new WhatnotException(code, outcome, why), deferred);
            }
        }
    }

    /** The session is attached to a connection, which may now carry its commands. */
    public void attached(ClientSession session, DeferredActions deferred) {
        // Without a connection this client may have missed pushes: ask again.
        for (LeaseTicket ticket : List.copyOf(session.tickets.values())) {
            ticket.askAgain(deferred);
        }
        sender.sendWaiting(deferred);
    }

    /** Something was pushed. */
    public void pushed(V1.Push push, long epoch, DeferredActions deferred) {
        ClientSession session = current;
        // What a node says that is still in an earlier epoch may be forgotten.
        if (session == null || session.id != push.getSession() || epoch < session.epoch) {
            return;
        }
        Result result;
        try {
            result = ResultCodec.decode(push.getResult());
        } catch (IllegalArgumentException e) {
            log.warn("this version of the client can't read a message of the cluster about a lease", e);
            return;
        }
        if (push.getSequence() == 0) {
            if (result instanceof Refused refused) {
                sessionGone(session, refused, deferred);
            }
            return;
        }
        LeaseTicket ticket = session.tickets.get(push.getSequence());
        if (ticket != null) {
            ticket.pushed(result, deferred);
        } else if (result instanceof Refused refused) {
            session.ends.add(push.getSequence());
            ClientLease lease = session.leases.remove(push.getSequence());
            if (lease != null) {
                lease.lose(Errors.reason(refused), deferred);
            }
        }
    }

    /** Has a session closed that is not used any more, however long that takes. */
    private void close(ClientSession session, DeferredActions deferred) {
        if (session.id == 0) {
            return;
        }
        closing.add(session);
        sendIn(
                session,
                "",
                new SessionCommand.Close(),
                PendingCall.NO_DEADLINE,
                new Handler() {
                    @Override
                    public void answered(Answered answer, DeferredActions deferred) {
                        closing.remove(session);
                    }

                    @Override
                    public void failed(WhatnotException why, DeferredActions deferred) {
                        closing.remove(session);
                    }
                },
                deferred);
    }

    /** Closes the session in good order; tells when that is known. */
    public void close(Runnable done, long deadlineNanos, DeferredActions deferred) {
        closed = true;
        ClientSession session = current;
        if (session == null || session.id == 0) {
            deferred.add(done);
            return;
        }
        end(session, LossReason.SESSION_ENDED, ErrorCode.UNAVAILABLE, ClientManager.CLOSED, deferred);
        sendIn(
                session,
                "",
                new SessionCommand.Close(),
                deadlineNanos,
                new Handler() {
                    @Override
                    public void answered(Answered answer, DeferredActions deferred) {
                        deferred.add(done);
                    }

                    @Override
                    public void failed(WhatnotException why, DeferredActions deferred) {
                        deferred.add(done);
                    }
                },
                deferred);
    }
}
