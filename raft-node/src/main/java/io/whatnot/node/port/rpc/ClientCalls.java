package io.whatnot.node.port.rpc;

import com.google.protobuf.Message;
import io.netty.handler.codec.http2.Http2Headers;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.ServerCall;
import io.whatnot.core.grpc.Service;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.grpc.UnaryRequest;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.GrpcStreams;
import io.whatnot.core.wire.Methods;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.TokenException;
import io.whatnot.node.net.GrpcPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Begins the calls of whatnot.proto. With access control, it refuses an unauthenticated call before it reads any of its messages. */
record ClientCalls(
        Engine engine,
        Authenticator authenticator,
        Gatekeeper gatekeeper,
        StatusCalls status,
        LoginCalls logins,
        FoundCalls founding)
        implements Service {
    private static final Set<String> METHODS =
            Set.of(Methods.CONTROL, Methods.WATCH, Methods.STATUS, Methods.LOGIN, Methods.FOUND);

    /** Leaves room for the fields of later versions. */
    private static final int EMPTY_REQUEST_BYTES_MAX = 1 << 10;

    @Override
    public ServerCall.Listener begin(ServerCall call, String path, Http2Headers headers) throws StatusException {
        if (!METHODS.contains(path)) {
            throw GrpcPort.noSuchMethod(path);
        }
        InetAddress remote = ((InetSocketAddress) call.connection().socket().remoteAddress()).getAddress();
        String address = remote.getHostAddress();
        Peer peer;
        try {
            peer = authenticator.identify(
                    remote, call.connection().tls(), Objects.toString(headers.get("authorization"), null));
            if (!path.equals(Methods.LOGIN)) {
                authenticator.requireKnown(peer);
            }
            if (path.equals(Methods.STATUS)) {
                authenticator.requireAccount(peer); // the engine checks the other calls
            }
        } catch (TokenException e) {
            gatekeeper.refused(address, e);
            throw new StatusException(Code.UNAUTHENTICATED, String.valueOf(e.getMessage()));
        }
        return switch (path) {
            case Methods.CONTROL ->
                stream(
                        call,
                        V1.ControlFrame.getDefaultInstance(),
                        (FrameStream<V1.ControlReply> replies) -> engine.control(replies, peer));
            case Methods.WATCH ->
                stream(
                        call,
                        V1.WatchFrame.getDefaultInstance(),
                        (FrameStream<V1.WatchReply> replies) -> engine.watch(replies, peer));
            case Methods.LOGIN -> logins.begin(call, address);
            case Methods.STATUS -> withEmptyRequest(call, _ -> status.answer(call::reply));
            default -> withEmptyRequest(call, _ -> founding.answer(peer, address, call::reply, call::end));
        };
    }

    /** A call keeps its request until the client ends its side, so large ones could fill the heap. */
    private static ServerCall.Listener withEmptyRequest(ServerCall call, UnaryRequest.Handler handler) {
        call.limitMessages(EMPTY_REQUEST_BYTES_MAX);
        return new UnaryRequest(call, handler);
    }

    private <Q extends Message, P extends Message> ServerCall.Listener stream(
            ServerCall call, Q prototype, Function<FrameStream<P>, FrameListener<Q>> open) {
        return GrpcStreams.server(call, bytes -> GrpcPort.parse(prototype, bytes), open, engine::streamBroken);
    }
}
