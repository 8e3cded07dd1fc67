package io.whatnot.core.engine.ingress;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.ClusterTicker;
import io.whatnot.core.engine.leader.DecodedRequest;
import io.whatnot.core.engine.leader.FeatureLevelCoordinator;
import io.whatnot.core.engine.leader.MemoryLimit;
import io.whatnot.core.engine.leader.Proposer;
import io.whatnot.core.engine.leader.TtlSharing;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.FieldLimit;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.queries.Disclosure;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes a request: refuses it, forwards it to the leader or, on the leader, admits and proposes it. */
public final class RequestHandler {
    /** The retry delay for a change of members or terms that is not possible yet. */
    private static final long MEMBERS_AGAIN_MILLIS = 500;

    private final int levelMax;
    private final NamespaceStateMachine machine;
    private final Proposer proposer;
    private final ClusterTicker ticker;
    private final Admission admission;
    private final MemoryLimit memory;
    private final TtlSharing ttlSharing;
    private final FeatureLevelCoordinator levelCoordinator;
    private final AccessGate accessGate;
    private final ReplicatedLog log;
    private final LeaderLink link;
    private final Supplier<@Nullable AuditTrail> audit;

    public RequestHandler(
            int levelMax,
            NamespaceStateMachine machine,
            Proposer proposer,
            ClusterTicker ticker,
            Admission admission,
            MemoryLimit memory,
            TtlSharing ttlSharing,
            FeatureLevelCoordinator levelCoordinator,
            AccessGate accessGate,
            ReplicatedLog log,
            LeaderLink link,
            Supplier<@Nullable AuditTrail> audit) {
        this.levelMax = levelMax;
        this.machine = machine;
        this.proposer = proposer;
        this.ticker = ticker;
        this.admission = admission;
        this.memory = memory;
        this.ttlSharing = ttlSharing;
        this.levelCoordinator = levelCoordinator;
        this.accessGate = accessGate;
        this.log = log;
        this.link = link;
        this.audit = audit;
    }

    /**
     * Decodes a request.
     *
     * @throws InvalidProtocolBufferException if the bytes are not a valid message
     * @throws IllegalArgumentException if it breaks a rule of the model
     * @throws UnsupportedException if the request needs a higher feature level than this node supports
     */
    DecodedRequest decode(ByteString bytes) throws InvalidProtocolBufferException {
        return supported(bytes, RequestCodec.decodeNew(bytes));
    }

    /** Encodes a request of this node, and refuses it like {@link #decode} if a leader would. */
    DecodedRequest encode(Request request) throws InvalidProtocolBufferException {
        ByteString bytes = RequestCodec.encode(request);
        FieldLimit.check(V1.Request.getDescriptor(), bytes);
        return supported(bytes, request);
    }

    private DecodedRequest supported(ByteString bytes, Request request) {
        int needed = request.command().minLevel();
        if (needed > levelMax) {
            throw new UnsupportedException("the request needs feature level " + needed
                    + ", and the software of this node supports levels up to " + levelMax);
        }
        return new DecodedRequest(bytes, request);
    }

    /** Handles several requests that came together, so that they can share an entry of the log. */
    void gather(Runnable requests) {
        proposer.gather(requests);
    }

    /**
     * Checks a request, then refuses, proposes or forwards it.
     *
     * @param forwarded whether the sender claims to be a node that forwards the request
     */
    void handle(DecodedRequest asSent, Peer peer, boolean forwarded, Answer.Sink sink) {
        DecodedRequest decoded = withUser(asSent, peer, forwarded);
        Command command = decoded.request().command();
        if (command instanceof ClusterCommand) {
            sink.answer(Answer.refusedBeforeTheLog(
                    ErrorCode.PERMISSION_DENIED, "only the leader itself may propose this command"));
        } else if (command instanceof AdminCommand && !mayAdminister(peer.origin(), forwarded)) {
            sink.answer(
                    Answer.refusedBeforeTheLog(
                            ErrorCode.PERMISSION_DENIED,
                            "administration commands are accepted only from the machine of a node, by loopback: run them there"));
        } else if (command instanceof KeyCommand key && !mayActAs(key.user(), peer, forwarded)) {
            sink.answer(Answer.refusedBeforeTheLog(
                    ErrorCode.PERMISSION_DENIED, "only a node of the cluster may send a command for another user"));
        } else if (peer.origin() == Origin.SECRET && SecretUser.isEndangeredBy(command)) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.INVALID_ARGUMENT, SecretUser.REFUSAL));
        } else if (ticker.term() != 0) {
            propose(decoded, ttlSharing.guard(command, sink));
        } else if (forwarded) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node is no longer the leader"));
        } else if (!link.knowsLeader() && !log.waitsFor().isEmpty()) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, log.waitsFor()));
        } else {
            link.forward(decoded, sink);
        }
    }

    private static boolean mayActAs(String user, Peer peer, boolean forwarded) {
        return user.isEmpty() || user.equals(peer.user()) || (forwarded && peer.isNode());
    }

    /** Whether access control is active, or configured and not yet started. */
    boolean hasAccessControl() {
        return accessGate.memory() != null || machine.state().access().isOn();
    }

    /**
     * Sets a session's user to the authenticated user. The node that the client is connected to overwrites the user in
     * the request, and the leader trusts other nodes. The leader omits the user if the feature level has no users.
     */
    private DecodedRequest withUser(DecodedRequest decoded, Peer peer, boolean forwarded) {
        Request request = decoded.request();
        if (!(request.command() instanceof SessionCommand session) || session.needsSession()) {
            return decoded;
        }
        String shown = forwarded && peer.isNode() ? session.user() : peer.user();
        boolean isForLog = ticker.term() != 0;
        String user = isForLog && machine.state().level() < FeatureLevel.ACCESS ? "" : shown;
        if (user.equals(session.user())) {
            return decoded;
        }
        Request changed = new Request(0, 0, request.mark(), request.ended(), request.owner(), session.of(user));
        return new DecodedRequest(RequestCodec.encode(changed), changed);
    }

    /**
     * Without access control, only clients on a node's machine or with the secret may administer. A follower checks this before it
     * forwards. The leader trusts the follower by its address, because any client can claim to forward. With access
     * control, only the user's rights decide.
     */
    private boolean mayAdminister(Origin origin, boolean forwarded) {
        return machine.state().access().isOn()
                || origin == Origin.HERE
                || origin == Origin.SECRET
                || (origin == Origin.NODE && forwarded);
    }

    /** Adds the answer to the audit log, for a request that does not become a log entry. */
    private Answer.Sink audited(Request request, Answer.Sink sink) {
        State state = machine.state();
        AuditTrail trail = audit.get();
        if (trail == null || !state.access().isOn()) {
            return sink;
        }
        Session session = state.sessions().get(request.session());
        String user = request.command() instanceof SessionCommand command ? command.user() : "";
        Actor actor = session == null ? new Actor("", request.session(), user, "") : session.actor();
        return answer -> {
            trail.answered(
                    actor, request.command(), answer.result(), machine.state().timeMillis());
            sink.answer(answer);
        };
    }

    /** Runs on the leader. A request above the cluster's feature level must never reach older nodes. */
    private void propose(DecodedRequest decoded, Answer.Sink sink) {
        Request request = decoded.request();
        Command command = request.command();
        Refused above = refuseLargeValue(command);
        above = above != null ? above : machine.state().refuseAbove(command);
        boolean reachesOtherNodes = command instanceof AdminCommand.RaiseEpoch
                || command instanceof AdminCommand.RaiseLevel
                || command instanceof AdminCommand.ChangeMembers;
        Refused denied =
                reachesOtherNodes ? AccessRules.refuseUnlessAdministrator(machine.state(), request.session()) : null;
        if (accessGate.isClosed(machine.state())) {
            sink.answer(Answer.accessAwaited());
        } else if (above != null) {
            sink.answer(new Answer(above, 0, true));
        } else if (denied != null) {
            audited(request, sink).answer(new Answer(denied, 0, true));
        } else if (command instanceof AdminCommand.RaiseLevel raise) {
            levelCoordinator.ifSupported(raise.level(), () -> proposer.submit(decoded, false, sink), sink);
        } else if (command instanceof AdminCommand.RaiseEpoch raise) {
            whenRemembered(raise.epoch(), () -> admitIfRoom(decoded, sink), sink);
        } else if (command instanceof AdminCommand.ChangeMembers change) {
            Answer.Sink audited = audited(request, sink);
            log.changeMembers(forLog(change), outcome -> audited.answer(answerOf(outcome)));
        } else {
            admitIfRoom(decoded, sink);
        }
    }

    /** Only a key can have a value above what any setting allows for an element. */
    private @Nullable Refused refuseLargeValue(Command command) {
        int size = 0;
        if (command instanceof ElementCommand.Put put) {
            size = machine.state().keys().space(put.namespace()) == null
                    ? put.value().size()
                    : 0;
        } else if (command instanceof ElementCommand.RegisterUnique unique) {
            size = unique.value().size();
        }
        return size <= ElementCommand.VALUE_BYTES_MAX
                ? null
                : new Refused(
                        ErrorCode.INVALID_ARGUMENT,
                        "value has " + size + " bytes, but may never have more than " + ElementCommand.VALUE_BYTES_MAX);
    }

    /** Goes on once a loss of memory would begin a higher epoch than this one. */
    private void whenRemembered(long epoch, Runnable goOn, Answer.Sink refused) {
        RecordKeeper keeper = log.recordKeeper();
        if (keeper == null) {
            if (ticker.term() >= epoch || log.reachTerm(epoch)) {
                goOn.run();
            } else {
                refused.answer(Answer.tryLater(
                        "the nodes first elect a leader in a term above " + epoch, MEMBERS_AGAIN_MILLIS));
            }
        } else if (machine.state().epoch() >= epoch) {
            goOn.run();
        } else {
            var unused = keeper.keepRevision(Revision.startOf(epoch)).whenComplete((isKept, failure) -> {
                if (failure == null && isKept) {
                    goOn.run();
                } else {
                    refused.answer(Answer.tryLater(
                            "epoch " + epoch + " must first be in the cluster's record, which can't be written now;"
                                    + " the leader's log says why",
                            MEMBERS_AGAIN_MILLIS));
                }
            });
        }
    }

    private void admitIfRoom(DecodedRequest decoded, Answer.Sink sink) {
        Refused full = memory.refuse(decoded.request(), machine.state());
        if (full == null) {
            admit(decoded, accessGate.durably(decoded.request().command(), machine::state, sink));
        } else {
            refuseUnlessDone(decoded, full, sink);
        }
    }

    /**
     * Refuses a request without proposing it, unless an earlier copy was executed. Such a copy may still be in flight,
     * so this first sends a heartbeat of the same session through the log behind it.
     */
    private void refuseUnlessDone(DecodedRequest decoded, Refused refusal, Answer.Sink sink) {
        Request request = decoded.request();
        if (!request.command().needsSession()) {
            boolean isForKeys = request.command() instanceof KeyCommand key && !(key instanceof KeyCommand.Create);
            Result full = new Result.Keyed(machine.state().revision(), KeyResult.Problem.NO_SPACE);
            sink.answer(new Answer(isForKeys ? full : refusal, 0, true));
            return;
        }
        Request behind = new Request(request.session(), 0, 0, List.of(), "", new SessionCommand.Heartbeat());
        proposer.submit(new DecodedRequest(RequestCodec.encode(behind), behind), false, answer -> {
            if (answer.result() instanceof Refused) {
                sink.answer(answer);
            } else if (Admission.isAnswered(machine.state(), request)) {
                admit(decoded, sink);
            } else {
                sink.answer(new Answer(refusal, answer.timeMillis(), true));
            }
        });
    }

    private void admit(DecodedRequest decoded, Answer.Sink sink) {
        if (!machine.state().access().isOn()) {
            submit(decoded, sink);
            return;
        }
        Request request = Disclosure.forLog(machine.state(), decoded.request());
        submit(
                request.equals(decoded.request()) ? decoded : new DecodedRequest(RequestCodec.encode(request), request),
                answer -> sink.answer(new Answer(
                        Disclosure.answer(machine.state(), request, answer.result()),
                        answer.timeMillis(),
                        answer.notProposed())));
    }

    private void submit(DecodedRequest decoded, Answer.Sink sink) {
        Request request = decoded.request();
        admission.admit(
                ticker.term(),
                machine.state(),
                request,
                decoded.isPriority(),
                sink,
                counted -> proposer.submit(decoded, decoded.isPriority(), counted));
    }

    private static ReplicatedLog.MemberChange forLog(AdminCommand.ChangeMembers change) {
        ReplicatedLog.MemberChange.Action action = switch (change.action()) {
            case ADD -> ReplicatedLog.MemberChange.Action.ADD;
            case ADD_LEARNER -> ReplicatedLog.MemberChange.Action.ADD_LEARNER;
            case PROMOTE -> ReplicatedLog.MemberChange.Action.PROMOTE;
            case REMOVE -> ReplicatedLog.MemberChange.Action.REMOVE;
            case REPLACE -> ReplicatedLog.MemberChange.Action.REPLACE;
            case TRANSFER -> ReplicatedLog.MemberChange.Action.TRANSFER;
        };
        return new ReplicatedLog.MemberChange(action, change.member(), change.other());
    }

    private Answer answerOf(ReplicatedLog.MemberOutcome outcome) {
        String problem = outcome.problem();
        return switch (outcome.kind()) {
            case DONE -> new Answer(new Result.Done(new Revision(machine.state().revision())), 0, false);
            case WRONG -> Answer.refusedBeforeTheLog(ErrorCode.INVALID_ARGUMENT, problem);
            case TOO_MANY -> Answer.refusedBeforeTheLog(ErrorCode.RESOURCE_EXHAUSTED, problem);
            case NOT_NOW -> Answer.tryLater(problem, MEMBERS_AGAIN_MILLIS);
            case UNKNOWN -> new Answer(new Refused(ErrorCode.TIMEOUT, problem), 0, false);
        };
    }
}
