package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.whatnot.core.engine.keys.SharedChange;
import io.whatnot.core.model.KeyChange;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes changes as the events of a watch's response. The hub gives equal watches the same list, one after the other,
 * so a thousand of them share one array. Only the thread of the watches may use it.
 */
final class EncodedEvents {
    /** More events than this stay in their pieces, so that they are not in memory twice. */
    private static final int JOINED_BYTES_MAX = 1 << 20;

    private List<SharedChange> lastChanges = List.of();
    private boolean lastWithPrevious;
    private ByteString lastJoined = ByteString.EMPTY;

    /** One change as an item of a response's events, with its tag and length. */
    static ByteString of(SharedChange change, boolean withPrevious) {
        return change.encoded(withPrevious, EncodedEvents::encode);
    }

    /** All the changes in one piece; null if they are too large for that. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    ByteString joined(List<SharedChange> changes, boolean withPrevious) {
        if (changes == lastChanges && withPrevious == lastWithPrevious) {
            return lastJoined;
        }
        long bytes = 0;
        for (SharedChange change : changes) {
            bytes += of(change, withPrevious).size();
        }
        if (bytes > JOINED_BYTES_MAX) {
            return null;
        }
        if (changes.size() == 1) {
            return of(changes.get(0), withPrevious);
        }
        ByteBuffer joined = ByteBuffer.allocate((int) bytes);
        changes.forEach(change -> of(change, withPrevious).copyTo(joined));
        lastChanges = changes;
        lastWithPrevious = withPrevious;
        lastJoined = UnsafeByteOperations.unsafeWrap(joined.array());
        return lastJoined;
    }

    private static ByteString encode(KeyChange change, boolean withPrevious) {
        Fields.Layout<KeyChange> event = withPrevious ? Layouts::eventWithPrevious : Layouts::event;
        return Fields.encode((same, fields) -> fields.message(WatchResponse.EVENTS_FIELD_NUMBER, event, same), change);
    }
}
