package io.whatnot.client.internal.watch;

import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Events of one revision, from one frame or from several. All watches that got the same frames share one instance. */
final class RevisionPart {
    final List<WatchEvent> events;
    final long bytes;

    /** The last argument of {@link #plus}, and its result. */
    private @Nullable RevisionPart added;

    private @Nullable RevisionPart sum;

    private RevisionPart(List<WatchEvent> events, long bytes) {
        this.events = events;
        this.bytes = bytes;
    }

    static RevisionPart decode(String namespace, Revision at, List<V1.Event> messages) {
        List<WatchEvent> events = new ArrayList<>(messages.size());
        long bytes = 0;
        for (V1.Event message : messages) {
            events.add(EventCodec.decode(namespace, at, message));
            bytes += message.getSerializedSize();
        }
        return new RevisionPart(Collections.unmodifiableList(events), bytes);
    }

    RevisionPart plus(RevisionPart next) {
        if (sum == null || !next.equals(added)) {
            added = next;
            sum = new RevisionPart(
                    Stream.concat(events.stream(), next.events.stream()).toList(), bytes + next.bytes);
        }
        return sum;
    }
}
