package io.whatnot.node.port.etcd.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;

/** A stream of HTTP/2 with a request that is no call of gRPC. Proxies send both kinds over one connection. */
public interface PlainStream {
    /** Takes on such streams. */
    interface Server {
        Reader begin(HttpRequest request, PlainStream stream);
    }

    /** Receives the body of a request, on the connection's event loop. */
    interface Reader {
        /** Returns how many of the bytes the client may send again at once. */
        int received(ByteBuf bytes, boolean isLast);

        /** The client has reset the stream or gone, or both sides have ended it. */
        void closed();
    }

    ByteBufAllocator buffers();

    /** Sends a whole response, or a part of one. Any thread may call it. */
    ChannelFuture write(HttpObject part);

    /** Lets the client send as many bytes again as {@link Reader#received} has held back. */
    void consumed(int bytes);
}
