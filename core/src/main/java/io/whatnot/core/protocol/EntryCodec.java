package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.log.V1Log;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes log entries: a time, and requests in their original bytes. */
public final class EntryCodec {
    private EntryCodec() {}

    /** The bytes of an entry of these encoded requests. */
    public static byte[] encode(long timeMillis, List<ByteString> requests) {
        return encode(timeMillis, requests, 0);
    }

    /** Encodes an entry with the cluster's initial feature level; 0 for none. */
    public static byte[] encode(long timeMillis, List<ByteString> requests, int foundingLevel) {
        return V1Log.Entry.newBuilder()
                .setTime(timeMillis)
                .addAllRequests(requests)
                .setFoundingLevel(foundingLevel)
                .build()
                .toByteArray();
    }

    /**
     * Decodes an entry. The leader decoded every request in it, so a failure means that this version has different
     * rules. A node must not guess how other replicas apply the request: it must stop if this method throws.
     *
     * @throws InvalidProtocolBufferException if the entry or one of its requests is malformed
     * @throws UnsupportedException if something in it is not known to this version
     * @throws IllegalArgumentException if it breaks a rule of the model
     */
    public static Entry decode(ByteString bytes) throws InvalidProtocolBufferException {
        V1Log.Entry message = WholeMessage.parse(V1Log.Entry.parser(), bytes);
        KnownFields.require(message, "an entry of the log");
        List<Request> requests = new ArrayList<>(message.getRequestsCount());
        for (ByteString request : message.getRequestsList()) {
            requests.add(RequestCodec.decode(request));
        }
        return new Entry(message.getTime(), requests, message.getFoundingLevel());
    }
}
