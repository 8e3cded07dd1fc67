package io.whatnot.node.raft.transport;

import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.net.LogLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The streams and channels of one {@link RaftRpcClient}. They open on demand. With each new channel, those to departed
 * nodes are dropped, so they don't pile up when addresses change. If the options {@linkplain
 * RaftNodeOptions#closingIdleConnections ask for it}, those to a node that gets no requests are closed too.
 */
final class PeerStreams {
    interface Connector {
        /** Opens a channel. The loop is null unless the channel is for entries. */
        GrpcChannel open(String endpoint, @Nullable TlsCredentials credentials, @Nullable LogLoop loop);
    }

    private static final long IDLE_CHECK_MILLIS = 5_000;

    /** A node is idle after so many checks without a request. A pause of this process counts as one. */
    private static final int IDLE_CHECKS = 6;

    private static final List<String> LANES = List.of(RaftStream.VOTE_LANE, RaftStream.LOG_LANE, RaftStream.FILE_LANE);

    private final Scheduler scheduler;
    private final Connector connect;

    /** Two channels to each node: one for heartbeats and votes, and one for all other messages. */
    private final Map<String, GrpcChannel> channels = new ConcurrentHashMap<>();

    private final Map<String, RaftStream> streams = new ConcurrentHashMap<>();

    /** For each endpoint, the checks since its last request on any lane. So heartbeats keep the connection for entries open. */
    private final Map<String, Integer> idleChecks = new ConcurrentHashMap<>();

    private volatile boolean closed;

    PeerStreams(Scheduler scheduler, Connector connect) {
        this.scheduler = scheduler;
        this.connect = connect;
    }

    /** Returns the stream of a lane to a node, and opens a new one if it has ended. */
    RaftStream to(String endpoint, String lane, RaftNodeOptions mine) {
        Predicate<String> isNeeded = mine.neededWhenIdle();
        if (isNeeded != null && idleChecks.put(endpoint, 0) == null) {
            checkLater(endpoint, isNeeded);
        }
        RaftStream open = streams.get(lane + endpoint);
        if (open != null && !open.isOver()) {
            return open;
        }
        String connection = connection(endpoint, lane);
        LogLoop loop = lane.equals(RaftStream.VOTE_LANE) ? null : mine.loop();
        if (!channels.containsKey(connection)) {
            dropAbandoned();
        }
        return streams.compute(lane + endpoint, (key, old) -> {
            if (old != null && !old.isOver()) {
                return old;
            }
            GrpcChannel channel = channels.computeIfAbsent(
                    connection,
                    absent -> connect.open(endpoint, mine.credentials(), loop).checkingSilence(this::suspectAll));
            if (closed) { // close() may have missed the channel
                channel.close();
            }
            return RaftStream.open(channel, mine.cluster(), mine.clusterId(), mine.node(), lane);
        });
    }

    private static String connection(String endpoint, String lane) {
        return (lane.equals(RaftStream.VOTE_LANE) ? "votes to " : "data to ") + endpoint;
    }

    private void checkLater(String endpoint, Predicate<String> isNeeded) {
        if (!closed) {
            scheduler.schedule(IDLE_CHECK_MILLIS, () -> closeIfIdle(endpoint, isNeeded));
        }
    }

    /** A request that comes meanwhile waits for the entry of {@link #idleChecks}, and so never gets a channel that is closing. */
    private void closeIfIdle(String endpoint, Predicate<String> isNeeded) {
        List<GrpcChannel> removed = new ArrayList<>();
        Integer kept = idleChecks.computeIfPresent(endpoint, (same, checks) -> {
            if (checks < IDLE_CHECKS) {
                return checks + 1;
            }
            if (awaitsAnswer(endpoint) || isNeeded.test(endpoint)) {
                return checks;
            }
            for (String lane : LANES) {
                streams.remove(lane + endpoint);
                Optional.ofNullable(channels.remove(connection(endpoint, lane))).ifPresent(removed::add);
            }
            return null;
        });
        removed.forEach(GrpcChannel::close);
        if (kept != null) {
            checkLater(endpoint, isNeeded);
        }
    }

    private boolean awaitsAnswer(String endpoint) {
        return LANES.stream()
                .map(lane -> streams.get(lane + endpoint))
                .anyMatch(stream -> stream != null && stream.awaitsAnswer());
    }

    private void dropAbandoned() {
        streams.values().removeIf(RaftStream::isOver);
        channels.forEach((connection, channel) -> {
            if (channel.isAbandoned() && channels.remove(connection, channel)) {
                channel.close();
            }
        });
    }

    /** Connections often die together. Testing the idle ones now saves the next request from finding that out. */
    private void suspectAll() {
        channels.values().forEach(GrpcChannel::suspect);
    }

    /** Fails expired requests. Returns the nanoseconds until the next deadline; {@link Long#MAX_VALUE} if there is none. */
    long expire(long nowNanos) {
        return streams.values().stream()
                .mapToLong(stream -> stream.expire(nowNanos))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Ends the streams to a node. */
    void end(String endpoint) {
        for (String lane : LANES) {
            RaftStream stream = streams.remove(lane + endpoint);
            if (stream != null) {
                stream.fail("the connection is closed");
            }
        }
    }

    void close() {
        closed = true;
        streams.values().forEach(stream -> stream.fail("this node is stopping"));
        channels.values().forEach(GrpcChannel::close);
    }
}
