package io.whatnot.core.engine.leader;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.Request;
import io.whatnot.core.protocol.RequestCodec;

/**
 * A request in both its encoded and its decoded form.
 *
 * @param bytes the encoded request, which is forwarded and appended to the log
 * @param sender the requests of different senders take turns. It is the session, or negative for a client without one
 */
public record DecodedRequest(ByteString bytes, Request request, long sender) {
    private static final int CLIENT_BITS = 40;

    public DecodedRequest(ByteString bytes, Request request) {
        this(bytes, request, request.session());
    }

    /** Encodes a request that this node has made or changed. */
    public static DecodedRequest of(Request request) {
        return new DecodedRequest(RequestCodec.encode(request), request);
    }

    /** Encodes another request of the same sender. */
    DecodedRequest replacedBy(Request other) {
        return new DecodedRequest(RequestCodec.encode(other), other, sender);
    }

    /**
     * Names the sender of a request without a session.
     *
     * @param stream the stream of the node that has forwarded it; 0 if the client is connected to this node
     * @param client the client's number on its node; 0 for none
     */
    public DecodedRequest sentBy(long stream, long client) {
        if (client == 0 || request.session() != 0) {
            return this;
        }
        return new DecodedRequest(bytes, request, Long.MIN_VALUE | (stream << CLIENT_BITS ^ client));
    }

    /** Whether this is a priority request, which goes first and is never refused for lack of capacity. */
    public boolean isPriority() {
        return request.command().isPriority();
    }
}
