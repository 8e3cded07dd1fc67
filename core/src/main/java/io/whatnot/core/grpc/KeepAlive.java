package io.whatnot.core.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Closes a connection whose peer answers no ping, or that has no calls. It counts ticks, so a pause of this process is only one. */
final class KeepAlive extends ChannelInboundHandlerAdapter {
    private final GrpcConnection http2;
    private final long tickMillis;
    private long silentMillis;
    private long idleMillis;
    private int lastStream;

    KeepAlive(GrpcConnection http2) {
        this.http2 = http2;
        this.tickMillis = Math.min(http2.limits.pingMillis(), http2.limits.idleMillis()) / 2;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Future<?> ticks =
                context.executor().scheduleWithFixedDelay(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(_ -> ticks.cancel(false));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        silentMillis = 0;
        context.fireChannelRead(bytes);
    }

    private void tick() {
        try {
            look();
        } catch (OutOfMemoryError e) {
            // To throw it would end the ticks.
        }
    }

    private void look() {
        Http2Connection streams = http2.connection();
        int last = (streams.isServer() ? streams.remote() : streams.local()).lastStreamCreated();
        idleMillis = streams.numActiveStreams() == 0 && last == lastStream ? idleMillis + tickMillis : 0;
        lastStream = last;
        silentMillis += tickMillis;
        long pingMillis = http2.limits.pingMillis();
        if (silentMillis >= 2 * pingMillis) {
            http2.abort(new IOException("the peer has not answered a ping"));
        } else if (silentMillis >= pingMillis && silentMillis - tickMillis < pingMillis) {
            http2.ping();
        }
        if (idleMillis >= http2.limits.idleMillis()) {
            http2.retire();
        }
    }
}
