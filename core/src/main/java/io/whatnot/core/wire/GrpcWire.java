package io.whatnot.core.wire;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.UnaryReply;
import io.whatnot.core.protocol.v1.V1;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A wire over gRPC, with one channel per endpoint. The caller supplies the channel factory. */
public final class GrpcWire implements Wire {
    /** The largest frame that a node sends. */
    public static final int FRAME_BYTES_MAX = 16 << 20;

    /** For all connections to nodes. Nodes of 0.7 permit a ping a second. */
    public static final ConnectionLimits LIMITS =
            new ConnectionLimits(0, 4 << 20, 8 << 10, FRAME_BYTES_MAX, 10_000, TimeUnit.MINUTES.toMillis(30));

    /** The deadline of a status call. The caller may time out earlier. */
    private static final long STATUS_MILLIS_MAX = 60_000;

    /** If a connection answers no probe in this time, a status call is repeated on a new connection. */
    private static final long STATUS_SILENT_MILLIS = 1_000;

    private final Function<String, GrpcChannel> open;
    private final @Nullable Tokens tokens;

    /** Adds to a failure what only the owner of the connections knows. */
    private final UnaryOperator<StreamFailure> explained;

    private final Map<String, GrpcChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Creates a wire that gets its channel to each endpoint from the function. */
    public GrpcWire(Function<String, GrpcChannel> open) {
        this(open, null, UnaryOperator.identity());
    }

    /** Creates a wire that sends a token with each call. */
    public GrpcWire(
            Function<String, GrpcChannel> open, @Nullable Tokens tokens, UnaryOperator<StreamFailure> explained) {
        this.open = open;
        this.tokens = tokens;
        this.explained = explained;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        return stream(endpoint, Methods.CONTROL, V1.ControlReply.parser(), listener);
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return stream(endpoint, Methods.WATCH, V1.WatchReply.parser(), listener);
    }

    private <Q extends MessageLite, P> FrameStream<Q> stream(
            String endpoint, String method, Parser<P> replies, FrameListener<P> listener) {
        GrpcChannel channel = channel(endpoint);
        Bearer bearer = new Bearer(tokens, channel);
        return GrpcStreams.client(
                channel, method, replies, listener, bearer::start, why -> bearer.judged(explained.apply(why)));
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        CompletableFuture<V1.StatusReply> reply = new CompletableFuture<>();
        GrpcChannel channel = channel(endpoint);
        channel.ifSilent(STATUS_SILENT_MILLIS, () -> {
            if (!reply.isDone()) {
                channel.replaceConnection();
                askForStatus(channel, reply); // the first call stays open, in case the node is only slow
            }
        });
        askForStatus(channel, reply);
        return reply;
    }

    private void askForStatus(GrpcChannel channel, CompletableFuture<V1.StatusReply> reply) {
        var _ = call(
                        channel,
                        Methods.STATUS,
                        V1.StatusRequest.getDefaultInstance(),
                        V1.StatusReply.parser(),
                        STATUS_MILLIS_MAX)
                .whenComplete((status, failure) -> {
                    if (failure == null) {
                        reply.complete(status);
                    } else {
                        reply.completeExceptionally(new IllegalStateException(
                                explained.apply(GrpcFailures.of(failure)).message(), failure));
                    }
                });
    }

    @Override
    public CompletableFuture<V1.FoundReply> found(String endpoint, long timeoutMillis) {
        return call(
                channel(endpoint),
                Methods.FOUND,
                V1.FoundRequest.getDefaultInstance(),
                V1.FoundReply.parser(),
                timeoutMillis);
    }

    private <P> CompletableFuture<P> call(
            GrpcChannel channel, String method, MessageLite request, Parser<P> replies, long millis) {
        return UnaryReply.call(channel, method, request, replies, millis, new Bearer(tokens, channel)::start);
    }

    @Override
    public void keepConnection(String endpoint) {
        channel(endpoint).keepConnection();
    }

    @Override
    public void replaceConnection(String endpoint) {
        GrpcChannel channel = channels.get(endpoint);
        if (channel != null) {
            channel.replaceConnection();
        }
    }

    private GrpcChannel channel(String endpoint) {
        if (!channels.containsKey(endpoint)) {
            closeAbandoned();
        }
        GrpcChannel channel = channels.computeIfAbsent(endpoint, open);
        if (closed) {
            channel.close();
        }
        return channel;
    }

    /** Otherwise the channels to former nodes pile up when addresses change, and keep trying to connect. */
    private void closeAbandoned() {
        channels.forEach((endpoint, channel) -> {
            if (channel.isAbandoned() && channels.remove(endpoint, channel)) {
                channel.close();
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(GrpcChannel::close);
    }
}
