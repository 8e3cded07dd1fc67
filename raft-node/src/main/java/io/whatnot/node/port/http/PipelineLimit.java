package io.whatnot.node.port.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.util.ReferenceCountUtil;

/**
 * Closes a connection that has too many requests whose answers have not left the node. An {@link Exchange} pauses
 * reading, but that is not enough: Netty's aggregator answers some requests by itself (100, 413, 417), and reads on.
 */
final class PipelineLimit extends ChannelDuplexHandler {
    static final int UNANSWERED_MAX = 32;

    private int unanswered;
    private boolean isClosing;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isClosing && message instanceof HttpRequest && ++unanswered > UNANSWERED_MAX) {
            isClosing = true;
            context.close();
        }
        if (isClosing) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response
                && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
            context.write(message, promise.unvoid().addListener(written -> unanswered = Math.max(0, unanswered - 1)));
        } else {
            context.write(message, promise);
        }
    }
}
