package io.whatnot.node.port.etcd.connection;

import com.google.protobuf.ByteString;
import io.whatnot.node.port.etcd.call.EtcdError;
import org.jspecify.annotations.Nullable;

/** How an {@link OpenCall} reaches its client. Unless a method says otherwise, it runs on the connection's event loop. */
public interface CallTransport {
    /** The most that a transport buffers behind a request that waits. */
    int WINDOW_BYTES = 512 << 10;

    boolean isJson();

    /** Writes a reply. A large one is written on another thread; {@code write} and {@code end} never overlap. */
    void write(ByteString encodedReply);

    /** Ends the call; with success if there is no error. {@link OpenCall#gone} must follow, at once or later. */
    void end(@Nullable EtcdError error);

    /** Whether all replies have left the process. When this becomes true, call {@link OpenCall#drained}. */
    boolean isDrained();

    /** Allows one more request of a stream. It may arrive before this method returns. */
    void readRequest();
}
