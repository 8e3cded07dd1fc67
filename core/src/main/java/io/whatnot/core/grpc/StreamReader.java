package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;

/** Receives the body of one stream of HTTP/2. */
public interface StreamReader {
    /** Returns how many of the bytes the peer may send again at once. {@link GrpcConnection#consumed} frees the others. */
    int received(ByteBuf bytes, boolean isLast);

    /** The peer has reset the stream or gone, or both sides have ended it. */
    void closed();
}
