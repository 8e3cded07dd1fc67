package io.whatnot.core.engine.watch;

import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;

/** The events of one revision that some watches get, as messages. All connections share them. */
final class RevisionFrames {
    private static final int FRAME_BYTES = 1 << 20;

    private final long revision;
    private final List<V1.Event> events;
    private final long bytes;

    RevisionFrames(long revision, List<SharedEvent> selected, boolean previousValue) {
        this.revision = revision;
        this.events = new ArrayList<>(selected.size());
        long sum = 0;
        for (SharedEvent event : selected) {
            V1.Event message = event.message(previousValue);
            events.add(message);
            sum += message.getSerializedSize();
        }
        this.bytes = sum;
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /** About how much memory the events take until they are sent. */
    long weight() {
        return bytes + (long) FrameSink.MESSAGE_BYTES * events.size();
    }

    /** Sends the events to watches of one connection, in as many frames as it takes, and uses up their credit. */
    void send(WatchConnection connection, List<Watch> watches, SendWindow window) {
        V1.Events.Builder frame = frame(watches);
        int frameBytes = 0;
        for (V1.Event event : events) {
            if (frameBytes > FRAME_BYTES) {
                window.send(
                        connection, V1.WatchReply.newBuilder().setEvents(frame).build());
                frame = frame(watches);
                frameBytes = 0;
            }
            frame.addEvents(event);
            frameBytes += event.getSerializedSize();
        }
        window.send(
                connection,
                V1.WatchReply.newBuilder().setEvents(frame.setLast(true)).build());
        for (Watch watch : watches) {
            watch.credit -= bytes;
        }
    }

    private V1.Events.Builder frame(List<Watch> watches) {
        V1.Events.Builder frame = V1.Events.newBuilder().setRevision(revision);
        for (Watch watch : watches) {
            frame.addWatches(watch.id);
        }
        return frame;
    }
}
