package io.whatnot.core.engine.leader;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.Request;

/**
 * A request as it came, and decoded.
 *
 * @param bytes as it is forwarded, and put into the log
 */
public record DecodedRequest(ByteString bytes, Request request) {
    /** Whether it is never refused for want of room, and goes before others. */
    public boolean isPriority() {
        return request.command().isPriority();
    }
}
