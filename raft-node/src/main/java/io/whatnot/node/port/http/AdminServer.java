package io.whatnot.node.port.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Wire;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.NodeTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's HTTP server. It accepts {@link #CONNECTIONS_MAX} connections and handles one request at a time on each. It
 * closes a connection that is idle for a minute, or whose request takes more than 10 s to arrive. It is secured in the
 * same way as the client port, but health checks never need a certificate.
 */
public final class AdminServer implements AutoCloseable {
    /** The maximum number of open connections. Further connections are closed. */
    static final int CONNECTIONS_MAX = 1_000;

    /** The maximum number of connections from one address, so that health checks are always answered. */
    static final int CONNECTIONS_MAX_OF_ADDRESS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int SILENT_SECONDS_MAX = 60;

    /**
     * The parts of the node that the server uses.
     *
     * @param status supplies this node's status
     * @param peers used to request the status of other nodes
     * @param hosts the hosts of the nodes
     */
    public record Node(
            String cluster,
            Engine engine,
            Supplier<V1.StatusReply> status,
            Wire peers,
            Gatekeeper gatekeeper,
            NodeHosts hosts) {}

    private final BoundedListener listener;
    private final Metrics metrics;
    private final Routes routes;
    private final Channel channel;
    private final Future<?> sampling;

    /**
     * Begins to listen.
     *
     * @param credentials how connections are secured
     * @throws IOException if the address can't be listened at, usually because the port is taken
     */
    public AdminServer(InetSocketAddress address, @Nullable TlsCredentials credentials, Node node) throws IOException {
        TlsContext tls = NodeTransport.withHealthChecks(credentials);
        this.routes = new Routes(
                new Authenticator(node.cluster, node.hosts, node.gatekeeper),
                node.gatekeeper,
                new OwnHosts(address.getHostString(), node.hosts::names),
                credentials != null && credentials.isStrict(),
                node.engine.unread());
        this.metrics = new Metrics(node.engine, node.status);
        new HealthChecks(node.engine, node.status).addTo(routes);
        metrics.addTo(routes);
        new Api(node.engine, node.status, node.peers, node.gatekeeper).addTo(routes);
        Console.addTo(routes);
        Activity activity = new Activity(System::nanoTime);
        activity.addTo(routes, node.status);
        this.listener = BoundedListener.forHttp(CONNECTIONS_MAX, CONNECTIONS_MAX_OF_ADDRESS);
        ChannelFuture bound = listener.bootstrap()
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        prepare(connection, tls);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            listener.close();
            metrics.close();
            throw new IOException(String.valueOf(bound.cause().getMessage()), bound.cause());
        }
        this.channel = bound.channel();
        this.sampling = activity.start(channel.eventLoop(), node.engine::status);
    }

    private void prepare(Channel connection, @Nullable TlsContext tls) {
        if (tls != null) {
            tls.secure(connection);
        }
        connection
                .pipeline()
                .addLast(new ReadTimeoutHandler(SILENT_SECONDS_MAX))
                .addLast(new RequestDeadline())
                .addLast(decoders())
                .addLast(new FlowControlHandler()) // queues pipelined requests while reading is paused
                .addLast(new Requests());
    }

    /** The handlers that turn the bytes of one connection into whole requests. */
    static ChannelHandler[] decoders() {
        return new ChannelHandler[] {
            RequestLimits.codec(),
            new PipelineLimit(),
            new HttpObjectAggregator(BODY_BYTES_MAX, /* closeOnExpectationFailed= */ true)
        };
    }

    /** The port that it listens at. */
    public int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    /** Stops; connections are closed. */
    @Override
    public void close() {
        sampling.cancel(false);
        channel.close().awaitUninterruptibly();
        listener.close();
        metrics.close();
    }

    /** Whether the failure comes from the client or the network rather than from a bug. */
    static boolean isByOtherEnd(Throwable cause) {
        return cause instanceof IOException || cause instanceof ChannelException || cause instanceof CodecException;
    }

    /** Closes a connection that has failed. Only a bug is worth a stack trace in the log. */
    static void closeAfter(ChannelHandlerContext context, Throwable cause) {
        if (isByOtherEnd(cause)) {
            LOG.debug("an HTTP connection was closed after an error: {}", cause.toString());
        } else {
            LOG.error("an HTTP request failed because of a bug. Please report it", cause);
        }
        context.close();
    }

    private final class Requests extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            context.pipeline().get(RequestDeadline.class).met();
            routes.answer(context.channel(), request);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            closeAfter(context, cause);
        }
    }
}
