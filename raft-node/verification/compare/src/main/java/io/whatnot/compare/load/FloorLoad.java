package io.whatnot.compare.load;

import io.whatnot.compare.clients.Connections;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** The client of the floor: one thread that keeps a request in flight for each worker. A lock and its release are two requests. */
public final class FloorLoad implements Load {
    /** The answer to a request is one byte. */
    public static final int REQUEST_BYTES = 64;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
    private final SocketChannel leader;
    private final int workers;

    public FloorLoad(String address, int workers, Connections connections) throws IOException {
        this.leader = connect(address, connections);
        this.workers = workers;
    }

    static SocketChannel connect(String address, Connections connections) throws IOException {
        URI parsed = URI.create("//" + address);
        return connections
                .add(SocketChannel.open(new InetSocketAddress(parsed.getHost(), parsed.getPort())))
                .setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    @Override
    public double turn(Duration length) throws IOException {
        long start = System.nanoTime();
        long sent = workers;
        send(leader, buffer, workers * REQUEST_BYTES);
        for (long answered = 0; answered < sent; ) {
            int answers = leader.read(buffer.clear());
            if (answers < 0) {
                throw new IOException("The leader has ended.");
            }
            answered += answers;
            if (System.nanoTime() - start < length.toNanos()) {
                send(leader, buffer, answers * REQUEST_BYTES);
                sent += answers;
            }
        }
        return sent / 2.0 / ((System.nanoTime() - start) / 1e9);
    }

    /** Writes that many bytes of any content. */
    public static void send(SocketChannel to, ByteBuffer buffer, int bytes) throws IOException {
        buffer.clear().limit(bytes);
        while (buffer.hasRemaining()) {
            to.write(buffer);
        }
    }
}
