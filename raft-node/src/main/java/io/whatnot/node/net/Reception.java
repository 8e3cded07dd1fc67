package io.whatnot.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import io.whatnot.core.grpc.TlsContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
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

    private final FailedHandshakes handshakes;
    private final @Nullable TlsContext tls;
    private final EventLoopGroup loops;
    private final Placement placement;
    private final Consumer<Channel> server;

    /**
     * Chooses the event loop of a connection.
     *
     * @param loopOf returns null to leave it where it is
     * @param isForEntries whether it applies only to connections with the {@link Offer} of entries
     */
    record Placement(Function<Channel, @Nullable EventLoop> loopOf, boolean isForEntries) {}

    /**
     * @param tls null for plain text
     * @param server adds its handlers to a connection, on that connection's loop
     */
    Reception(
            FailedHandshakes handshakes,
            @Nullable TlsContext tls,
            EventLoopGroup loops,
            Placement placement,
            Consumer<Channel> server) {
        this.handshakes = handshakes;
        this.tls = tls;
        this.loops = loops;
        this.placement = placement;
        this.server = server;
    }

    void receive(Channel connection) {
        if (tls != null) {
            tls.secure(connection);
        }
        handshakes.watch(connection);
        connection.pipeline().addLast(new Waiting());
        loops.register(connection);
    }

    /** Keeps the first bytes until the server's handlers are there. */
    private final class Waiting extends ByteToMessageDecoder {
        /** Keeps the old loop from reading while the connection moves. Handlers ask for more whenever they lack bytes. */
        private final ChannelHandler noReads = new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {}
        };

        private @Nullable Future<?> deadline;
        private boolean hasDecided;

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
            Boolean mayMove = placement.isForEntries ? Offer.hasEntries(bytes) : Boolean.TRUE;
            if (mayMove == null) {
                return;
            }
            hasDecided = true;
            connection.pipeline().addFirst(noReads);
            connection.config().setAutoRead(false);
            EventLoop loop = mayMove ? placement.loopOf.apply(connection) : null;
            Future<?> placed = loop == null ? context.executor().submit(() -> {}) : move(connection, loop);
            placed.addListener(done -> passOn(connection));
        }

        private Future<?> move(Channel connection, EventLoop loop) {
            ChannelPromise moved = connection.newPromise();
            connection.deregister().addListener(left -> loop.register(moved));
            return moved;
        }

        /** Calls the server on the connection's own loop, so that the connection can't close meanwhile. */
        private void passOn(Channel connection) {
            if (!connection.isActive()) {
                connection.close();
                return;
            }
            server.accept(connection);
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
