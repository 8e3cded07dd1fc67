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
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/** A database that each instance reaches through a proxy of its own. Without a URL, it is H2 in this process. */
final class FaultyDatabase implements AutoCloseable {
    static final Pattern SERVER = Pattern.compile("//127\\.0\\.0\\.1:([0-9]+)");

    enum Trouble {
        /** As during a restart. */
        REFUSES,
        /** Statements arrive when it is over. */
        IS_SILENT,
        IS_SLOW,
        /** Connections break while statements and answers are on their way. */
        RESETS
    }

    private record Spell(Trouble trouble, Predicate<String> hits) {}

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final @Nullable Server h2;
    private final String url;
    private final int port;
    private final List<Spell> spells = new CopyOnWriteArrayList<>();

    // These belong to the loop.
    private final Random random;
    private final Map<String, Link> links = new HashMap<>();

    FaultyDatabase(String given, long seed) throws IOException {
        random = new Random(seed);
        try {
            System.setProperty("h2.bindAddress", "127.0.0.1");
            h2 = given.isEmpty()
                    ? Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start()
                    : null;
            String name = "mem:faults" + System.nanoTime();
            url = h2 == null ? given : "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/" + name + ";NETWORK_TIMEOUT=5000";
            try (var connection = DriverManager.getConnection(
                            h2 == null ? url : "jdbc:h2:" + name + ";DB_CLOSE_DELAY=-1", "shop", "test");
                    var statement = connection.createStatement()) {
                statement.execute("drop table if exists " + InstanceProcess.TABLE);
            }
        } catch (SQLException e) {
            throw new IOException("the database can't be used: " + e.getMessage(), e);
        }
        Matcher server = SERVER.matcher(url);
        port = server.find() ? Integer.parseInt(server.group(1)) : 0;
        var unused = loop.scheduleAtFixedRate(this::breakSome, 1, 1, TimeUnit.SECONDS);
    }

    /** The URL for the instance at this address. */
    String urlFor(String address) {
        Channel proxy = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        pass(accepted, address);
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
        return SERVER.matcher(url).replaceFirst("//127.0.0.1:" + ((InetSocketAddress) proxy.localAddress()).getPort());
    }

    /** The instances at these addresses meet that trouble. Returns when it is over. */
    void trouble(Trouble trouble, Predicate<String> addresses, Duration time) throws InterruptedException {
        Spell spell = new Spell(trouble, addresses);
        spells.add(spell);
        loop.submit(() -> links.forEach(this::adjust)).syncUninterruptibly();
        TimeUnit.MILLISECONDS.sleep(time.toMillis());
        spells.remove(spell);
        loop.submit(() -> links.forEach(this::adjust)).syncUninterruptibly();
    }

    private boolean has(String address, Trouble trouble) {
        return spells.stream().anyMatch(spell -> spell.trouble == trouble && spell.hits.test(address));
    }

    private void adjust(String address, Link link) {
        if (has(address, Trouble.REFUSES)) {
            link.breakConnections();
        }
        if (has(address, Trouble.IS_SILENT)) {
            link.stall();
        } else {
            link.heal();
            link.delay(has(address, Trouble.IS_SLOW) ? 3_000 : has(address, Trouble.RESETS) ? 400 : 0);
        }
    }

    private void breakSome() {
        links.forEach((address, link) -> {
            if (has(address, Trouble.RESETS) && random.nextBoolean()) {
                link.breakConnections();
            }
        });
    }

    private void pass(Channel accepted, String address) {
        if (!links.containsKey(address)) {
            links.put(address, new Link(new Random(random.nextLong())));
            adjust(address, links.get(address));
        }
        if (has(address, Trouble.REFUSES)) {
            accepted.close();
            return;
        }
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter())
                .connect("127.0.0.1", port)
                .addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess()) {
                        Pipe.join(accepted, links.get(address), connected.channel(), links.get(address));
                    } else {
                        accepted.close();
                    }
                });
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        if (h2 != null) {
            h2.stop();
        }
    }
}
