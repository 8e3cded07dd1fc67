package io.whatnot.node.port.etcd.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Closes a connection whose client answers no ping, or makes no calls. */
final class Liveness extends ChannelInboundHandlerAdapter {
    private static final int TICK_SECONDS = 5;

    /** Longer than for our own clients: a client in Python or JavaScript answers no ping while it is busy. */
    private static final int SILENT_SECONDS = 30;

    private static final int IDLE_SECONDS_MAX = 600;

    private final GrpcConnection http2;
    private int silentSeconds;
    private int idleSeconds;
    private int lastStream;

    Liveness(GrpcConnection http2) {
        this.http2 = http2;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Future<?> ticks = context.executor()
                .scheduleWithFixedDelay(() -> tick(context), TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
        context.channel().closeFuture().addListener(closed -> ticks.cancel(false));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        silentSeconds = 0;
        context.fireChannelRead(bytes);
    }

    private void tick(ChannelHandlerContext context) {
        Http2Connection streams = http2.connection();
        boolean isIdle = streams.numActiveStreams() == 0 && streams.remote().lastStreamCreated() == lastStream;
        lastStream = streams.remote().lastStreamCreated();
        idleSeconds = isIdle ? idleSeconds + TICK_SECONDS : 0;
        silentSeconds += TICK_SECONDS;
        if (silentSeconds >= 2 * SILENT_SECONDS) {
            context.close();
        } else if (idleSeconds >= IDLE_SECONDS_MAX) {
            context.channel().close(); // through the codec, which says goodbye
        } else if (silentSeconds == SILENT_SECONDS) {
            http2.ping();
        }
    }
}
