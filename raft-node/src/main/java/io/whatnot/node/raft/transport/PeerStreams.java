package io.whatnot.node.raft.transport;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.NodeChannel;
import io.whatnot.node.net.LogLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The streams and channels of one {@link RaftRpcClient}. They open on demand. With each new channel, those to departed
 * nodes are dropped, so they don't pile up when addresses change.
 */
final class PeerStreams {
    interface Connector {
        /** Opens a channel. The loop is null unless the channel is for entries. */
        ManagedChannel open(String endpoint, ChannelCredentials credentials, @Nullable LogLoop loop);
    }

    private final Scheduler scheduler;
    private final Connector connect;

    /** Two channels to each node: one for heartbeats and votes, and one for all other messages. */
    private final Map<String, NodeChannel> channels = new ConcurrentHashMap<>();

    private final Map<String, RaftStream> streams = new ConcurrentHashMap<>();
    private volatile boolean closed;

    PeerStreams(Scheduler scheduler, Connector connect) {
        this.scheduler = scheduler;
        this.connect = connect;
    }

    /** Returns the stream of a lane to a node, and opens a new one if it has ended. */
    RaftStream to(String endpoint, String lane, RaftNodeOptions mine) {
        RaftStream open = streams.get(lane + endpoint);
        if (open != null && !open.isOver()) {
            return open;
        }
        boolean isForVotes = lane.equals(RaftStream.VOTE_LANE);
        String connection = (isForVotes ? "votes to " : "data to ") + endpoint;
        LogLoop loop = isForVotes ? null : mine.loop();
        if (!channels.containsKey(connection)) {
            dropAbandoned();
        }
        return streams.compute(lane + endpoint, (key, old) -> {
            if (old != null && !old.isOver()) {
                return old;
            }
            NodeChannel channel = channels.computeIfAbsent(
                    connection,
                    absent -> NodeChannel.checked(
                            () -> connect.open(endpoint, mine.credentials(), loop), scheduler, this::suspectAll));
            if (closed) { // close() may have missed the channel
                channel.close();
            }
            FirstReleaseGuard guard = mine.guard();
            RaftStream.LevelCheck check = guard == null ? null : answer -> guard.refusal(endpoint, answer);
            return RaftStream.open(channel, mine.cluster(), mine.clusterId(), mine.node(), lane, check);
        });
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
        channels.values().forEach(NodeChannel::suspect);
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
        for (String lane : new String[] {RaftStream.VOTE_LANE, RaftStream.LOG_LANE, RaftStream.FILE_LANE}) {
            RaftStream stream = streams.remove(lane + endpoint);
            if (stream != null) {
                stream.fail("the connection is closed");
            }
        }
    }

    void close() {
        closed = true;
        streams.values().forEach(stream -> stream.fail("this node is stopping"));
        channels.values().forEach(NodeChannel::close);
    }
}
