package io.whatnot.core.engine.watch.cost;

import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A client at the end of a network that holds few bytes. It counts what it gets, and keeps nothing. */
final class Watcher implements FrameStream<V1.WatchReply> {
    private static final long NETWORK_BYTES = 256 << 10;

    private final FrameListener<V1.WatchFrame> node;
    private final boolean reads;
    private final Map<Long, Long> dueCredit = new LinkedHashMap<>();
    private final long creditBytes;
    private long unreadBytes;

    /** The work that any node would have for these frames: one for each frame, watch, event and element in them. */
    long items;

    long events;
    int ended;
    boolean isCutOff;

    Watcher(WatchHub hub, boolean reads, long creditBytes) {
        this.reads = reads;
        this.creditBytes = creditBytes;
        this.node = hub.open(this, Peer.HERE);
        node.frame(V1.WatchFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .build());
    }

    void start(long id, V1.StartWatch.Builder watch) {
        V1.WatchCall.Builder call = V1.WatchCall.newBuilder().setWatch(id).setStart(watch.setCredit(creditBytes));
        node.frame(V1.WatchFrame.newBuilder().addCalls(call).build());
    }

    /** Reads what is in the network, and returns credit. Returns whether there was anything. */
    boolean read() {
        if (!reads || unreadBytes == 0) {
            return false;
        }
        unreadBytes = 0;
        V1.WatchFrame.Builder credits = V1.WatchFrame.newBuilder();
        dueCredit.forEach((id, bytes) ->
                credits.addCalls(V1.WatchCall.newBuilder().setWatch(id).setCredit(bytes)));
        dueCredit.clear();
        items += credits.getCallsCount();
        if (credits.getCallsCount() > 0) {
            node.frame(credits.build());
        }
        node.ready();
        return true;
    }

    @Override
    public void send(V1.WatchReply reply) {
        long bytes = reply.getSerializedSize();
        unreadBytes += reply.hasProgress() ? 0 : bytes;
        V1.State state = reply.getState();
        events += reply.getEvents().getEventsCount();
        items +=
                1 + reply.getEvents().getWatchesCount() + reply.getEvents().getEventsCount() + state.getElementsCount();
        ended += reply.hasEnded() ? 1 : 0;
        if (creditBytes < Long.MAX_VALUE) {
            for (long id : reply.hasState()
                    ? List.of(state.getWatch())
                    : reply.getEvents().getWatchesList()) {
                dueCredit.merge(id, bytes, Long::sum);
            }
        }
    }

    @Override
    public boolean isReady() {
        return unreadBytes < NETWORK_BYTES && !isCutOff;
    }

    @Override
    public void close() {}

    @Override
    public void fail(StreamFailure why) {
        isCutOff = true;
        node.closed(why);
    }

    boolean isReading() {
        return reads;
    }
}
