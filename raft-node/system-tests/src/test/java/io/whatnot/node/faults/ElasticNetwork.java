package io.whatnot.node.faults;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A network on loopback for processes that come and go. All of them know an instance by the same address, as DNS
 * requires. A proxy listens there, and passes on to two other ports of that address. It picks the {@link Link} by the
 * address that a connection comes from: see {@link BoundSockets}.
 *
 * <p>The service is an endpoint that passes each connection to some ready instance, like a load balancer.
 */
final class ElasticNetwork implements AutoCloseable {
    private static final int ADDRESSES_PER_BLOCK = 250;

    /** A state of the network. It is applied to each link, also to those of later processes. */
    interface Condition {
        void apply(String from, String to, Link link);
    }

    private record Way(String from, String to) {}

    private final String prefix = "127." + (16 + new Random().nextInt(200)) + ".";
    private final AtomicInteger addresses = new AtomicInteger();
    private final int advertisedPort = freePair();
    private final int listenPort = freePair();
    private final String serviceAddress = newAddress();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<String, List<Channel>> proxies = new ConcurrentHashMap<>();
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final List<String> ready = new CopyOnWriteArrayList<>();

    // These belong to the network's thread.
    private final Random random;
    private final Map<Way, Link> links = new HashMap<>();
    private Condition condition = (from, to, link) -> {};

    ElasticNetwork(long seed) throws IOException {
        random = new Random(seed);
        proxies.put(serviceAddress, List.of(listen(serviceAddress, advertisedPort, this::balance)));
    }

    private static int freePair() throws IOException {
        String endpoint = FreePorts.pairs(1).get(0);
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    // ---- who is where

    /** An address that no process has had. */
    String newAddress() {
        int count = addresses.getAndIncrement();
        return prefix + count / ADDRESSES_PER_BLOCK + "." + (1 + count % ADDRESSES_PER_BLOCK);
    }

    /** The endpoint that the instance at this address advertises. */
    String endpoint(String address) {
        return address + ":" + advertisedPort;
    }

    /** Where that instance listens for clients; there are no faults on this way. */
    String clientListener(String address) {
        return address + ":" + listenPort;
    }

    String raftListener(String address) {
        return address + ":" + (listenPort + 1);
    }

    String service() {
        return endpoint(serviceAddress);
    }

    /** An instance is about to start at this address. */
    void open(String address) throws IOException {
        silent.remove(address);
        if (!proxies.containsKey(address)) {
            Channel clients = listen(address, advertisedPort, accepted -> pass(accepted, address, listenPort));
            Channel peers = listen(address, advertisedPort + 1, accepted -> pass(accepted, address, listenPort + 1));
            proxies.put(address, List.of(clients, peers));
        }
    }

    /** The service begins to pass connections to this instance. */
    void addToService(String address) {
        ready.add(address);
    }

    void removeFromService(String address) {
        ready.remove(address);
    }

    /** The instance has ended, and its address refuses connections. */
    void refuse(String address) {
        if (!silent.contains(address)) {
            List<Channel> listening = proxies.remove(address);
            if (listening != null) {
                listening.forEach(channel -> channel.close().syncUninterruptibly());
            }
        }
    }

    /** The instance's machine is gone: neither its connections nor new ones get an answer or a reset. */
    void silence(String address) {
        silent.add(address);
        onLoop(() -> links.forEach((way, link) -> {
            if (way.from.equals(address) || way.to.equals(address)) {
                link.silenceConnections();
            }
        }));
    }

    // ---- faults

    /** Replaces the state of the network. */
    void impose(Condition next) {
        onLoop(() -> {
            condition = next;
            Map.copyOf(links).forEach((way, link) -> {
                link.heal();
                next.apply(way.from, way.to, link);
            });
        });
    }

    void heal() {
        impose((from, to, link) -> {});
    }

    private void onLoop(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    // ---- the proxies

    private Link link(String from, String to) {
        return links.computeIfAbsent(new Way(from, to), way -> {
            Link link = new Link(new Random(random.nextLong()));
            condition.apply(from, to, link);
            return link;
        });
    }

    private Channel listen(String address, int port, Consumer<Channel> handler) throws BindException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        handler.accept(accepted);
                    }
                })
                .bind(address, port)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BindException("the proxy can't listen at " + address + ":" + port + ": " + bound.cause());
        }
        return bound.channel();
    }

    private static String sourceOf(Channel accepted) {
        return ((InetSocketAddress) accepted.remoteAddress()).getAddress().getHostAddress();
    }

    /** In a partition, a client gets an instance on its own side. */
    private void balance(Channel accepted) {
        String from = sourceOf(accepted);
        List<String> reachable =
                ready.stream().filter(to -> !link(from, to).isStalled()).toList();
        if (reachable.isEmpty()) {
            accepted.close();
        } else {
            pass(accepted, reachable.get(random.nextInt(reachable.size())), listenPort);
        }
    }

    private void pass(Channel accepted, String to, int port) {
        if (silent.contains(to)) {
            accepted.config().setAutoRead(true); // without a handler, Netty drops the bytes
            return;
        }
        String from = sourceOf(accepted);
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(to, port)
                .addListener((ChannelFuture connected) -> {
                    if (!connected.isSuccess()) {
                        accepted.close();
                        return;
                    }
                    Pipe.join(accepted, link(from, to), connected.channel(), link(to, from));
                });
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
