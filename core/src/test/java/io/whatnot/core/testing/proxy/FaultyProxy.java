package io.whatnot.core.testing.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A TCP proxy that listens at any number of endpoints. A {@link Router} names the two parties of each connection, and faults
 * apply to the {@link Link} from one party to another. One thread moves all bytes, and runs the routers and faults. A method
 * returns when it has taken effect.
 */
public final class FaultyProxy implements AutoCloseable {
    private static final String ANYBODY = "anybody";

    /** Chooses the route of a connection that comes from this IP address. */
    public interface Router {
        Route route(String source);
    }

    /** Changes a link, or leaves it alone. */
    public interface LinkFault {
        void apply(String from, String to, Link link);
    }

    private record Direction(String from, String to) {}

    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = threads.next();
    private final Map<String, Channel> listeners = new ConcurrentHashMap<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean hasVanished;

    // These belong to the loop.
    private final Random random;
    private final Map<Direction, Link> links = new HashMap<>();
    private LinkFault imposed = (from, to, link) -> {};

    public FaultyProxy() {
        this(0);
    }

    /** The seed determines the delays and losses. */
    public FaultyProxy(long seed) {
        random = new Random(seed);
    }

    // ---- endpoints

    /** Passes all connections to one target. Returns the endpoint, with the chosen port in place of 0. */
    public String forward(String endpoint, String target) throws BindException {
        return bind(endpoint, front -> new Route.Forward(ANYBODY, endpointOf(front), target));
    }

    /** Like {@link #forward}, but the router decides for each connection. */
    public String listen(String endpoint, Router router) throws BindException {
        return bind(endpoint, front -> router.route(((InetSocketAddress) front.remoteAddress()).getHostString()));
    }

    public boolean listensAt(String endpoint) {
        return listeners.containsKey(endpoint);
    }

    /** The endpoint refuses new connections. The present ones stay. */
    public void stopListening(String endpoint) {
        Channel listener = listeners.remove(endpoint);
        if (listener != null) {
            listener.close().syncUninterruptibly();
        }
    }

    /** The number of connections so far. */
    public int accepted() {
        return accepted.get();
    }

    /** The number of connections that are still open on the connecting side. */
    public int open() {
        return open.get();
    }

    // ---- faults

    /** Changes the link from one party to another. */
    public void change(String from, String to, Consumer<Link> change) {
        onLoop(Executors.callable(() -> change.accept(link(from, to))));
    }

    /** Applies the fault once to each link that has been used. */
    public void changeAll(LinkFault fault) {
        onLoop(Executors.callable(
                () -> Map.copyOf(links).forEach((direction, link) -> fault.apply(direction.from, direction.to, link))));
    }

    /** Replaces all stalls, delays and losses by this fault. It also applies to the links of later parties. */
    public void impose(LinkFault fault) {
        onLoop(Executors.callable(() -> {
            imposed = fault;
            changeAll((from, to, link) -> link.replaceFaults(healed -> fault.apply(from, to, healed)));
        }));
    }

    /** No byte passes and no connection ends until {@link #heal}, as in a partition. */
    public void stall() {
        impose((from, to, link) -> link.stall());
    }

    public void heal() {
        impose((from, to, link) -> {});
    }

    public boolean isStalled(String from, String to) {
        return onLoop(() -> link(from, to).isStalled());
    }

    /** Breaks the present connections at an endpoint of {@link #forward}. Later ones work. */
    public void reset(String endpoint) {
        change(ANYBODY, endpoint, Link::breakConnections);
    }

    /** All present connections swallow their bytes, as behind a NAT that has dropped them. Later ones work. */
    public void silenceConnections() {
        changeAll((from, to, link) -> link.silenceConnections());
    }

    /** All present and later connections swallow their bytes. */
    public void vanish() {
        hasVanished = true;
        silenceConnections();
    }

    @Override
    public void close() {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private <T> T onLoop(Callable<T> task) {
        EventExecutor executor = loop.inEventLoop() ? ImmediateEventExecutor.INSTANCE : loop;
        return executor.submit(task).syncUninterruptibly().getNow();
    }

    private Link link(String from, String to) {
        return links.computeIfAbsent(new Direction(from, to), direction -> {
            Link link = new Link(new Random(random.nextLong()));
            imposed.apply(from, to, link);
            return link;
        });
    }

    private String bind(String endpoint, Function<Channel, Route> routes) throws BindException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel front) {
                        accept(front, hasVanished ? Route.Drop.SWALLOW : routes.apply(front));
                    }
                })
                .bind(address(endpoint))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BindException("the proxy can't listen at " + endpoint + ": " + bound.cause());
        }
        String chosen = endpointOf(bound.channel());
        listeners.put(chosen, bound.channel());
        return chosen;
    }

    private void accept(Channel front, Route route) {
        accepted.incrementAndGet();
        open.incrementAndGet();
        front.closeFuture().addListener(closed -> open.decrementAndGet());
        if (route instanceof Route.Forward forward) {
            connect(front, forward);
        } else if (route == Route.Drop.SWALLOW) {
            front.config().setAutoRead(true); // without a handler, Netty drops the bytes
        } else {
            front.close();
        }
    }

    /** Connects from the proxy's own address, so that a server with limits for each address can tell its clients apart. */
    private void connect(Channel front, Route.Forward route) {
        InetSocketAddress own = new InetSocketAddress(((InetSocketAddress) front.localAddress()).getAddress(), 0);
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(address(route.target()), own)
                .addListener((ChannelFuture back) -> {
                    if (back.isSuccess()) {
                        Pipe.join(
                                front, link(route.from(), route.to()), back.channel(), link(route.to(), route.from()));
                    } else {
                        front.close();
                    }
                });
    }

    private static InetSocketAddress address(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return new InetSocketAddress(endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    private static String endpointOf(Channel channel) {
        return NetUtil.toSocketAddressString((InetSocketAddress) channel.localAddress());
    }
}
