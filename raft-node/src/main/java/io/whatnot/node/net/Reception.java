package io.whatnot.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultEventLoopGroup;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.Future;
import io.whatnot.core.wire.plain.Offer;
import io.whatnot.core.wire.plain.PlainConnection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a new connection through TLS and its first bytes, and only then gives it to its server. By then it is known which
 * event loop the connection belongs on; a server's handlers can't move to another. So its handshake stays off the {@link
 * LogLoop}.
 */
final class Reception {
    private static final Logger LOG = LoggerFactory.getLogger(Reception.class);

    /** A new connection is closed if it does not finish its handshake and begin to speak in this time. */
    static final long SECONDS_MAX = 10;

    /** Chooses the event loop of a connection. */
    interface Placement {
        /** Returns null to leave it where it is. */
        @Nullable
        EventLoop loopOf(Channel connection, Offer offer);
    }

    private final @Nullable SslContext tls;
    private final EventLoopGroup loops;
    private final Placement placement;
    private final boolean speaksPlain;
    private final FailedHandshakes handshakes;

    /** @param tls null for plain text */
    Reception(
            FailedHandshakes handshakes,
            @Nullable SslContext tls,
            EventLoopGroup loops,
            Placement placement,
            boolean speaksPlain) {
        this.tls = tls;
        this.loops = loops;
        this.placement = placement;
        this.speaksPlain = speaksPlain;
        this.handshakes = handshakes;
    }

    /** The group for a server's connections, which have their loops already. It never starts a thread. */
    @SuppressWarnings("deprecation") // Netty 4.1 has no other class for this
    static EventLoopGroup keepingLoops() {
        return new DefaultEventLoopGroup(1) {
            @Override
            public ChannelFuture register(Channel connection) {
                return connection.newSucceededFuture();
            }
        };
    }

    /** @param server the pipeline of the listening socket, which gets the connection afterwards */
    void receive(Channel connection, ChannelHandlerContext server) {
        if (tls != null) {
            connection.pipeline().addLast(tls.newHandler(connection.alloc()));
        }
        handshakes.watch(connection);
        connection.pipeline().addLast(new Waiting(server));
        loops.register(connection);
    }

    /** Keeps the first bytes until the server's handlers are there. */
    private final class Waiting extends ByteToMessageDecoder {
        private final ChannelHandlerContext server;
        /** Keeps the old loop from reading while the connection moves. Handlers ask for more whenever they lack bytes. */
        private final ChannelHandler noReads = new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {}
        };

        private @Nullable Future<?> deadline;
        private boolean hasDecided;

        Waiting(ChannelHandlerContext server) {
            this.server = server;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            Channel connection = context.channel();
            deadline = context.executor().schedule(() -> connection.close(), SECONDS_MAX, TimeUnit.SECONDS);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> nothing) {
            Channel connection = context.channel();
            if (hasDecided || bytes.readableBytes() < Integer.BYTES || !connection.isActive()) {
                return;
            }
            Offer offer = Offer.in(bytes);
            if (offer == null) {
                return;
            }
            hasDecided = true;
            if (speaksPlain && offer != Offer.NONE) {
                connection.pipeline().addLast(PlainConnection.ofServer());
            }
            connection.pipeline().addFirst(noReads);
            connection.config().setAutoRead(false);
            EventLoop loop = placement.loopOf(connection, offer);
            Future<?> placed = loop == null ? context.executor().submit(() -> {}) : move(connection, loop);
            placed.addListener(done -> passOn(connection));
        }

        private Future<?> move(Channel connection, EventLoop loop) {
            ChannelPromise moved = connection.newPromise();
            connection.deregister().addListener(left -> loop.register(moved));
            return moved;
        }

        /** Calls the server on the connection's own loop, so that the connection can't close meanwhile. */
        @SuppressWarnings("ReferenceEquality")
        private void passOn(Channel connection) throws Exception {
            ChannelHandlerContext acceptor = server.pipeline().lastContext();
            if (!connection.isActive() || !server.channel().isOpen() || acceptor == null || acceptor == server) {
                connection.close();
                return;
            }
            ((ChannelInboundHandler) acceptor.handler()).channelRead(acceptor, connection);
            connection.pipeline().remove(noReads);
            connection.config().setAutoRead(true);
            connection.pipeline().remove(this); // this passes the bytes on
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("a connection failed before its first request: {}", cause.toString());
            context.close();
        }
    }
}
