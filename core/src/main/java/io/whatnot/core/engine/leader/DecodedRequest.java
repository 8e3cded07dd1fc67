package io.whatnot.core.engine.leader;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.Request;

/**
 * A request in both its encoded and its decoded form.
 *
 * @param bytes the encoded request, which is forwarded and appended to the log
 */
public record DecodedRequest(ByteString bytes, Request request) {
    /** Whether this is a priority request, which goes first and is never refused for lack of capacity. */
    public boolean isPriority() {
        return request.command().isPriority();
    }
}
