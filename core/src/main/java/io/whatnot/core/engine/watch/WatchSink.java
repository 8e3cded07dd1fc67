package io.whatnot.core.engine.watch;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;

/** Where the hub sends the replies for one client. No method may block. */
public interface WatchSink {
    /** Whether the client reads fast enough for more events. After false, its watches wait until they are resumed. */
    boolean hasRoom();

    /** Takes a reply, also without room. Only the hub's thread calls this. */
    void send(V1.WatchReply reply);

    /** About how many bytes of replies the client has not read. Any thread may ask. */
    long unreadBytes();

    /** Ends the client's connection at once. Any thread may call this. */
    void fail(StreamFailure why);
}
