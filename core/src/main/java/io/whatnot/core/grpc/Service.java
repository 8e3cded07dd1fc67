package io.whatnot.core.grpc;

import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/** What a server offers on one connection. */
public interface Service {
    /** Returns the listener of a new call, or refuses the call before any of its messages is read. */
    ServerCall.Listener begin(ServerCall call, String path, Http2Headers headers) throws StatusException;

    /** Takes on a request that is no call of gRPC. Returns null if its body is not wanted. */
    default @Nullable StreamReader beginPlain(ServerConnection http2, Http2Stream stream, Http2Headers headers)
            throws Http2Exception {
        http2.end(stream, GrpcHeaders.NOT_GRPC);
        return null;
    }

    /** Runs the task that handles everything of one read of the socket. */
    default void read(Runnable task) {
        task.run();
    }
}
