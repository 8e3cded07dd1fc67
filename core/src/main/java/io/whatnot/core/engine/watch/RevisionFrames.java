package io.whatnot.core.engine.watch;

import io.whatnot.core.protocol.v1.V1;
import java.util.List;

/** Packs the events of one revision into frames. Watches of a connection that get the same events share a frame. */
final class RevisionFrames {
    private static final int FRAME_BYTES = 1 << 20;

    /** The events to send, with or without previous values. Watches with equal selections share frames. */
    record Selection(List<SharedEvent> events, boolean previousValue) {}

    private RevisionFrames() {}

    /** Sends events to watches of one connection, in as many frames as it takes. */
    static void send(WatchConnection connection, long revision, Selection selection, List<Watch> watches) {
        V1.Events.Builder frame = frame(revision, watches);
        int bytes = 0;
        long all = 0;
        for (SharedEvent event : selection.events) {
            if (bytes > FRAME_BYTES) {
                connection.send(V1.WatchReply.newBuilder().setEvents(frame).build());
                frame = frame(revision, watches);
                bytes = 0;
            }
            V1.Event message = event.message(selection.previousValue);
            frame.addEvents(message);
            bytes += message.getSerializedSize();
            all += message.getSerializedSize();
        }
        connection.send(
                V1.WatchReply.newBuilder().setEvents(frame.setLast(true)).build());
        for (Watch watch : watches) {
            watch.credit -= all;
        }
    }

    private static V1.Events.Builder frame(long revision, List<Watch> watches) {
        V1.Events.Builder frame = V1.Events.newBuilder().setRevision(revision);
        for (Watch watch : watches) {
            frame.addWatches(watch.id);
        }
        return frame;
    }
}
