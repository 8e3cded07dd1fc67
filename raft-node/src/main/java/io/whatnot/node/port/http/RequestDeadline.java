package io.whatnot.node.port.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose request takes too long to arrive. A client that sends a byte now and then would occupy it for ever (an attack known as Slowloris).
 */
final class RequestDeadline extends ChannelInboundHandlerAdapter {
    private static final int SECONDS_MAX = 10;

    private @Nullable Future<?> end;

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        begin(context);
        super.channelActive(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
        begin(context);
        super.channelRead(context, bytes);
    }

    private void begin(ChannelHandlerContext context) {
        if (end == null) {
            end = context.executor().schedule(() -> context.close(), SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Cancels the deadline, because the complete request has arrived. */
    void met() {
        if (end != null) {
            end.cancel(false);
            end = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        met();
        super.channelInactive(context);
    }
}
