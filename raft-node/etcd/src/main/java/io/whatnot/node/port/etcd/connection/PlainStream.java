package io.whatnot.node.port.etcd.connection;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.whatnot.core.grpc.StreamReader;

/** A stream of HTTP/2 with a request that is no call of gRPC. Proxies send both kinds over one connection. */
public interface PlainStream {
    /** Takes on such streams. */
    interface Server {
        StreamReader begin(HttpRequest request, PlainStream stream);
    }

    ByteBufAllocator buffers();

    /** Sends a whole response, or a part of one. Any thread may call it. */
    ChannelFuture write(HttpObject part);

    /** Lets the client send as many bytes again as {@link StreamReader#received} has held back. */
    void consumed(int bytes);
}
