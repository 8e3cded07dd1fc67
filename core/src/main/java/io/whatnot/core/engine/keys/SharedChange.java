package io.whatnot.core.engine.keys;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.KeyChange;
import org.jspecify.annotations.Nullable;

/** A change on its way to many watches, which is encoded only once. Only the thread of the watches may use it. */
public final class SharedChange {
    /** Turns a change into the bytes that a client gets. All sinks of a node must encode alike. */
    public interface Encoder {
        ByteString encode(KeyChange change, boolean withPrevious);
    }

    private final KeyChange change;
    private @Nullable ByteString alone;
    private @Nullable ByteString withPrevious;

    public SharedChange(KeyChange change) {
        this.change = change;
    }

    public KeyChange change() {
        return change;
    }

    public ByteString encoded(boolean wantsPrevious, Encoder encoder) {
        if (wantsPrevious) {
            if (withPrevious == null) {
                withPrevious = encoder.encode(change, true);
            }
            return withPrevious;
        }
        if (alone == null) {
            alone = encoder.encode(change, false);
        }
        return alone;
    }
}
