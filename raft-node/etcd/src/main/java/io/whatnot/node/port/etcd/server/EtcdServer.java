package io.whatnot.node.port.etcd.server;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.Connections;
import io.whatnot.node.port.etcd.grpc.EtcdService;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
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
            @Nullable TlsContext tls,
            BoundedListener listener,
            Connections connections,
            List<EtcdMethod<?>> methods,
            JsonRoutes routes)
            throws IOException {
        this.connections = connections;
        this.listener = listener;
        Map<String, EtcdMethod<?>> grpc = EtcdService.byPath(methods);
        try {
            this.server = listener.listen(
                    address, tls, channel -> channel.pipeline().addLast(new Front(connections, grpc, routes)));
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Returns null without TLS. The server prefers HTTP/2, because a proxy that offers both versions may carry gRPC. */
    static @Nullable TlsContext tls(@Nullable TlsCredentials credentials) throws IOException {
        return NodeTransport.withHealthChecks(
                credentials, ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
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
