package io.whatnot.core.protocol;

import com.google.protobuf.Message;
import io.whatnot.core.model.UnsupportedException;

/**
 * Rejects unknown fields in messages for the log. If this version ignored a field that a newer version applies, the
 * replicas would diverge.
 */
final class KnownFields {
    private KnownFields() {}

    /** Returns the message, or throws if it has an unknown field. Does not check nested messages. */
    static <M extends Message> M require(M message, String what) {
        if (!message.getUnknownFields().isEmpty()) {
            throw new UnsupportedException(what + " has a field that this version doesn't know, number "
                    + message.getUnknownFields().asMap().keySet().iterator().next());
        }
        return message;
    }
}
