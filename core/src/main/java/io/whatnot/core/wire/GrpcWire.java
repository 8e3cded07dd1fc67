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

/** A wire over gRPC: one channel for each endpoint, made by whoever knows how to. */
public final class GrpcWire implements Wire {
    /** Whoever asks for a status may give up before. */
    private static final long STATUS_MILLIS_MAX = 60_000;

    private final Function<String, ManagedChannel> connect;
    private final Supplier<@Nullable Executor> callingLoop;
    private final @Nullable Tokens tokens;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * A wire over channels of the caller's.
     *
     * @param connect opens a channel on which gRPC calls back without changing threads
     * @param callingLoop tells the event loop that the current thread belongs to; null if it belongs to none
     */
    public GrpcWire(Function<String, ManagedChannel> connect, Supplier<@Nullable Executor> callingLoop) {
        this(connect, callingLoop, null);
    }

    /** The same, that shows a token with each call. */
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
                reply.completeExceptionally(new IllegalStateException("no status came"));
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
        // Whoever opens a stream has decided to try now; gRPC's own pause between attempts is not for us.
        channel.resetConnectBackoff();
        return channel;
    }

    /**
     * A channel in which an unexpected exception was thrown, for want of a thread perhaps, refuses all calls from then on: gRPC
     * calls that panic. The next stream gets a new channel. If there is a bearer, it says whether another token may help.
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
