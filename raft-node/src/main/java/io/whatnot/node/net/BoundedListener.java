package io.whatnot.node.net;

import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a limited number of connections. A connection over the limit is closed before anything is read from it. So existing
 * connections are not affected, and the process never runs out of file descriptors.
 */
public final class BoundedListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BoundedListener.class);

    private static final long WARN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A connection that is idle for this time gets a ping. It is closed if no answer comes in the same time. */
    private static final long KEEP_ALIVE_SECONDS = 5;

    /** A new connection is closed if it does not finish its handshake in this time. */
    private static final long HANDSHAKE_SECONDS_MAX = 10;

    private final String whose;
    private final int connectionsMax;
    private final int connectionsMaxOfAddress;
    private final Runnable refused;
    private volatile @Nullable FailedHandshakes handshakes;
    private final AtomicInteger connections = new AtomicInteger();
    private final Map<SocketAddress, Channel> channels = new ConcurrentHashMap<>();
    /** The number of connections from each address. */
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    private final AtomicLong warnNanos = new AtomicLong(System.nanoTime() - WARN_NANOS);

    /** The loops on which it has listened. */
    private final List<EventExecutor> listening = new CopyOnWriteArrayList<>();

    private final Sockets sockets;
    private final ChannelFactory<ServerChannel> serverChannels = this::serverChannel;
    private final EventLoopGroup loops;
    private final Runnable releaseLoops;

    /**
     * Creates the event loops for the gRPC server of clients. It does not bind a port.
     *
     * @param connectionsMax the most connections at once
     * @param refused called for each connection that is over the limit
     */
    public static BoundedListener forClients(int connectionsMax, Runnable refused) {
        return withOwnLoops("clients", Sockets.available(), connectionsMax, connectionsMax, refused);
    }

    /** The same for the server of etcd's clients. */
    public static BoundedListener forEtcd(int connectionsMax, Runnable refused) {
        return withOwnLoops("etcd", Sockets.available(), connectionsMax, connectionsMax, refused);
    }

    /** The same for the server of other nodes, which runs on the {@link PeerLoops}. */
    public static BoundedListener forNodes(int connectionsMax) {
        PeerLoops loops = new PeerLoops();
        return new BoundedListener(
                "nodes", Sockets.available(), loops.group(), loops::close, connectionsMax, connectionsMax, () -> {});
    }

    /**
     * The same for an HTTP server, which pauses reading while it answers. It uses the JDK's sockets: native ones ignore the
     * pause when the client ends its output, and close the connection before the answers are sent.
     *
     * @param connectionsMaxOfAddress the most connections from one address
     */
    public static BoundedListener forHttp(int connectionsMax, int connectionsMaxOfAddress) {
        return withOwnLoops("http", Sockets.JDK, connectionsMax, connectionsMaxOfAddress, () -> {});
    }

    private static BoundedListener withOwnLoops(
            String whose, Sockets sockets, int connectionsMax, int connectionsMaxOfAddress, Runnable refused) {
        int count = Math.max(2, Runtime.getRuntime().availableProcessors());
        EventLoopGroup loops = sockets.eventLoops(count, "whatnot-" + whose + "-io");
        Runnable release = () -> loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        return new BoundedListener(whose, sockets, loops, release, connectionsMax, connectionsMaxOfAddress, refused);
    }

    private BoundedListener(
            String whose,
            Sockets sockets,
            EventLoopGroup loops,
            Runnable releaseLoops,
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
    }

    /** Makes a gRPC server use this listener and ping idle connections. */
    public NettyServerBuilder listen(NettyServerBuilder server) {
        explainingHandshakes();
        return server.channelFactory(serverChannels)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    /** Logs why the TLS of a connection does not fit. A gRPC server does so anyway. */
    public BoundedListener explainingHandshakes() {
        handshakes = new FailedHandshakes(whose);
        return this;
    }

    /** A Netty server that uses this listener, for protocols other than gRPC. */
    public ServerBootstrap bootstrap() {
        return new ServerBootstrap().channelFactory(serverChannels).group(loops);
    }

    /** How many connections there are. */
    public int connections() {
        return connections.get();
    }

    /** Closes the connection to this remote address, if there is one, and discards unsent data. */
    public void disconnect(SocketAddress remote) {
        Channel channel = channels.get(remote);
        if (channel != null) {
            channel.close();
        }
    }

    /** Closes the remaining connections, and releases the event loops. Call it after the server is closed. */
    @Override
    public void close() {
        channels.values().forEach(Channel::close);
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
            channels.put(remote, channel);
            channel.closeFuture().addListener(closed -> {
                channels.remove(remote, channel);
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

    private ServerChannel serverChannel() {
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
                    FailedHandshakes ofGrpc = handshakes;
                    if (ofGrpc != null) {
                        ofGrpc.watch(channel);
                    }
                    context.fireChannelRead(channel);
                } else {
                    channel.unsafe().closeForcibly();
                }
            }
        });
        return server;
    }
}
