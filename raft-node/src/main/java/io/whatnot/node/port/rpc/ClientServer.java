package io.whatnot.node.port.rpc;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.wire.GrpcStreams;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.access.Passwords.Outcome;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.net.PeerChannels;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the protocol of whatnot.proto to clients. Frames are dealt with on the event loops, which never block. */
public final class ClientServer implements AutoCloseable {
    /** The largest frame that the server accepts from a client. */
    public static final int FRAME_BYTES_MAX = 4 << 20;

    private static final int STREAMS_MAX = 64;
    private static final long CLOSE_MILLIS = 500;

    /**
     * Limits on the number of connections and their idle time.
     *
     * @param connectionsMax the maximum number of open connections
     * @param idleMillis a connection without calls is closed after this time; the client reconnects for its next call
     */
    public record Limits(int connectionsMax, long idleMillis) {
        private static final long IDLE_MILLIS = 60_000;

        /** Returns limits with the given number of connections and an idle time of one minute. */
        public static Limits of(int connectionsMax) {
            return new Limits(connectionsMax, IDLE_MILLIS);
        }
    }

    private final BoundedListener listener;
    private final Server server;

    /**
     * Begins to listen.
     *
     * @param credentials how connections are secured
     * @param cluster the name of the cluster
     * @param nodes the hosts whose nodes may forward operator commands
     * @param gatekeeper checks the credentials of callers
     * @param status supplies the node's status
     * @param found gives an operator's word to the elastic instance; null for other nodes
     * @throws IOException if the address can't be listened at, usually because the port is taken
     */
    public ClientServer(
            InetSocketAddress address,
            ServerCredentials credentials,
            LogLoop log,
            Limits limits,
            Engine engine,
            String cluster,
            NodeHosts nodes,
            Gatekeeper gatekeeper,
            Supplier<V1.StatusReply> status,
            @Nullable Supplier<CompletableFuture<String>> found)
            throws IOException {
        listener = BoundedListener.forClients(limits.connectionsMax, engine::connectionRefused, log);
        FoundCalls founding = new FoundCalls(engine, gatekeeper, status, found);
        try {
            server = GrpcPort.server(listener, address, credentials, FRAME_BYTES_MAX)
                    .maxInboundMetadataSize(Tokens.HEADER_BYTES_MAX)
                    .maxConcurrentCallsPerConnection(STREAMS_MAX)
                    .maxConnectionIdle(limits.idleMillis, TimeUnit.MILLISECONDS)
                    .addStreamTracerFactory(new BrokenStreams(engine))
                    .addStreamTracerFactory(new LoginSize())
                    .intercept(new LoginCalls())
                    // the last interceptor runs first
                    .intercept(new Callers(new Authenticator(cluster, nodes, gatekeeper), gatekeeper))
                    .addService(LimitedMessages.of(
                            new Service(engine, gatekeeper, listener, status, founding).bindService()))
                    .build()
                    .start();
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** The port it listens at. */
    public int port() {
        return server.getPort();
    }

    /** Stops; open streams end. */
    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        listener.close();
    }

    /** Counts the streams that gRPC closes before their data reaches the service. */
    private static final class BrokenStreams extends ServerStreamTracer.Factory {
        private final Engine engine;

        BrokenStreams(Engine engine) {
            this.engine = engine;
        }

        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {
                @Override
                public void streamClosed(Status status) {
                    switch (status.getCode()) {
                        case RESOURCE_EXHAUSTED, INTERNAL, UNKNOWN -> engine.streamBroken();
                        default -> {} // a normal end, or counted where it was closed
                    }
                }
            };
        }
    }

    private static final class Service extends WhatnotGrpc.WhatnotImplBase {
        private final Engine engine;
        private final Gatekeeper gatekeeper;
        private final BoundedListener listener;
        private final Supplier<V1.StatusReply> status;
        private final FoundCalls founding;

        Service(
                Engine engine,
                Gatekeeper gatekeeper,
                BoundedListener listener,
                Supplier<V1.StatusReply> status,
                FoundCalls founding) {
            this.engine = engine;
            this.gatekeeper = gatekeeper;
            this.listener = listener;
            this.status = status;
            this.founding = founding;
        }

        @Override
        public StreamObserver<V1.ControlFrame> control(StreamObserver<V1.ControlReply> replies) {
            Peer peer = Callers.current();
            return GrpcStreams.server(
                    replies, stream -> engine.control(stream, peer), PeerChannels::callingLoop, disconnecting());
        }

        @Override
        public StreamObserver<V1.WatchFrame> watch(StreamObserver<V1.WatchReply> replies) {
            Peer peer = Callers.current();
            return GrpcStreams.server(
                    replies, stream -> engine.watch(stream, peer), PeerChannels::callingLoop, disconnecting());
        }

        /** Returns an action that closes the connection of the call that is starting. */
        private Runnable disconnecting() {
            SocketAddress remote = Callers.remote();
            SocketAddress local = Callers.local();
            return () -> listener.disconnect(local, remote);
        }

        @Override
        public void login(V1.LoginRequest request, StreamObserver<V1.LoginReply> reply) {
            Executor loop = Objects.requireNonNullElse(PeerChannels.callingLoop(), Runnable::run);
            gatekeeper.login(
                    Callers.address(),
                    request.getUser(),
                    request.getAsWritten().isEmpty() ? request.getPassword() : request.getAsWritten(),
                    outcome -> loop.execute(() -> answer(outcome, reply)));
        }

        private static void answer(Outcome outcome, StreamObserver<V1.LoginReply> reply) {
            if (outcome instanceof Outcome.Token token) {
                reply.onNext(V1.LoginReply.newBuilder()
                        .setToken(token.token())
                        .setValid(token.validMillis())
                        .build());
                reply.onCompleted();
            } else if (outcome instanceof Outcome.Wrong wrong) {
                reply.onError(
                        Status.UNAUTHENTICATED.withDescription(wrong.message()).asRuntimeException());
            } else if (outcome instanceof Outcome.NotNow later) {
                reply.onError(
                        Status.UNAVAILABLE.withDescription(later.message()).asRuntimeException());
            }
        }

        @Override
        public void found(V1.FoundRequest request, StreamObserver<V1.FoundReply> reply) {
            founding.answer(Callers.current(), Callers.address(), reply);
        }

        @Override
        public void status(V1.StatusRequest request, StreamObserver<V1.StatusReply> reply) {
            reply.onNext(status.get());
            reply.onCompleted();
        }
    }
}
