package io.whatnot.core.engine.ingress;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.DecodedRequest;
import io.whatnot.core.engine.leader.LeaderTerm;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.FieldLimit;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;

/** Checks who may send a request, and routes it: to the {@link LeaderTerm} on the leader, and else to the leader. */
public final class RequestHandler {
    private final int levelMax;
    private final NamespaceStateMachine machine;
    private final Leadership leadership;
    private final AccessGate accessGate;
    private final ReplicatedLog log;
    private final LeaderLink link;
    private final EarlyAnswers early;

    /** How a request has come to this node. */
    enum Arrival {
        /** From a client that has never sent it before. */
        FIRST_ATTEMPT,
        ANY_ATTEMPT,
        /** Its sender claims to be a node that forwards it. */
        FORWARDED
    }

    public RequestHandler(
            int levelMax,
            NamespaceStateMachine machine,
            Leadership leadership,
            AccessGate accessGate,
            ReplicatedLog log,
            LeaderLink link,
            EarlyAnswers early) {
        this.levelMax = levelMax;
        this.machine = machine;
        this.leadership = leadership;
        this.accessGate = accessGate;
        this.log = log;
        this.link = link;
        this.early = early;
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
        int needed = request.minLevel();
        if (needed > levelMax) {
            throw new UnsupportedException("the request needs feature level " + needed
                    + ", and the software of this node supports levels up to " + levelMax);
        }
        return new DecodedRequest(bytes, request);
    }

    /** Handles several requests that came together, so that they can share an entry of the log. */
    void gather(Runnable requests) {
        LeaderTerm term = leadership.serving();
        if (term == null) {
            link.gather(requests);
        } else {
            term.gather(requests);
        }
    }

    /** Checks a request, then refuses, proposes or forwards it. */
    void handle(DecodedRequest asSent, Peer peer, Arrival arrival, Answer.Sink sink) {
        boolean forwarded = arrival == Arrival.FORWARDED;
        LeaderTerm term = leadership.serving();
        DecodedRequest decoded = withUser(asSent, peer, forwarded, term != null);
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
        } else if (term != null) {
            term.propose(decoded, sink);
        } else if (mayForward(forwarded, sink)) {
            link.forward(decoded, arrival == Arrival.FIRST_ATTEMPT ? early.expect(decoded.request(), sink) : sink);
        }
    }

    /** The same for a call of a coherent cache, which does not go into the log. */
    void handle(V1.CacheCall call, boolean forwarded, Answer.Sink sink) {
        LeaderTerm term = leadership.serving();
        if (term != null) {
            term.callCaches(call, sink);
        } else if (mayForward(forwarded, sink)) {
            link.forward(call, sink);
        }
    }

    /** Refuses the call if not. */
    private boolean mayForward(boolean forwarded, Answer.Sink sink) {
        String why = forwarded ? "this node is no longer the leader" : link.knowsLeader() ? "" : log.waitsFor();
        if (!why.isEmpty()) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, why));
        }
        return why.isEmpty();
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
    private DecodedRequest withUser(DecodedRequest decoded, Peer peer, boolean forwarded, boolean isForLog) {
        Request request = decoded.request();
        if (!(request.command() instanceof SessionCommand session) || session.needsSession()) {
            return decoded;
        }
        String shown = forwarded && peer.isNode() ? session.user() : peer.user();
        String user = isForLog && machine.state().level() < FeatureLevel.ACCESS ? "" : shown;
        if (user.equals(session.user())) {
            return decoded;
        }
        Request changed = new Request(0, 0, request.mark(), request.ended(), request.owner(), session.of(user));
        return DecodedRequest.of(changed);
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
}
