package io.whatnot.core.wire;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.time.Scheduler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A wire over gRPC, with one channel per endpoint. The caller supplies the channel factory. */
public final class GrpcWire implements Wire {
    /** The deadline of a status call. The caller may time out earlier. */
    private static final long STATUS_MILLIS_MAX = 60_000;

    /** If a connection answers no probe in this time, a status call is repeated on a new connection. */
    private static final long STATUS_SILENT_MILLIS = 1_000;

    private final Function<String, NodeChannel> open;
    private final Supplier<@Nullable Executor> callingLoop;
    private final @Nullable Tokens tokens;
    /** Adds to a failure what only the owner of the connections knows. */
    private final UnaryOperator<StreamFailure> explained;

    private final Map<String, NodeChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * Creates a wire that uses the caller's channels.
     *
     * @param connect opens a channel on which gRPC calls back without changing threads
     * @param callingLoop returns the current thread's event loop, or null if it has none
     */
    public GrpcWire(Function<String, ManagedChannel> connect, Supplier<@Nullable Executor> callingLoop) {
        this(connect, callingLoop, null, UnaryOperator.identity());
    }

    /** Creates a wire that sends a token with each call. */
    public GrpcWire(
            Function<String, ManagedChannel> connect,
            Supplier<@Nullable Executor> callingLoop,
            @Nullable Tokens tokens,
            UnaryOperator<StreamFailure> explained) {
        this(
                tokens,
                endpoint -> NodeChannel.unchecked(() -> connect.apply(endpoint), System::nanoTime),
                callingLoop,
                explained);
    }

    GrpcWire(
            @Nullable Tokens tokens,
            Function<String, NodeChannel> open,
            Supplier<@Nullable Executor> callingLoop,
            UnaryOperator<StreamFailure> explained) {
        this.explained = explained;
        this.open = open;
        this.callingLoop = callingLoop;
        this.tokens = tokens;
    }

    /** Returns a node's wire to the other nodes. It ends the streams of a dead connection by itself. */
    public static GrpcWire checked(
            Function<String, ManagedChannel> connect, Supplier<@Nullable Executor> callingLoop, Scheduler scheduler) {
        return new GrpcWire(
                null,
                endpoint -> NodeChannel.checked(() -> connect.apply(endpoint), scheduler, () -> {}),
                callingLoop,
                UnaryOperator.identity());
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        NodeChannel channel = channel(endpoint);
        Bearer bearer = bearer(channel);
        return GrpcStreams.client(stub(channel, bearer)::control, judging(bearer, listener), callingLoop);
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        NodeChannel channel = channel(endpoint);
        Bearer bearer = bearer(channel);
        return GrpcStreams.client(stub(channel, bearer)::watch, judging(bearer, listener), callingLoop);
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        CompletableFuture<V1.StatusReply> reply = new CompletableFuture<>();
        NodeChannel channel = channel(endpoint);
        channel.ifSilent(STATUS_SILENT_MILLIS, () -> {
            if (!reply.isDone()) {
                channel.replaceConnection();
                askForStatus(channel, reply); // the first call stays open, in case the node is only slow
            }
        });
        askForStatus(channel, reply);
        return reply;
    }

    private void askForStatus(NodeChannel channel, CompletableFuture<V1.StatusReply> reply) {
        Bearer bearer = bearer(channel);
        WhatnotGrpc.WhatnotStub stub =
                stub(channel, bearer).withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS);
        StreamObserver<V1.StatusReply> observer = new StreamObserver<>() {
            @Override
            public void onNext(V1.StatusReply value) {
                reply.complete(value);
            }

            @Override
            public void onError(Throwable error) {
                reply.completeExceptionally(new IllegalStateException(
                        explained.apply(GrpcFailures.of(error)).message(), error));
            }

            @Override
            public void onCompleted() {
                reply.completeExceptionally(new IllegalStateException("the node sent no status"));
            }
        };
        Leftovers.runWithoutThreadLocals(
                () -> Context.ROOT.run(() -> stub.status(V1.StatusRequest.getDefaultInstance(), observer)));
    }

    @Override
    public CompletableFuture<V1.FoundReply> found(String endpoint, long timeoutMillis) {
        CompletableFuture<V1.FoundReply> reply = new CompletableFuture<>();
        NodeChannel channel = channel(endpoint);
        WhatnotGrpc.WhatnotStub stub =
                stub(channel, bearer(channel)).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        StreamObserver<V1.FoundReply> observer = new StreamObserver<>() {
            @Override
            public void onNext(V1.FoundReply value) {
                reply.complete(value);
            }

            @Override
            public void onError(Throwable error) {
                reply.completeExceptionally(error);
            }

            @Override
            public void onCompleted() {
                reply.completeExceptionally(new IllegalStateException("the node sent no answer"));
            }
        };
        Leftovers.runWithoutThreadLocals(
                () -> Context.ROOT.run(() -> stub.found(V1.FoundRequest.getDefaultInstance(), observer)));
        return reply;
    }

    @Override
    public void keepConnection(String endpoint) {
        channel(endpoint).keepConnection();
    }

    @Override
    public void replaceConnection(String endpoint) {
        NodeChannel channel = channels.get(endpoint);
        if (channel != null) {
            channel.replaceConnection();
        }
    }

    private @Nullable Bearer bearer(NodeChannel channel) {
        return tokens == null ? null : new Bearer(tokens, channel);
    }

    private static WhatnotGrpc.WhatnotStub stub(NodeChannel channel, @Nullable Bearer bearer) {
        WhatnotGrpc.WhatnotStub stub = WhatnotGrpc.newStub(channel);
        return bearer == null ? stub : stub.withCallCredentials(bearer);
    }

    private NodeChannel channel(String endpoint) {
        if (!channels.containsKey(endpoint)) {
            closeAbandoned();
        }
        NodeChannel channel = channels.computeIfAbsent(endpoint, open);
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

    /** Lets the bearer, if any, decide whether a new token may help after a stream has ended. */
    private <T> FrameListener<T> judging(@Nullable Bearer bearer, FrameListener<T> listener) {
        return new FrameListener<>() {
            @Override
            public void frame(T frame) {
                listener.frame(frame);
            }

            @Override
            public void ready() {
                listener.ready();
            }

            @Override
            public void closed(StreamFailure why) {
                StreamFailure whole = explained.apply(why);
                listener.closed(bearer == null ? whole : bearer.judged(whole));
            }
        };
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(NodeChannel::close);
    }
}
