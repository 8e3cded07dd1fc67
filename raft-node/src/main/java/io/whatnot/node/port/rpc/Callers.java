package io.whatnot.node.port.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.TokenException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Identifies callers with the {@link Authenticator}. With access control, an unauthenticated call is rejected before
 * any of its messages is read. Only logins are exempt.
 */
final class Callers implements ServerInterceptor {
    private static final Context.Key<Peer> PEER = Context.keyWithDefault("whatnot-peer", Peer.at(Origin.ELSEWHERE));
    private static final Context.Key<SocketAddress> REMOTE = Context.key("whatnot-remote");
    private static final Context.Key<SocketAddress> LOCAL = Context.key("whatnot-local");
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Authenticator authenticator;
    private final Gatekeeper gatekeeper;

    Callers(Authenticator authenticator, Gatekeeper gatekeeper) {
        this.authenticator = authenticator;
        this.gatekeeper = gatekeeper;
    }

    /** The caller of the call that is starting. */
    static Peer current() {
        return PEER.get();
    }

    /** The remote address of the call that is starting; null if there is none. */
    static @Nullable SocketAddress remote() {
        return REMOTE.get();
    }

    /** The same for this node's address. */
    static @Nullable SocketAddress local() {
        return LOCAL.get();
    }

    /** The remote address without the port; empty if there is none. */
    static String address() {
        return text(remote());
    }

    @Override
    public <Q, P> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, P> call, Metadata headers, ServerCallHandler<Q, P> next) {
        SocketAddress socket = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        Peer peer;
        try {
            peer = authenticator.identify(
                    socket instanceof InetSocketAddress inet ? inet.getAddress() : null,
                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
                    headers.get(AUTHORIZATION));
            if (!LoginCalls.isLogin(call)) {
                authenticator.requireKnown(peer);
            }
            if (call.getMethodDescriptor()
                    .getFullMethodName()
                    .equals(WhatnotGrpc.getStatusMethod().getFullMethodName())) {
                authenticator.requireAccount(peer); // the engine checks the other calls
            }
        } catch (TokenException e) {
            gatekeeper.refused(text(socket), e);
            call.close(Status.UNAUTHENTICATED.withDescription(e.getMessage()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        SocketAddress local = call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        Context context = Context.current().withValues(PEER, peer, REMOTE, socket, LOCAL, local);
        return Contexts.interceptCall(context, call, headers, next);
    }

    private static String text(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
    }
}
