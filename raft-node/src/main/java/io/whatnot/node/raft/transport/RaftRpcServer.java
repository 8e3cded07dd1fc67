package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.Messages;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.GrpcStreams;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.GrowingPool;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.raft.v1.RaftMessages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server for streams from other nodes. It passes each stream's requests to JRaft's processors in order. Entries and
 * quick heartbeats are handled on the event loop that read them, to avoid waking another thread. Other requests, and
 * entries that may wait, run on threads that may block.
 * When a node reopens a stream, the old stream is closed first: JRaft orders appends per connection, and a late
 * close of the old stream must not disturb that order.
 */
public final class RaftRpcServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(RaftRpcServer.class);

    /** Ends the cluster name of an elastic instance, so that other nodes of all versions refuse it. */
    public static final String ELASTIC = " (elastic)";

    /** A connection has two streams at most, and a probe. The other node closes it when it no longer needs it. */
    private static final ConnectionLimits LIMITS =
            new ConnectionLimits(100, 4 << 20, 8 << 10, GrpcWire.FRAME_BYTES_MAX, GrpcPort.PING_MILLIS, Long.MAX_VALUE);

    /** A stream is closed if the other node leaves more than this many bytes of responses unread. */
    private static final long UNREAD_BYTES_MAX = 64L << 20;

    /** Each other node uses a few connections, and a few more while it reconnects. */
    private static final int CONNECTIONS_MAX = 1_000;

    private static final int VOTE_THREADS = 2;

    /** The minimum time between two warnings about refused nodes. */
    private static final long STRANGER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String cluster;
    private final InetSocketAddress address;
    private final @Nullable TlsCredentials credentials;
    private final Executor executor;
    private final LogLoop loop;
    /** Dedicated threads for heartbeats and votes, so that these are answered while all other threads are busy. */
    private final ExecutorService votes = new GrowingPool("whatnot-raft-votes", 1, VOTE_THREADS);

    private final AppendOrder appends;
    private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();
    private final List<ConnectionClosedEventListener> closedListeners = new CopyOnWriteArrayList<>();
    /** The latest stream of each node and lane. */
    private final Map<String, Stream> streams = new ConcurrentHashMap<>();

    private final AtomicLong strangerNanos = new AtomicLong(System.nanoTime() - STRANGER_NANOS);

    private volatile Predicate<AppendEntriesRequest> isQuick = heartbeat -> false;
    private volatile Predicate<AppendEntriesRequest> mayWait = entries -> false;
    private volatile LongSupplier clusterId = () -> 0;
    private volatile ObjLongConsumer<String> leaderStreamClosed = (leader, term) -> {};

    private @Nullable GrpcPort server;

    /** A server in plain text. */
    public RaftRpcServer(String cluster, InetSocketAddress address, Executor executor) {
        this(cluster, address, null, executor, false);
    }

    /** Creates a server with the given credentials. It does not listen yet. */
    public RaftRpcServer(
            String cluster,
            InetSocketAddress address,
            @Nullable TlsCredentials credentials,
            Executor executor,
            boolean logOnDisk) {
        this.loop = new LogLoop(logOnDisk);
        this.cluster = cluster;
        this.credentials = credentials;
        this.address = address;
        this.executor = executor;
        this.appends = new AppendOrder(executor);
    }

    /** The loop on which entries arrive. It ends with this server. */
    public LogLoop loop() {
        return loop;
    }

    /**
     * Handles the heartbeats that pass the test on the event loop. Each linearizable read waits for a heartbeat, so this
     * makes reads faster.
     *
     * @param isQuick whether a heartbeat needs neither the disk nor room in a queue; must not block
     */
    public void handleOnEventLoop(Predicate<AppendEntriesRequest> isQuick) {
        this.isQuick = isQuick;
    }

    /** Handles the entries that pass the test on a thread that may block. The test must not block. */
    public void handleAside(Predicate<AppendEntriesRequest> mayWait) {
        this.mayWait = mayWait;
    }

    /** Refuses the streams of nodes with another cluster id. A node that knows no id refuses none, and is never refused. */
    public void refuseOtherClusters(LongSupplier ownId) {
        this.clusterId = ownId;
    }

    /** Reports the Raft endpoint and term of a leader when one of its streams closes. The listener must not block. */
    public void onLeaderStreamClosed(ObjLongConsumer<String> listener) {
        this.leaderStreamClosed = listener;
    }

    /** Whether a stream is open on which the node with this Raft endpoint has sent entries or heartbeats. */
    public boolean hasStreamOfLeader(String endpoint) {
        return streams.values().stream()
                .map(stream -> stream.sender)
                .anyMatch(sender -> sender != null && sender.endpoint().equals(endpoint));
    }

    /** The Raft endpoint of the leader with the highest term that has a stream to this node. */
    public Optional<String> latestLeader() {
        return streams.values().stream()
                .flatMap(stream -> Optional.ofNullable(stream.sender).stream())
                .max(Comparator.comparingLong(Leader::term))
                .map(leader -> PeerIds.of(leader.endpoint()).getEndpoint().toString());
    }

    /** Begins to listen.
     *
     * @throws IOException if it can't, usually because the port is taken */
    public void listen() throws IOException {
        server = new GrpcPort(
                BoundedListener.forNodes(CONNECTIONS_MAX, loop), address, credentials, LIMITS, (call, path, _) -> {
                    if (!path.equals(RaftStream.METHOD)) {
                        throw GrpcPort.noSuchMethod(path);
                    }
                    return GrpcStreams.server(
                            call, bytes -> Messages.parse(RaftMessages.Frame.parser(), bytes), this::open, () -> {});
                });
    }

    /** Another node has opened a stream. */
    public FrameListener<RaftMessages.Frame> open(FrameStream<RaftMessages.Frame> stream) {
        return new Stream(stream);
    }

    @Override
    public boolean init(Void options) {
        return isStarted();
    }

    @Override
    public void shutdown() {
        GrpcPort running = server;
        if (running != null) {
            running.close();
        }
        votes.shutdownNow();
        loop.close();
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        closedListeners.add(listener);
    }

    @Override
    public void registerProcessor(RpcProcessor<?> processor) {
        processors.put(processor.interest(), processor);
    }

    /** From now on, a request for this processor ends its stream. */
    public void unregisterProcessor(RpcProcessor<?> processor) {
        processors.remove(processor.interest(), processor);
    }

    @Override
    public int boundPort() {
        GrpcPort running = server;
        return running == null ? address.getPort() : running.port();
    }

    @Override
    public boolean isStarted() {
        GrpcPort running = server;
        return running != null && running.isOpen();
    }

    /** Limits the rate of warnings, because a refused node tries again ten times a second. */
    private boolean mayWarnOfStranger() {
        long now = System.nanoTime();
        long last = strangerNanos.get();
        return now - last >= STRANGER_NANOS && strangerNanos.compareAndSet(last, now);
    }

    /** A leader, as its requests name it. */
    private record Leader(String endpoint, long term) {}

    /** One stream of another node. */
    private final class Stream implements FrameListener<RaftMessages.Frame>, Connection {
        private final FrameStream<RaftMessages.Frame> stream;
        private final Outbox<RaftMessages.Message, RaftMessages.Frame> outbox;
        private final Map<String, Object> attributes = new ConcurrentHashMap<>();
        private String remote = "";
        private String lane = "";
        private long remoteClusterId;
        private boolean greeted;
        private boolean over;
        private volatile boolean failed;
        /** Null until the other node has acted as the leader on this stream. */
        private volatile @Nullable Leader sender;

        Stream(FrameStream<RaftMessages.Frame> stream) {
            this.stream = stream;
            this.outbox = new Outbox<>(
                    stream,
                    messages -> RaftMessages.Frame.newBuilder()
                            .addAllMessages(messages)
                            .build(),
                    RaftMessages.Message::getSerializedSize,
                    64);
        }

        @Override
        public void frame(RaftMessages.Frame frame) {
            // This node may have learned its cluster's id since the greeting.
            if (greeted ? !acceptCluster() : !greet(frame)) {
                return;
            }
            for (RaftMessages.Message message : frame.getMessagesList()) {
                if (!failed) {
                    handle(message);
                }
            }
        }

        private boolean greet(RaftMessages.Frame frame) {
            if (!frame.hasHello() || !frame.getHello().getCluster().equals(cluster)) {
                String theirs = frame.getHello().getCluster();
                String rule = theirs.endsWith(ELASTIC) == cluster.endsWith(ELASTIC)
                        ? ""
                        : "; elastic instances and nodes with folders can't be in one cluster";
                if (mayWarnOfStranger()) {
                    LOG.warn("refused a node of cluster \"{}\"; this node belongs to \"{}\"{}", theirs, cluster, rule);
                }
                stream.fail(new StreamFailure(
                        StreamFailure.Kind.REFUSED,
                        "this is cluster \"" + cluster + "\", not \"" + theirs + "\"" + rule));
                return false;
            }
            remote = frame.getHello().getNode();
            lane = frame.getHello().getLane();
            remoteClusterId = frame.getHello().getClusterId();
            if (!acceptCluster()) {
                return false;
            }
            greeted = true;
            Stream old = streams.put(lane + " of " + remote, this);
            if (old != null) {
                old.close();
                old.end();
            }
            return true;
        }

        private boolean acceptCluster() {
            long ours = clusterId.getAsLong();
            if (!ClusterId.differ(remoteClusterId, ours)) {
                return true;
            }
            String why = "node " + remote + " has the cluster id " + ClusterId.text(remoteClusterId)
                    + ", but the node that it called has " + ClusterId.text(ours)
                    + ". They belong to two clusters named \""
                    + cluster + "\". If the cluster was created anew, stop the nodes of the old one, or add them again"
                    + " with --join and an empty data folder. Otherwise correct the addresses of the nodes";
            if (mayWarnOfStranger()) {
                LOG.warn("refused a node of another cluster: {}", why);
            }
            fail(StreamFailure.Kind.REFUSED, why);
            return false;
        }

        private void handle(RaftMessages.Message envelope) {
            Message request;
            try {
                request = RaftMessageCodec.decode(envelope);
            } catch (InvalidProtocolBufferException e) {
                LOG.warn("{} sent invalid data: {}", remote, e.getMessage());
                fail(StreamFailure.Kind.PROTOCOL, String.valueOf(e.getMessage()));
                return;
            }
            RpcProcessor<?> processor = processors.get(request.getClass().getName());
            if (processor == null) {
                fail(StreamFailure.Kind.PROTOCOL, "no handler for " + envelope.getType());
                return;
            }
            Leader known = sender;
            if (request instanceof AppendEntriesRequest append && (known == null || known.term != append.getTerm())) {
                sender = new Leader(append.getServerId(), append.getTerm());
            }
            dispatch(processor, request, envelope.getId());
        }

        private void answer(long id, Message response) {
            outbox.add(RaftMessageCodec.encode(id, true, response));
            if (outbox.bytes() > UNREAD_BYTES_MAX && !failed) {
                LOG.warn("{} does not read its answers; closing its stream", remote);
                fail(StreamFailure.Kind.TOO_SLOW, "the answers are not read");
            }
        }

        private void fail(StreamFailure.Kind kind, String why) {
            failed = true;
            stream.fail(new StreamFailure(kind, why));
        }

        @SuppressWarnings("unchecked") // a processor is registered under the class of its requests
        private <T> void dispatch(RpcProcessor<T> processor, Message request, long id) {
            RpcContext context = new RpcContext() {
                @Override
                public void sendResponse(Object response) {
                    answer(id, (Message) response);
                }

                @Override
                public Connection getConnection() {
                    return Stream.this;
                }

                @Override
                public String getRemoteAddress() {
                    return remote;
                }
            };
            if (lane.equals(RaftStream.VOTE_LANE)) {
                if (request instanceof AppendEntriesRequest heartbeat && isQuick.test(heartbeat)) {
                    processor.handleRequest(context, (T) request);
                } else {
                    votes.execute(() -> processor.handleRequest(context, (T) request));
                }
                return;
            }
            if (request instanceof AppendEntriesRequest entries) {
                // JRaft puts the entries into the queue of its log, and does not wait for that.
                appends.run(() -> processor.handleRequest(context, (T) request), mayWait.test(entries));
                return;
            }
            Executor chosen = processor.executor();
            (chosen == null ? executor : chosen).execute(() -> processor.handleRequest(context, (T) request));
        }

        @Override
        public void ready() {
            outbox.send();
        }

        @Override
        public void closed(StreamFailure why) {
            outbox.close();
            streams.remove(lane + " of " + remote, this);
            end();
            Leader leader = sender;
            if (leader != null) {
                leaderStreamClosed.accept(leader.endpoint(), leader.term);
            }
        }

        private synchronized void end() {
            if (!over) {
                over = true;
                closedListeners.forEach(listener -> listener.onClosed(remote, this));
            }
        }

        // ---- used by JRaft

        @Override
        public @Nullable Object getAttribute(String key) {
            return attributes.get(key);
        }

        @Override
        public void setAttribute(String key, Object value) {
            attributes.put(key, value);
        }

        @Override
        public @Nullable Object setAttributeIfAbsent(String key, Object value) {
            return attributes.putIfAbsent(key, value);
        }

        @Override
        public void close() {
            fail(StreamFailure.Kind.CLOSED, "the connection is closed");
        }
    }
}
