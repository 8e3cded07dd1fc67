package io.whatnot.node.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.EventExecutor;
import io.whatnot.core.grpc.TlsContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a limited number of connections. A connection over the limit is closed, and only a few of them are {@linkplain Refusals
 * told why}. So existing connections are not affected, and the process never runs out of file descriptors.
 */
public final class BoundedListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BoundedListener.class);

    private static final String CLIENTS = "clients";
    private static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WARN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String whose;
    private final int connectionsMax;
    private final int connectionsMaxOfAddress;
    private final Runnable refused;
    private final Reception.Placement placement;
    private final AtomicInteger connections = new AtomicInteger();
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    /** The number of connections from each address. */
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    private final AtomicLong warnNanos = new AtomicLong(System.nanoTime() - WARN_NANOS);

    /** The loops on which it has listened. */
    private final List<EventExecutor> listening = new CopyOnWriteArrayList<>();

    private final Sockets sockets;
    private final EventLoopGroup loops;
    private final Runnable releaseLoops;

    /**
     * Creates the event loops for the gRPC server of clients. It does not bind a port.
     *
     * @param connectionsMax the most connections at once
     * @param refused called for each connection that is over the limit
     */
    public static BoundedListener forClients(int connectionsMax, Runnable refused, LogLoop log) {
        return sharing(log, CLIENTS, connectionsMax, refused);
    }

    /** The same for the server of etcd's clients. */
    public static BoundedListener forEtcd(int connectionsMax, Runnable refused, LogLoop log) {
        return sharing(log, "etcd", connectionsMax, refused);
    }

    private static BoundedListener sharing(LogLoop log, String whose, int connectionsMax, Runnable refused) {
        Reception.Placement placement = new Reception.Placement(log::placeFor, false);
        return withOwnLoops(whose, Sockets.available(), placement, connectionsMax, connectionsMax, refused);
    }

    /** The same for the server of other nodes. It runs on the {@link PeerLoop}, except for the connections with entries. */
    public static BoundedListener forNodes(int connectionsMax, LogLoop log) {
        PeerLoop loops = new PeerLoop();
        return new BoundedListener(
                "nodes",
                Sockets.available(),
                loops.loop(),
                loops::close,
                new Reception.Placement(_ -> log.loop(), true),
                connectionsMax,
                connectionsMax,
                () -> {});
    }

    /**
     * The same for an HTTP server, which pauses reading while it answers. It uses the JDK's sockets: native ones ignore the
     * pause when the client ends its output, and close the connection before the answers are sent.
     *
     * @param connectionsMaxOfAddress the most connections from one address
     */
    public static BoundedListener forHttp(int connectionsMax, int connectionsMaxOfAddress) {
        return withOwnLoops(
                "http",
                Sockets.JDK,
                new Reception.Placement(_ -> null, false),
                connectionsMax,
                connectionsMaxOfAddress,
                () -> {});
    }

    private static BoundedListener withOwnLoops(
            String whose,
            Sockets sockets,
            Reception.Placement placement,
            int connectionsMax,
            int connectionsMaxOfAddress,
            Runnable refused) {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() - 1); // the log's loop has a core too
        EventLoopGroup loops = sockets.eventLoops(count, "whatnot-" + whose + "-io");
        Runnable release = () -> loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        return new BoundedListener(
                whose, sockets, loops, release, placement, connectionsMax, connectionsMaxOfAddress, refused);
    }

    private BoundedListener(
            String whose,
            Sockets sockets,
            EventLoopGroup loops,
            Runnable releaseLoops,
            Reception.Placement placement,
            int connectionsMax,
            int connectionsMaxOfAddress,
            Runnable refused) {
        this.whose = whose;
        this.sockets = sockets;
        this.connectionsMaxOfAddress = connectionsMaxOfAddress;
        this.connectionsMax = connectionsMax;
        this.refused = refused;
        this.loops = loops;
        this.releaseLoops = releaseLoops;
        this.placement = placement;
    }

    /** A Netty server that uses this listener, and gets its connections at once. */
    public ServerBootstrap bootstrap() {
        ChannelFactory<ServerChannel> factory =
                () -> serverChannel((connection, server) -> server.fireChannelRead(connection), BoundedListener::drop);
        return new ServerBootstrap().channelFactory(factory).group(loops);
    }

    /**
     * Binds a port whose connections come through a {@link Reception}: after TLS, and with four bytes at least.
     *
     * @param tls null for plain text
     * @param server adds its handlers to a connection
     * @return the listening socket
     */
    public Channel listen(InetSocketAddress address, @Nullable TlsContext tls, Consumer<Channel> server)
            throws IOException {
        boolean hasListOfKeys = tls != null && tls.credentials().recheckMillis() > 0;
        Reception reception = new Reception(new FailedHandshakes(whose, hasListOfKeys), tls, loops, placement, server);
        Consumer<Channel> refusal = whose.equals(CLIENTS) ? new Refusals(tls, loops)::refuse : BoundedListener::drop;
        ChannelFactory<ServerChannel> factory =
                () -> serverChannel((connection, _) -> reception.receive(connection), refusal);
        ChannelFuture bound = new ServerBootstrap()
                .channelFactory(factory)
                .group(loops)
                .childHandler(new ChannelInboundHandlerAdapter()) // Netty demands one, though no connection reaches it
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("Failed to bind to address " + address, bound.cause());
        }
        return bound.channel();
    }

    private static void drop(Channel connection) {
        connection.unsafe().closeForcibly();
    }

    /** How many connections there are. */
    public int connections() {
        return connections.get();
    }

    /** Closes the remaining connections, and releases the event loops. Call it after the server is closed. */
    @Override
    public void close() {
        long endNanos = System.nanoTime() + CLOSE_NANOS;
        for (ChannelFuture closed : channels.stream().map(Channel::close).toList()) {
            if (!closed.channel().eventLoop().inEventLoop()) {
                closed.awaitUninterruptibly(Math.max(0, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        }
        listening.forEach(BoundedListener::awaitSelection);
        releaseLoops.run();
    }

    /** The JDK frees the port of a closed channel only when its loop selects the next time. */
    private static void awaitSelection(EventExecutor loop) {
        if (!loop.inEventLoop() && !loop.isShuttingDown()) {
            loop.submit(() -> {}).awaitUninterruptibly(1, TimeUnit.SECONDS);
            loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
    }

    /** Whether the limits allow this connection. */
    private boolean admits(Channel channel) {
        SocketAddress remote = channel.remoteAddress();
        if (remote == null) { // already closed
            return false;
        }
        InetAddress address = ((InetSocketAddress) remote).getAddress();
        int ofAddress = byAddress.merge(address, 1, Integer::sum);
        if (connections.incrementAndGet() <= connectionsMax && ofAddress <= connectionsMaxOfAddress) {
            channels.add(channel);
            channel.closeFuture().addListener(closed -> {
                channels.remove(channel);
                leave(address);
            });
            return true;
        }
        leave(address);
        refused.run();
        long now = System.nanoTime();
        long last = warnNanos.get();
        if (now - last >= WARN_NANOS && warnNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "refused a connection of {} from {}: there can be at most {} connections, and at most {} from one address",
                    whose,
                    address.getHostAddress(),
                    connectionsMax,
                    connectionsMaxOfAddress);
        }
        return false;
    }

    private void leave(InetAddress address) {
        connections.decrementAndGet();
        byAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
    }

    private ServerChannel serverChannel(
            BiConsumer<Channel, ChannelHandlerContext> admitted, Consumer<Channel> refusal) {
        ServerChannel server = sockets.serverChannel();
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRegistered(ChannelHandlerContext context) {
                listening.add(context.executor());
                context.fireChannelRegistered();
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                Channel channel = (Channel) accepted;
                if (admits(channel)) {
                    admitted.accept(channel, context);
                } else {
                    refusal.accept(channel);
                }
            }
        });
        return server;
    }
}
