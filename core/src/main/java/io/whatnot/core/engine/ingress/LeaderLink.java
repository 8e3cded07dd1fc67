package io.whatnot.core.engine.ingress;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.leader.DecodedRequest;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Multiplexer;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests from a follower to the leader. The follower acts as a client on one control stream. It attaches to
 * its clients' sessions with their secrets, which it reads from the state. So the leader need not trust the follower
 * about sessions, and no second protocol is needed.
 *
 * <p>The leader does trust a follower about the user that the follower has authenticated.
 */
public final class LeaderLink {
    private static final String NO_TIME = "this node has not reached the epoch of the session yet";

    /** The maximum number of requests in flight to the leader. The limit is doubled for priority requests. */
    static final int PENDING_MAX = 50_000;

    /** With this many bytes in flight to the leader, only priority requests are accepted. */
    static final long PENDING_BYTES_MAX = HeapBudget.own().waitingBytes();

    private final String clusterName;
    private final LongSupplier clusterId;
    private final NamespaceStateMachine machine;
    private final Wire wire;
    private final Counters counters;
    private @Nullable String leader;
    private @Nullable LeaderStream current;

    /** The calls of this thread wait for the end of {@link #gather}. If another thread takes its place, they only leave sooner. */
    private volatile @Nullable Thread gathering;

    public LeaderLink(
            String clusterName, LongSupplier clusterId, NamespaceStateMachine machine, Wire wire, Counters counters) {
        this.clusterName = clusterName;
        this.clusterId = clusterId;
        this.machine = machine;
        this.wire = wire;
        this.counters = counters;
    }

    /** Sets the leader's endpoint; null if no leader is known or this node is the leader. */
    public void leaderIs(@Nullable String endpoint) {
        LeaderStream old;
        synchronized (this) {
            if (endpoint != null && endpoint.equals(leader)) {
                return;
            }
            leader = endpoint;
            old = current;
            current = null;
        }
        if (old != null) {
            old.end("the leader has changed");
        }
    }

    synchronized boolean knowsLeader() {
        return leader != null;
    }

    /** Runs a task that forwards several requests, so that they share a frame, and thus an entry. */
    void gather(Runnable requests) {
        gathering = Thread.currentThread();
        try {
            requests.run();
        } finally {
            gathering = null;
            LeaderStream to;
            synchronized (this) {
                to = current;
            }
            if (to != null) {
                to.flush();
            }
        }
    }

    /** Forwards a request to the leader and passes the answer to {@code sink}. */
    void forward(DecodedRequest request, Answer.Sink sink) {
        long session = request.request().session();
        V1.Call.Builder call = V1.Call.newBuilder()
                .setRequest(request.bytes())
                .setSender(session == 0 ? request.sender() & Long.MAX_VALUE : 0);
        forward(call, new Pending(session, request.bytes().size(), sink), request.isPriority());
    }

    /** The same for a call of a coherent cache. A poll has priority, because writers wait for its acknowledgement. */
    void forward(V1.CacheCall call, Answer.Sink sink) {
        forward(
                V1.Call.newBuilder().setCache(call),
                new Pending(call.getSession(), call.getSerializedSize(), sink),
                call.hasPoll());
    }

    private void forward(V1.Call.Builder call, Pending request, boolean isPriority) {
        LeaderStream to = current();
        if (to == null) {
            request.sink.answer(
                    Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node knows no leader; try another node"));
        } else {
            counters.count(Counter.REQUESTS_FORWARDED);
            to.forward(call, request, isPriority);
        }
    }

    private synchronized @Nullable LeaderStream current() {
        if ((current == null || current.calls.hasEnded()) && leader != null) {
            current = new LeaderStream(leader);
        }
        return current;
    }

    /** A request that the leader has not answered, and the session it was sent in; 0 if none. */
    private record Pending(long session, int bytes, Answer.Sink sink) {}

    /** Whether a stream has carried a request. Whichever comes first, a frame or the end, decides for good. */
    private enum Use {
        NOTHING_SENT,
        SENT,
        ENDED_UNUSED
    }

    /** One stream to one leader. */
    private final class LeaderStream implements FrameListener<V1.ControlReply> {
        private final Multiplexer<Pending> calls = new Multiplexer<>(this::unanswered);
        private final AtomicReference<Use> use = new AtomicReference<>(Use.NOTHING_SENT);
        private final AtomicLong pendingBytes = new AtomicLong();
        private final AttachedSessions attached = new AttachedSessions(machine);
        private final FrameStream<V1.ControlFrame> stream;
        /** Null until the stream is open; the stream may be ready before that. */
        private volatile @Nullable Outbox<V1.Call, V1.ControlFrame> outbox;

        LeaderStream(String endpoint) {
            stream = wire.control(endpoint, this);
            stream.send(V1.ControlFrame.newBuilder()
                    .setHello(V1.Hello.newBuilder()
                            .setClient("a follower")
                            .setCluster(clusterName)
                            .setForwards(true))
                    .build());
            outbox = new Outbox<>(stream, this::pack, V1.Call::getSerializedSize, 256);
        }

        private V1.ControlFrame pack(List<V1.Call> packed) {
            return settle(Use.SENT) == Use.SENT
                    ? V1.ControlFrame.newBuilder().addAllCalls(packed).build()
                    : V1.ControlFrame.getDefaultInstance();
        }

        /** A stream to a dead leader never gets ready. Its requests had no effect, so they may be sent again. */
        private void unanswered(Pending request, String why) {
            request.sink.answer(
                    settle(Use.ENDED_UNUSED) == Use.ENDED_UNUSED
                            ? Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, why)
                            : Answer.unknown(why));
        }

        private Use settle(Use wanted) {
            return use.updateAndGet(now -> now == Use.NOTHING_SENT ? wanted : now);
        }

        void forward(V1.Call.Builder call, Pending request, boolean isPriority) {
            long session = request.session;
            Answer.Sink sink = request.sink;
            if (calls.unanswered().size() >= (isPriority ? 2 * PENDING_MAX : PENDING_MAX)) {
                sink.answer(Answer.tryLater("this node has " + PENDING_MAX + " requests in flight to the leader", 50));
                return;
            }
            if (!isPriority && pendingBytes.get() >= PENDING_BYTES_MAX) {
                sink.answer(Answer.tryLater(
                        "this node has " + PENDING_BYTES_MAX + " bytes in flight to the leader; try again later", 50));
                return;
            }
            if (session != 0 && attached.add(session)) {
                State state = machine.state();
                Session known = state.sessions().get(session);
                if (known == null) {
                    attached.remove(session);
                    sink.answer(Answer.unknownSession(state, session));
                    return;
                }
                attach(known);
            }
            pendingBytes.addAndGet(request.bytes);
            send(call.setId(calls.add(request)).setTrace(sink.trace()));
        }

        private void send(V1.Call.Builder call) {
            Objects.requireNonNull(outbox).queue(call.build());
            if (Thread.currentThread() != gathering) {
                flush();
            }
        }

        void flush() {
            Outbox<V1.Call, V1.ControlFrame> open = Objects.requireNonNull(outbox);
            if (open.bytes() > 0) {
                open.send();
            }
        }

        /** Ignores the answer: if the attach is refused, the next request is refused too; see {@link #detached}. */
        private void attach(Session session) {
            send(V1.Call.newBuilder()
                    .setId(calls.nextId())
                    .setAttach(V1.Attach.newBuilder()
                            .setSession(session.id())
                            .setSecret(CommonCodec.encode(session.secret()))));
        }

        @Override
        public void frame(V1.ControlReply frame) {
            if (ClusterId.differ(frame.getClusterId(), clusterId.getAsLong())) {
                end("a node of another cluster, with the id " + ClusterId.text(frame.getClusterId())
                        + ", has taken the leader's address");
                return;
            }
            // Answers carry this node's revision, so a cluster time from another epoch is not valid in them. An Opened
            // result is useless without a valid time: the client must retry, and then gets the same session.
            boolean comparable = Revision.epochOf(frame.getRevision())
                    == Revision.epochOf(machine.state().revision());
            for (V1.Answer answer : frame.getAnswersList()) {
                Pending request = calls.take(answer.getId());
                if (request != null) {
                    pendingBytes.addAndGet(-request.bytes);
                    Answer reply = decoded(answer, comparable ? answer.getTime() : 0);
                    boolean useless = !comparable && reply.result() instanceof Result.Opened;
                    if (isOfThisStream(reply, request.session)) {
                        reply = detached(request.session);
                    }
                    request.sink.answer(useless ? Answer.unknown(NO_TIME) : reply);
                }
            }
        }

        /** Whether the leader refused because this stream is not attached. The client is attached to this node. */
        private static boolean isOfThisStream(Answer reply, long session) {
            return session != 0
                    && reply.notProposed()
                    && reply.result() instanceof Result.Refused refused
                    && refused.code() == ErrorCode.UNAUTHENTICATED;
        }

        /** Refuses the request, and makes the session's next request attach again. */
        private Answer detached(long session) {
            attached.remove(session);
            return Answer.refusedBeforeTheLog(
                    ErrorCode.UNAVAILABLE,
                    "the leader does not accept requests of session " + session + " from this node yet; try again");
        }

        private static Answer decoded(V1.Answer answer, long time) {
            try {
                return new Answer(
                        ResultCodec.decode(answer.getResult()),
                        time,
                        answer.getNotProposed(),
                        answer.getCertainUntil(),
                        answer.getReadersHaveIt());
            } catch (IllegalArgumentException e) {
                return Answer.unknown("the leader's answer can't be read by this node's version: " + e.getMessage());
            }
        }

        @Override
        public void ready() {
            Outbox<V1.Call, V1.ControlFrame> open = outbox;
            if (open != null) {
                open.send();
            }
        }

        @Override
        public void closed(StreamFailure why) {
            calls.end(why.message());
        }

        void end(String why) {
            calls.end(why);
            stream.close();
        }
    }
}
