package io.whatnot.core.engine.ingress;

import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.engine.ingress.RequestHandler.Arrival;
import io.whatnot.core.engine.leader.DecodedRequest;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.Reader;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.queries.Disclosure;
import io.whatnot.core.state.queries.Outcomes;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The server side of control streams. Receives calls, passes them to {@link RequestHandler} and {@link Reader}, and
 * returns the results. It also pushes later results, such as the grant of a queued request.
 *
 * <p>Any input from a client leads to an answer, a refusal with a code, or a disconnect. Other clients are unaffected.
 */
public final class ControlHub {
    /** The maximum number of unanswered calls per connection. The limit is doubled for priority requests. */
    static final int IN_FLIGHT_MAX = 10_000;

    /** The most sessions that one connection may be attached to. */
    static final int ATTACHED_MAX = 10_000;

    /** A client that does not read is disconnected when more than this many bytes are queued for it. */
    static final long UNREAD_BYTES_MAX = 16L << 20;

    /** Reads are refused with a retry delay while more than this many bytes are queued for the client. */
    private static final long READS_BYTES_MAX = 4L << 20;

    /** The most bytes that wait for further answers to reads. */
    private static final long HELD_BYTES_MAX = 32 << 10;

    private static final int FRAME_REPLIES_MAX = 256;

    private final String clusterName;
    private final LongSupplier clusterId;
    private final BooleanSupplier isFull;
    private final NamespaceStateMachine machine;
    private final RequestHandler handler;
    private final Reader reader;
    private final CatchUp catchUp;
    private final Counters counters;
    private final Scheduler scheduler;
    private final UnreadBytes unread;
    /** Sorted by arrival, so that broadcasts always reach the connections in the same order. */
    private final Map<Long, Connection> connections = new ConcurrentSkipListMap<>();

    private final AtomicLong lastConnection = new AtomicLong();
    private final SessionStreams<Connection> attached = new SessionStreams<>();

    private volatile V1.Leader leader = V1.Leader.getDefaultInstance();
    private volatile Tracing tracing = Tracing.NONE;

    /** The thread that applies an entry now; null between entries. */
    private volatile @Nullable Thread applying;
    /** The connections whose replies the apply thread is holding back. */
    private final List<Connection> repliesHeld = new ArrayList<>();

    public ControlHub(
            String clusterName,
            LongSupplier clusterId,
            BooleanSupplier isFull,
            NamespaceStateMachine machine,
            RequestHandler handler,
            Reader reader,
            CatchUp catchUp,
            Counters counters,
            Scheduler scheduler,
            UnreadBytes unread) {
        this.scheduler = scheduler;
        this.unread = unread;
        this.clusterName = clusterName;
        this.clusterId = clusterId;
        this.isFull = isFull;
        this.machine = machine;
        this.handler = handler;
        this.reader = reader;
        this.catchUp = catchUp;
        this.counters = counters;
    }

    /** Enables tracing for requests whose clients ask for it. */
    public void trace(Tracing to) {
        tracing = to;
    }

    /** A client has opened a control stream. */
    public FrameListener<V1.ControlFrame> open(FrameStream<V1.ControlReply> stream, Peer peer) {
        Connection connection = new Connection(stream, peer);
        connections.put(connection.number, connection);
        return connection;
    }

    /** How many control streams are open. */
    public int connectionCount() {
        return connections.size();
    }

    /** Notifies all clients of the current leader. */
    public synchronized void leaderIs(V1.Leader now) {
        tell(leader.toBuilder()
                .setEndpoint(now.getEndpoint())
                .setHere(now.getHere())
                .build());
    }

    /** Sends the members' endpoints to all clients, so that they can reconnect if the nodes they know are gone. */
    public synchronized void membersAre(List<String> endpoints) {
        tell(leader.toBuilder().clearMembers().addAllMembers(endpoints).build());
    }

    /** Tells all clients which members commit entries on arrival. */
    public synchronized void earlyMembersAre(List<String> endpoints) {
        tell(leader.toBuilder()
                .clearEarlyMembers()
                .addAllEarlyMembers(endpoints)
                .build());
    }

    /** Tells all clients why this node is impaired, or with an empty text that it no longer is. */
    public synchronized void warn(String warning) {
        tell(leader.toBuilder().setWarning(warning).build());
    }

    private void tell(V1.Leader now) {
        leader = now;
        connections.values().forEach(connection -> connection.send(new Reply.OfLeader(now)));
    }

    public V1.Leader leader() {
        return leader;
    }

    /**
     * Holds back the replies of the calling apply thread until {@link #sendReplies}. Each connection then gets the
     * replies of an entry in as few frames as possible, and its event loop is woken only once.
     */
    public void holdReplies() {
        applying = Thread.currentThread();
    }

    /** Sends the replies that the calling thread has queued since {@link #holdReplies}. */
    public void sendReplies() {
        applying = null;
        for (Connection connection : repliesHeld) {
            connection.isHeld = false;
            connection.outbox.send();
        }
        repliesHeld.clear();
    }

    /** Pushes the outcomes of queued requests in an applied entry to the attached sessions. */
    public void applied(Applied applied) {
        applied.pushes().forEach(this::push);
    }

    private void push(Applied.Push push) {
        for (Connection connection : attached.of(push.id().session())) {
            connection.send(disclosed(push));
        }
        if (push.id().sequence() == 0) { // the session has ended
            attached.remove(push.id().session());
        }
    }

    private Reply disclosed(Applied.Push push) {
        return new Reply.OfPush(Disclosure.push(machine.state(), push));
    }

    /**
     * Resends all known outcomes to the attached sessions after a snapshot has replaced the state. This node did not
     * see the entries that decided their queued requests.
     */
    public void restored(State state) {
        for (Long session : attached.sessions()) {
            Outcomes.of(state, session).forEach(this::push);
        }
    }

    /** One stream. */
    private final class Connection implements FrameListener<V1.ControlFrame>, UnreadBytes.Client {
        private final long number = lastConnection.incrementAndGet();
        private final FrameStream<V1.ControlReply> stream;
        private final Peer peer;
        private final Outbox<Reply, V1.ControlReply> outbox;
        private final AtomicInteger inFlight = new AtomicInteger();
        private final AttachedSessions sessions = new AttachedSessions(machine);
        private V1.@Nullable Hello hello;
        private final AtomicBoolean cutOff = new AtomicBoolean();
        private volatile boolean over;
        /** Whether this connection is in {@code repliesHeld}. Used only by the apply thread. */
        private boolean isHeld;

        Connection(FrameStream<V1.ControlReply> stream, Peer peer) {
            this.peer = peer;
            this.stream = stream;
            this.outbox = new Outbox<>(
                    stream,
                    items -> Reply.frame(clusterId.getAsLong(), machine.state(), isFull.getAsBoolean(), items),
                    Reply::bytes,
                    Reply::sentBytes,
                    FRAME_REPLIES_MAX);
        }

        @Override
        public void frame(V1.ControlFrame frame) {
            if (over) {
                return;
            }
            if (hello == null) {
                if (!Greeting.accept(frame.hasHello(), frame.getHello(), clusterName, stream, counters)
                        || !mayForward(frame.getHello())) {
                    closed(StreamFailure.CLOSED);
                    return;
                }
                hello = frame.getHello();
                send(new Reply.OfLeader(leader));
            }
            StreamFailure expiry = Greeting.expiry(peer, scheduler, reader.lastKnownState());
            if (expiry != null) {
                stream.fail(expiry);
                closed(expiry);
                return;
            }
            handler.gather(() -> reader.gather(() -> calls(frame.getCallsList())));
        }

        private void calls(List<V1.Call> calls) {
            for (V1.Call call : calls) {
                if (over) { // perhaps cut off because of the calls before
                    break;
                }
                call(call);
            }
        }

        /** A forwarder is trusted to name the user of a request, so with access control only nodes may forward. */
        private boolean mayForward(V1.Hello hello) {
            if (!hello.getForwards() || peer.isNode() || !handler.hasAccessControl()) {
                return true;
            }
            counters.count(Counter.CONNECTIONS_REFUSED);
            stream.fail(
                    new StreamFailure(
                            StreamFailure.Kind.REFUSED,
                            "only nodes of the cluster may forward the requests of other clients, and this client has no certificate of a node"));
            return false;
        }

        private boolean forwards() {
            return hello != null && hello.getForwards();
        }

        private Arrival arrivalOf(V1.Call call) {
            return forwards()
                    ? Arrival.FORWARDED
                    : call.getFirstAttempt() ? Arrival.FIRST_ATTEMPT : Arrival.ANY_ATTEMPT;
        }

        private void call(V1.Call call) {
            counters.count(Counter.REQUESTS_RECEIVED);
            Tracing.Span span = call.getTrace().isEmpty()
                    ? Tracing.Span.NONE
                    : tracing.receive(call.hasRead() ? "read" : "request", call.getTrace());
            Answer.Sink sink = new Answer.Sink() {
                @Override
                public void answer(Answer answer) {
                    send(reply(answer));
                }

                @Override
                public void queue(Answer answer) {
                    Reply reply = reply(answer);
                    if (outbox.bytes() + reply.bytes() > HELD_BYTES_MAX) {
                        send(reply);
                    } else {
                        outbox.queue(reply);
                    }
                }

                @Override
                public void flush() {
                    if (outbox.bytes() > 0) { // else another thread has sent it, and the event loop need not wake up
                        sendQueued();
                    }
                }

                private Reply reply(Answer answer) {
                    span.end(
                            answer.result() instanceof Refused refused
                                    ? refused.code().name()
                                    : "");
                    return answered(call, answer);
                }

                @Override
                public String trace() {
                    return span.context();
                }

                @Override
                public boolean isWanted() {
                    return !over;
                }
            };
            int before = inFlight.getAndIncrement();
            try {
                switch (call.getKindCase()) {
                    case REQUEST ->
                        request(
                                handler.decode(call.getRequest()).sentBy(number, forwards() ? call.getSender() : 0),
                                arrivalOf(call),
                                before,
                                sink);
                    case READ -> {
                        if (hasRoomFor(before, false, sink)) {
                            read(call.getRead(), sink);
                        }
                    }
                    case ATTACH -> {
                        if (hasRoomFor(before, true, sink)) {
                            attach(call.getId(), call.getAttach(), sink);
                        }
                    }
                    case CACHE -> {
                        if (hasRoomFor(before, call.getCache().hasPoll(), sink)) {
                            cache(call.getCache(), sink);
                        }
                    }
                    case KIND_NOT_SET -> {
                        counters.count(Counter.MALFORMED_CALLS);
                        sink.answer(Answer.refusedBeforeTheLog(
                                ErrorCode.INVALID_ARGUMENT, "this node does not know the type of the call"));
                    }
                }
            } catch (IllegalArgumentException broken) {
                counters.count(Counter.MALFORMED_CALLS);
                sink.answer(new Answer(Answer.refusal(broken), 0, true));
            } catch (InvalidProtocolBufferException garbage) {
                counters.count(Counter.MALFORMED_CALLS);
                sink.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.INVALID_ARGUMENT, "the request is not a valid message: " + garbage.getMessage()));
            }
        }

        /** Checks the in-flight limit, which is doubled for priority requests, and refuses a call that exceeds it. */
        private boolean hasRoomFor(int before, boolean isPriority, Answer.Sink sink) {
            int limit = forwards() ? LeaderLink.PENDING_MAX : IN_FLIGHT_MAX;
            if (before < (isPriority ? 2 * limit : limit)) {
                return true;
            }
            sink.answer(Answer.tryLater("the connection has " + before + " calls without an answer", 50));
            return false;
        }

        private Reply answered(V1.Call call, Answer answer) {
            inFlight.decrementAndGet();
            if (answer.result() instanceof Refused refused) {
                counters.countRefusal(refused.code());
            }
            Reply.OfAnswer reply = new Reply.OfAnswer(call.getId(), answer);
            return call.hasRead() || call.hasCache() ? reply.encoded() : reply;
        }

        private void request(DecodedRequest decoded, Arrival arrival, int before, Answer.Sink sink) {
            if (!hasRoomFor(before, decoded.isPriority(), sink)) {
                return;
            }
            Request request = decoded.request();
            if (request.command() instanceof KeyCommand && !forwards()) {
                sink.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.PERMISSION_DENIED, "only nodes may send a key command; use the port listen.etcd"));
                return;
            }
            if (request.session() != 0 && !sessions.contains(request.session())) {
                sink.answer(unattached(request.session()));
                return;
            }
            Runnable handle = () -> handler.handle(decoded, peer, arrival, attaching(request.command(), sink));
            if (request.session() <= machine.state().revision()) {
                handle.run();
            } else {
                // The session was opened through this node, but this node has not applied that entry yet.
                catchUp.whenApplied(
                        request.session(),
                        state -> handle.run(),
                        () -> sink.answer(Answer.notKnownYet(request.session())));
            }
        }

        private void cache(V1.CacheCall call, Answer.Sink sink) {
            if (sessions.contains(call.getSession())) {
                handler.handle(call, forwards(), sink);
            } else {
                sink.answer(unattached(call.getSession()));
            }
        }

        private Answer unattached(long session) {
            State state = machine.state();
            if (session <= state.revision() && state.sessions().get(session) == null) {
                return Answer.unknownSession(state, session);
            }
            return Answer.refusedBeforeTheLog(
                    ErrorCode.UNAUTHENTICATED, "the connection is not attached to session " + session);
        }

        /** Attaches the connection to a session that it opens or reclaims, before the client gets the answer. */
        private Answer.Sink attaching(Command command, Answer.Sink sink) {
            if (command instanceof SessionCommand.Open) {
                return answer -> {
                    if (answer.result() instanceof Result.Opened opened) {
                        attached(opened.session());
                    }
                    sink.answer(answer);
                };
            }
            if (command instanceof SessionCommand.Reclaim reclaim) {
                return answer -> {
                    if (answer.result() instanceof Result.Reclaimed) {
                        attached(reclaim.session());
                    }
                    sink.answer(answer);
                };
            }
            return sink;
        }

        private void read(V1.Read read, Answer.Sink sink) {
            counters.count(Counter.READS);
            if (outbox.bytes() > READS_BYTES_MAX) {
                sink.answer(Answer.tryLater("earlier answers have not been read yet", 20));
                return;
            }
            Reader.Reading reading = reader.reading(QueryCodec.decode(read), peer.user());
            switch (read.getConsistency()) {
                case CONSISTENCY_LINEARIZABLE -> reader.linearizable(reading, sink);
                case CONSISTENCY_SESSION -> {
                    if (read.getMinRevision() < 0) {
                        throw new IllegalArgumentException("min_revision is out of range: "
                                + Long.toUnsignedString(read.getMinRevision()) + "; the largest is " + Long.MAX_VALUE);
                    }
                    reader.session(read.getMinRevision(), reading, sink);
                }
                case CONSISTENCY_NODE -> {
                    if (read.getLastKnown()) {
                        reader.lastKnown(reading, sink);
                    } else {
                        reader.node(reading, sink);
                    }
                }
                case UNRECOGNIZED -> throw new IllegalArgumentException("unknown consistency");
            }
        }

        private void attach(long call, V1.Attach attach, Answer.Sink sink) {
            long session = attach.getSession();
            if (catchUp.has(session)) {
                attach(call, attach, machine.state(), sink);
            } else {
                catchUp.whenApplied(
                        session,
                        later -> attach(call, attach, later, sink),
                        () -> sink.answer(Answer.notKnownYet(session)));
            }
        }

        private void attach(long call, V1.Attach attach, State state, Answer.Sink sink) {
            Session session = state.sessions().get(attach.getSession());
            if (session == null) {
                sink.answer(Answer.unknownSession(state, attach.getSession()));
            } else if (!session.secret().equals(CommonCodec.decode(attach.getSecret()))) {
                sink.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.UNAUTHENTICATED, "that is not the secret of session " + session.id()));
            } else if (state.access().isOn()
                    && !forwards()
                    && !session.actor().user().equals(peer.user())) {
                sink.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.PERMISSION_DENIED, "session " + session.id() + " belongs to another user"));
            } else if (!forwards() && sessions.size() >= ATTACHED_MAX && sessions.countAlive() >= ATTACHED_MAX) {
                sink.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.RESOURCE_EXHAUSTED,
                        "the connection is attached to " + ATTACHED_MAX + " sessions, which is the limit"));
            } else {
                attached(session.id());
                inFlight.decrementAndGet();
                send(new Reply.Encoded(V1.Answer.newBuilder()
                        .setId(call)
                        .setResult(V1.Result.newBuilder().setAttached(V1.Attached.getDefaultInstance()))
                        .build()));
                if (!forwards()) {
                    // Send the outcomes that the client missed while disconnected. This connection gets pushes only
                    // from now on, so the state must be read again.
                    Outcomes.of(machine.state(), session.id()).forEach(push -> send(disclosed(push)));
                }
            }
        }

        private void attached(long session) {
            sessions.add(session);
            if (!forwards()) {
                attached.add(session, this);
                if (over) {
                    attached.remove(session, this);
                }
            }
        }

        void send(Reply reply) {
            outbox.queue(reply);
            sendQueued();
        }

        private void sendQueued() {
            if (over) {
                return;
            }
            if (Thread.currentThread() != applying) {
                outbox.send();
            } else if (!isHeld) {
                isHeld = true;
                repliesHeld.add(this);
            }
            if (outbox.bytes() > UNREAD_BYTES_MAX && !stream.isReady()) {
                cutOff(new StreamFailure(
                        StreamFailure.Kind.TOO_SLOW,
                        "the client has left more than " + UNREAD_BYTES_MAX + " bytes of answers unread"));
            } else {
                unread.sentTo(this);
            }
        }

        @Override
        public long unreadBytes() {
            return outbox.unreadBytes();
        }

        @Override
        public void cutOff(StreamFailure why) {
            if (cutOff.compareAndSet(false, true)) {
                counters.count(Counter.CONNECTIONS_CUT_OFF);
                stream.fail(why);
                closed(StreamFailure.CLOSED);
            }
        }

        @Override
        public void ready() {
            outbox.send();
        }

        @Override
        public void closed(StreamFailure why) {
            over = true;
            outbox.close();
            unread.forget(this);
            connections.remove(number);
            sessions.all().forEach(session -> attached.remove(session, this));
        }
    }
}
