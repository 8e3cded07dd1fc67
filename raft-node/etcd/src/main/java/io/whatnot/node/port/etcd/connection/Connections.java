package io.whatnot.node.port.etcd.connection;

import io.netty.channel.Channel;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.net.MemoryBudget;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open connections of the port, and what they share. */
public final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final long WARN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The parts of the node that connections use.
     *
     * @param needsCertificate whether each call needs a client certificate
     * @param hasLostLeader whether the streams that need a leader must end
     * @param encoders writes the replies that are too large for an event loop
     */
    public record Node(
            Engine engine,
            Authenticator authenticator,
            Gatekeeper gatekeeper,
            boolean needsCertificate,
            BooleanSupplier hasLostLeader,
            Scheduler clock,
            Executor encoders) {}

    /**
     * The memory for all clients together.
     *
     * @param requestBytes for open calls and their requests
     * @param replyBytes for replies on their way to the clients
     */
    public record Limits(long requestBytes, long replyBytes) {
        /** Even with a small heap, one connection can have 12,000 calls. */
        private static final long REQUEST_BYTES_MIN = 48 << 20;

        public static Limits ofHeap(long heapBytes) {
            return new Limits(Math.max(REQUEST_BYTES_MIN, heapBytes / 8), heapBytes / 8);
        }
    }

    /** One client address can have several connections, to different addresses of this machine. */
    private record Ends(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    final Node node;
    final MemoryBudget requests;
    final MemoryBudget replies;
    final Outcomes outcomes = new Outcomes();
    final LongAdder callsBegun = new LongAdder();
    final LongAdder callsEnded = new LongAdder();

    private final LongAdder overLimit = new LongAdder();
    private final Map<Ends, Connection> open = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong warnNanos = new AtomicLong(System.nanoTime() - WARN_NANOS);

    public Connections(Node node, Limits limits) {
        this.node = node;
        this.requests = new MemoryBudget(limits.requestBytes);
        this.replies = new MemoryBudget(limits.replyBytes);
    }

    /** Takes on a channel, on its event loop, once its TLS handshake is over. */
    public Connection add(Channel channel, @Nullable SSLSession tls) {
        Connection connection = new Connection(this, lastId.incrementAndGet(), channel, tls);
        Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
        open.put(ends, connection);
        channel.closeFuture().addListener(closed -> {
            open.remove(ends, connection);
            connection.closed();
        });
        return connection;
    }

    /** The connection between these addresses; null if it is closed. */
    public @Nullable Connection between(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        return open.get(new Ends(local, remote));
    }

    /** Ends all streams in a way that makes clients resume them on another node. */
    public void endStreams() {
        open.values().forEach(connection -> connection.execute(connection::endStreams));
    }

    public void closeAll() {
        open.values().forEach(Connection::close);
    }

    public long openCalls() {
        long ended = callsEnded.sum();
        return callsBegun.sum() - ended;
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    /** The counters for the node's status. */
    public Map<String, Long> counters() {
        return Map.of(
                "etcd_connections", (long) open.size(),
                "etcd_calls", callsBegun.sum(),
                "etcd_open_calls", openCalls(),
                "etcd_buffered_bytes", requests.used() + replies.used(),
                "etcd_over_limit", overLimit.sum());
    }

    /** Counts a refusal, and explains it in the log: the client gets only etcd's short text. */
    void overLimit(SocketAddress client, String why) {
        overLimit.increment();
        long now = System.nanoTime();
        long last = warnNanos.get();
        if (now - last >= WARN_NANOS && warnNanos.compareAndSet(last, now)) {
            LOG.warn("the etcd client at {} is over a limit: {}. This is logged at most once a minute", client, why);
        }
    }
}
