package io.whatnot.compare;

import io.whatnot.compare.load.FloorLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the floor, which shows what this machine's sockets allow. It has one thread, and only passes bytes: the leader
 * sends the requests that have arrived to both followers, and answers each when one follower has acknowledged it. A follower
 * also sends a byte for each request to its watcher, if it has one.
 */
public final class FloorNode {
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);

    private volatile @Nullable SocketChannel watcher;

    private FloorNode() {}

    /** The arguments are a file to create when it listens, its port, and for the leader the ports of its followers. */
    public static void main(String[] args) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(loopback(args[1]))) {
            List<SocketChannel> followers = new ArrayList<>();
            for (String port : List.of(args).subList(2, args.length)) {
                followers.add(SocketChannel.open(loopback(port)).setOption(StandardSocketOptions.TCP_NODELAY, true));
            }
            Files.createFile(Path.of(args[0]));
            if (followers.isEmpty()) {
                new FloorNode().follow(server);
            } else {
                new FloorNode().lead(server, followers);
            }
        }
    }

    private static InetSocketAddress loopback(String port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    private static SocketChannel accept(ServerSocketChannel server) throws IOException {
        return server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** Acknowledges each request with one byte. */
    private void follow(ServerSocketChannel server) throws IOException {
        SocketChannel leader = accept(server);
        Thread.ofPlatform().daemon().start(() -> acceptWatchers(server));
        long bytes = 0;
        for (int read = leader.read(buffer.clear()); read > 0; read = leader.read(buffer.clear())) {
            long acknowledged = bytes / FloorLoad.REQUEST_BYTES;
            bytes += read;
            int requests = (int) (bytes / FloorLoad.REQUEST_BYTES - acknowledged);
            SocketChannel to = watcher;
            if (to != null) {
                FloorLoad.send(to, buffer, requests);
            }
            FloorLoad.send(leader, buffer, requests);
        }
    }

    /** Greets one watcher after the other with a byte, and waits until it leaves. */
    private void acceptWatchers(ServerSocketChannel server) {
        ByteBuffer own = ByteBuffer.allocate(1);
        while (true) {
            try (SocketChannel next = accept(server)) {
                watcher = next;
                FloorLoad.send(next, own, 1);
                next.read(own.clear());
                watcher = null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Serves one client after the other. A client leaves only when it has all its answers. */
    private void lead(ServerSocketChannel server, List<SocketChannel> followers) throws IOException {
        long[] acknowledged = new long[followers.size()];
        long answered = 0;
        try (Selector selector = Selector.open()) {
            for (SocketChannel follower : followers) {
                follower.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
            while (true) {
                SocketChannel client = accept(server);
                client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
                while (client.isOpen()) {
                    selector.select();
                    for (SelectionKey key : selector.selectedKeys()) {
                        SocketChannel sender = (SocketChannel) key.channel();
                        int follower = followers.indexOf(sender);
                        int read = sender.read(buffer.clear());
                        if (follower < 0) {
                            replicate(client, read, followers);
                        } else if (read < 0) {
                            throw new IOException("A follower has ended.");
                        } else {
                            acknowledged[follower] += read;
                            FloorLoad.send(client, buffer, (int) Math.max(0, acknowledged[follower] - answered));
                            answered = Math.max(answered, acknowledged[follower]);
                        }
                    }
                    selector.selectedKeys().clear();
                }
            }
        }
    }

    private void replicate(SocketChannel client, int read, List<SocketChannel> followers) throws IOException {
        if (read < 0) {
            client.close();
            return;
        }
        for (SocketChannel follower : followers) {
            FloorLoad.send(follower, buffer, read);
        }
    }
}
