package io.whatnot.core.wire;

import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A wire over gRPC, with one channel per endpoint. The caller supplies the channel factory. */
public final class GrpcWire implements Wire {
    /** The deadline of a status call. The caller may time out earlier. */
    private static final long STATUS_MILLIS_MAX = 60_000;

    private final Function<String, ManagedChannel> connect;
    private final Supplier<@Nullable Executor> callingLoop;
    private final @Nullable Tokens tokens;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * Creates a wire that uses the caller's channels.
     *
     * @param connect opens a channel on which gRPC calls back without changing threads
     * @param callingLoop returns the current thread's event loop, or null if it has none
     */
    public GrpcWire(Function<String, ManagedChannel> connect, Supplier<@Nullable Executor> callingLoop) {
        this(connect, callingLoop, null);
    }

    /** Creates a wire that sends a token with each call. */
    public GrpcWire(
            Function<String, ManagedChannel> connect,
            Supplier<@Nullable Executor> callingLoop,
            @Nullable Tokens tokens) {
        this.connect = connect;
        this.callingLoop = callingLoop;
        this.tokens = tokens;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        ManagedChannel channel = channel(endpoint);
        Bearer bearer = bearer(channel);
        return GrpcStreams.client(
                stub(channel, bearer)::control, replacing(endpoint, channel, bearer, listener), callingLoop);
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        ManagedChannel channel = channel(endpoint);
        Bearer bearer = bearer(channel);
        return GrpcStreams.client(
                stub(channel, bearer)::watch, replacing(endpoint, channel, bearer, listener), callingLoop);
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        CompletableFuture<V1.StatusReply> reply = new CompletableFuture<>();
        ManagedChannel channel = channel(endpoint);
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
                StreamFailure failure = GrpcFailures.of(error);
                reply.completeExceptionally(new IllegalStateException(
                        (bearer == null ? failure : bearer.judged(failure)).message(), error));
            }

            @Override
            public void onCompleted() {
                reply.completeExceptionally(new IllegalStateException("the node sent no status"));
            }
        };
        Context.ROOT.run(() -> stub.status(V1.StatusRequest.getDefaultInstance(), observer));
        return reply;
    }

    private @Nullable Bearer bearer(ManagedChannel channel) {
        return tokens == null ? null : new Bearer(tokens, channel);
    }

    private static WhatnotGrpc.WhatnotStub stub(ManagedChannel channel, @Nullable Bearer bearer) {
        WhatnotGrpc.WhatnotStub stub = WhatnotGrpc.newStub(channel);
        return bearer == null ? stub : stub.withCallCredentials(bearer);
    }

    private ManagedChannel channel(String endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(endpoint, connect);
        // The caller has decided to connect now, so skip gRPC's own reconnect backoff.
        channel.resetConnectBackoff();
        return channel;
    }

    /**
     * Wraps a listener so that the next stream gets a new channel after a gRPC panic. A channel panics on an unexpected
     * exception, such as a failure to create a thread, and then refuses all calls. The bearer, if any, decides whether
     * a new token may help.
     */
    private <T> FrameListener<T> replacing(
            String endpoint, ManagedChannel channel, @Nullable Bearer bearer, FrameListener<T> listener) {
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
                if (why.kind() == StreamFailure.Kind.PROTOCOL
                        && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
                        && channels.remove(endpoint, channel)) {
                    channel.shutdownNow();
                }
                listener.closed(bearer == null ? why : bearer.judged(why));
            }
        };
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }
}
