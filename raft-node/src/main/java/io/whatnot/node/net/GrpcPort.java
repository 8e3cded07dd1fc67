package io.whatnot.node.net;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.ServerTransportFilter;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.whatnot.core.wire.plain.PlainConnection;
import io.whatnot.core.wire.plain.PlainServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prepares a gRPC server on a {@link BoundedListener}, with plain frames. The {@link Reception} does its TLS. */
public final class GrpcPort {
    /** A connection that is idle for this time gets a ping. It is closed if no answer comes in the same time. */
    private static final long KEEP_ALIVE_SECONDS = 5;

    private GrpcPort() {}

    /**
     * Returns a server that calls back on the event loops. The caller adds its services.
     *
     * @param frameBytesMax the largest message that it accepts
     * @throws IOException if TLS can't be set up
     */
    public static NettyServerBuilder server(
            BoundedListener listener, InetSocketAddress address, ServerCredentials credentials, int frameBytesMax)
            throws IOException {
        return NettyServerBuilder.forAddress(address)
                .channelFactory(listener.receiving(tls(credentials), true))
                .bossEventLoopGroup(listener.loops())
                .workerEventLoopGroup(Reception.keepingLoops())
                // The pings do its job. Setting it logs a warning if gRPC's greeting has found the connection closed.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .addTransportFilter(describing(listener))
                .intercept(new PlainServer(frameBytesMax)) // the first interceptor runs last
                .directExecutor()
                .maxInboundMessageSize(frameBytesMax)
                .handshakeTimeout(Reception.SECONDS_MAX, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    private static @Nullable SslContext tls(ServerCredentials credentials) throws IOException {
        if (!(credentials instanceof TlsServerCredentials tls)) {
            return null;
        }
        return GrpcSslContexts.configure(NodeTransport.serverTls(tls))
                .clientAuth(
                        switch (tls.getClientAuth()) {
                            case NONE -> ClientAuth.NONE;
                            case OPTIONAL -> ClientAuth.OPTIONAL;
                            case REQUIRE -> ClientAuth.REQUIRE;
                        })
                .build();
    }

    /** Tells the calls of a connection what the reception has set up. */
    private static ServerTransportFilter describing(BoundedListener listener) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes known) {
                Channel connection = listener.connection(
                        known.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), known.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                if (connection == null) { // its calls must not pass for ones without TLS
                    throw new IllegalStateException("the connection has closed");
                }
                Attributes.Builder all = known.toBuilder();
                SslHandler tls = connection.pipeline().get(SslHandler.class);
                if (tls != null) {
                    all.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
                }
                PlainConnection plain = connection.pipeline().get(PlainConnection.class);
                if (plain != null) {
                    all.set(PlainServer.CONNECTION, plain);
                }
                return all.build();
            }
        };
    }
}
