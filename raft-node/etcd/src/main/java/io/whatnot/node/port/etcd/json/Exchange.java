package io.whatnot.node.port.etcd.json;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpObject;

/** What a {@link JsonCall} needs of its request and response, over either version of HTTP. */
interface Exchange {
    ByteBufAllocator buffers();

    /** Sends a whole response, or a part of one. Any thread may call it. */
    ChannelFuture write(HttpObject part);

    /** The call can read more of the body. */
    void proceed();

    /** The whole response has left, or could not be sent. */
    void responded(boolean isSent);
}
