package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.log.V1Log;
import java.util.ArrayList;
import java.util.List;

/** Log entries: a time, and requests in the bytes they came in. */
public final class EntryCodec {
    private EntryCodec() {}

    /** The bytes of an entry of these encoded requests. */
    public static byte[] encode(long timeMillis, List<ByteString> requests) {
        return encode(timeMillis, requests, 0);
    }

    /** The same of one that may found the cluster at a feature level; 0 for one that does not. */
    public static byte[] encode(long timeMillis, List<ByteString> requests, int foundingLevel) {
        return V1Log.Entry.newBuilder()
                .setTime(timeMillis)
                .addAllRequests(requests)
                .setFoundingLevel(foundingLevel)
                .build()
                .toByteArray();
    }

    /**
     * The entry in these bytes. The leader could read every request in it, so software that can't has other rules than the
     * leader's. It must not guess what the others make of the request: whoever gets an exception here is to stop.
     *
     * @throws InvalidProtocolBufferException if they are no entry, or a request in it is none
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
