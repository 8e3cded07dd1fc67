package io.whatnot.core.wire;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.protocol.v1.V1;
import java.util.concurrent.CompletableFuture;

/** A client's transport to the nodes. An endpoint is {@code host:port}; an invalid endpoint fails when it is used. */
public interface Wire extends AutoCloseable {
    /** Opens a control stream to a node. Reports a connection failure to the listener. */
    FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener);

    /** Opens a watch stream to a node. Reports a connection failure to the listener. */
    FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener);

    /** Asks a node for its status. */
    CompletableFuture<V1.StatusReply> status(String endpoint);

    /** Makes the call {@code Found} once. The future fails with a {@link StatusException}. */
    default CompletableFuture<V1.FoundReply> found(String endpoint, long timeoutMillis) {
        return CompletableFuture.failedFuture(new StatusException(Code.UNIMPLEMENTED, "this wire has no such call"));
    }

    /** Connects to a node ahead of the need, or keeps that connection for half a minute or more. Does not block. */
    default void keepConnection(String endpoint) {}

    /**
     * Makes later streams to the node use a new connection, because the present one may be dead without either side
     * knowing. Open streams stay on the old connection, which closes when they have ended. Does not block.
     */
    default void replaceConnection(String endpoint) {}

    /** Closes all connections, which ends all open streams. */
    @Override
    void close();
}
