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
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.plain.Allocators;
import io.whatnot.core.wire.plain.PlainConnection;
import io.whatnot.core.wire.plain.PlainServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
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
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address);
        Allocators.configure(builder::withChildOption);
        return builder.channelFactory(listener.receiving(tls(credentials), true, CurrentSecret.hasList(credentials)))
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
        ClientAuth clients = switch (tls.getClientAuth()) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRE -> ClientAuth.REQUIRE;
        };
        return OpenSsl.isAvailable()
                ? GrpcSslContexts.configure(NodeTransport.serverTls(tls))
                        .clientAuth(clients)
                        .build()
                : tlsOfJdk(tls, clients);
    }

    /** What gRPC would configure. Netty's builder first tests the JDK with an encrypted key store, which slows down a start. */
    private static SslContext tlsOfJdk(TlsServerCredentials tls, ClientAuth clients) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    tls.getKeyManagers().toArray(KeyManager[]::new),
                    tls.getTrustManagers().toArray(TrustManager[]::new),
                    null);
            ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2);
            return new JdkSslContext(
                    context,
                    false,
                    Http2SecurityUtil.CIPHERS,
                    SupportedCipherSuiteFilter.INSTANCE,
                    http2,
                    clients,
                    null,
                    false);
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java can't set up TLS: " + e.getMessage(), e);
        }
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
