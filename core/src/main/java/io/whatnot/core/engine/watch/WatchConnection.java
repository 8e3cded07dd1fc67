package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** The server side of one client: its watches, and the sink for its replies. */
final class WatchConnection implements UnreadBytes.Client {
    private final WatchSink sink;
    final Peer peer;
    private final LongSupplier clusterId;
    final Map<Long, Watch> watches = new HashMap<>();
    /** The watches that are not live. */
    final Set<Watch> behind = new LinkedHashSet<>();

    /** The member endpoints last sent to the client. */
    List<String> toldMembers = List.of();

    private final AtomicBoolean cutOff = new AtomicBoolean();
    private final Counters counters;
    private final UnreadBytes unread;
    /** Whether a catch-up task is queued for this connection. Used only by the hub's thread. */
    boolean catchUpWanted;

    WatchConnection(WatchSink sink, Peer peer, LongSupplier clusterId, Counters counters, UnreadBytes unread) {
        this.counters = counters;
        this.unread = unread;
        this.sink = sink;
        this.peer = peer;
        this.clusterId = clusterId;
    }

    boolean hasRoom() {
        return sink.hasRoom();
    }

    /** Sends a reply. Events need no cluster id, because the start of their watch came first and had it. */
    void send(V1.WatchReply content) {
        V1.WatchReply reply = content.hasEvents()
                ? content
                : content.toBuilder().setClusterId(clusterId.getAsLong()).build();
        sink.send(reply);
        unread.sentTo(this);
    }

    /** The stream is over. */
    void closed() {
        unread.forget(this);
    }

    @Override
    public long unreadBytes() {
        return sink.unreadBytes();
    }

    @Override
    public void cutOff(StreamFailure why) {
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
