package io.whatnot.node.port.etcd.server;

import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.Connections;
import io.whatnot.node.port.etcd.grpc.GrpcMethods;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves a table of methods at one address, by gRPC and as JSON. */
final class EtcdServer implements AutoCloseable {
    private static final long CLOSE_MILLIS = 300;
    private static final long POLL_MILLIS = 5;

    private final Connections connections;
    private final BoundedListener listener;
    private final Channel server;

    /**
     * Begins to listen.
     *
     * @param listener is closed with this server, also if it can't start
     */
    EtcdServer(
            InetSocketAddress address,
            @Nullable SslContext tls,
            BoundedListener listener,
            Connections connections,
            List<EtcdMethod<?>> methods,
            JsonRoutes routes)
            throws IOException {
        this.connections = connections;
        this.listener = listener;
        GrpcMethods grpc = new GrpcMethods(methods);
        ChannelFuture bound = listener.bootstrap(tls)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Front(connections, grpc, routes));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            listener.close();
            throw new IOException("Failed to bind to address " + address, bound.cause());
        }
        this.server = bound.channel();
    }

    /**
     * Returns null without TLS. The server prefers HTTP/2, because a proxy that offers both versions may carry
     * gRPC. A required certificate is demanded for each call, because health checks need none.
     */
    static @Nullable SslContext tls(ServerCredentials credentials) throws IOException {
        if (!(credentials instanceof TlsServerCredentials tls)) {
            return null;
        }
        return NodeTransport.serverTls(tls)
                .clientAuth(ClientAuth.OPTIONAL)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2,
                        ApplicationProtocolNames.HTTP_1_1))
                .build();
    }

    int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Ends the streams with an error after which clients resume them, gives other calls a moment, and closes the sockets. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly(CLOSE_MILLIS);
        connections.endStreams();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS);
        try {
            while (connections.openCalls() > 0 && System.nanoTime() - end < 0) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connections.closeAll();
        listener.close();
    }
}
