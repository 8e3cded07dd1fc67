package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** The server side of one client: its watches, and the sink for its replies. Used by the hub's thread. */
final class WatchConnection {
    private final WatchSink sink;
    final Peer peer;
    private final LongSupplier clusterId;
    final Map<Long, Watch> watches = new HashMap<>();
    /** The watches that are not live. */
    final Set<Watch> behind = new LinkedHashSet<>();

    /** By namespace, the one that was served longest ago first. */
    final SequencedMap<String, Lane> lanes = new LinkedHashMap<>();

    /** The member endpoints last sent to the client. */
    List<String> toldMembers = List.of();

    private final AtomicBoolean cutOff = new AtomicBoolean();
    private final Counters counters;

    WatchConnection(WatchSink sink, Peer peer, LongSupplier clusterId, Counters counters) {
        this.counters = counters;
        this.sink = sink;
        this.peer = peer;
        this.clusterId = clusterId;
    }

    Lane laneOf(String namespace) {
        return lanes.computeIfAbsent(namespace, _ -> new Lane(this, namespace));
    }

    /** Whether its own lane needs the history of a namespace. */
    boolean isReading(String namespace) {
        Lane lane = lanes.get(namespace);
        return lane != null && lane.needsHistory();
    }

    boolean hasRoom() {
        return sink.hasRoom() && !isCutOff();
    }

    long unreadBytes() {
        return sink.unreadBytes();
    }

    /** Sends a reply. Events need no cluster id, because the start of their watch came first and had it. */
    void send(V1.WatchReply content) {
        sink.send(
                content.hasEvents()
                        ? content
                        : content.toBuilder()
                                .setClusterId(clusterId.getAsLong())
                                .build());
    }

    /** Ends the stream of a client that has exceeded a limit. Thread-safe. */
    void cutOff(StreamFailure why) {
        if (end(why)) {
            counters.count(Counter.CONNECTIONS_CUT_OFF);
        }
    }

    /** Ends the stream at once; false if that was done before. */
    boolean end(StreamFailure why) {
        if (!cutOff.compareAndSet(false, true)) {
            return false;
        }
        sink.fail(why);
        return true;
    }

    boolean isCutOff() {
        return cutOff.get();
    }
}
