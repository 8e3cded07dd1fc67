package io.whatnot.node.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.wire.TooManyConnections;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells a client that its connection is over the limit. That takes a descriptor and perhaps a handshake, so only a few are told at a time. */
final class Refusals {
    private static final int AT_ONCE_MAX = 16;
    private static final long SECONDS_MAX = 2;

    private final Semaphore places = new Semaphore(AT_ONCE_MAX);
    private final @Nullable TlsContext tls;
    private final EventLoopGroup loops;

    Refusals(@Nullable TlsContext tls, EventLoopGroup loops) {
        this.tls = tls;
        this.loops = loops;
    }

    void refuse(Channel connection) {
        if (!places.tryAcquire()) {
            connection.unsafe().closeForcibly();
            return;
        }
        connection.closeFuture().addListener(closed -> places.release());
        if (tls != null) {
            tls.secure(connection);
        }
        connection.pipeline().addLast(new Answer());
        loops.register(connection);
    }

    /** Leaves the close to the client: with unread bytes, it would reset the connection, and the answer could be lost. */
    private static final class Answer extends SimpleChannelInboundHandler<Object> {
        private boolean isSent;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            Channel connection = context.channel();
            context.executor().schedule(() -> connection.close(), SECONDS_MAX, TimeUnit.SECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object bytes) {
            if (!isSent) {
                isSent = true;
                context.writeAndFlush(Unpooled.wrappedBuffer(TooManyConnections.frame()));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
