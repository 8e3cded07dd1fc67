package io.whatnot.node.port.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.watch.WatchControl;
import io.whatnot.core.engine.watch.WatchSink;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Streams a watch as server-sent events (HTML standard, 9.2). Each event contains a WatchReply. Progress is sent twice
 * a second, which shows that the node is alive.
 *
 * <p>The watch gets credit for the bytes that the browser has accepted, up to {@link #BYTES_A_SECOND_MAX}. So a browser
 * that does not read costs little memory, and a browser that watches a busy cluster costs little time. It falls behind,
 * and is eventually notified that events are missing.
 */
final class WatchEvents implements WatchSink {
    private static final long CREDIT_BYTES = 1 << 20;
    private static final long BYTES_A_SECOND_MAX = 512 << 10;

    private final Channel channel;
    private final WatchControl watch;
    private final AtomicLong unreadBytes = new AtomicLong();
    /** Whether the hub has found the connection full, and waits to be resumed. */
    private volatile boolean isRoomWanted;
    /** When the bytes sent so far would finish at the maximum rate. Used only on the event loop. */
    private long paidUntilNanos = System.nanoTime();

    private WatchEvents(Engine engine, Peer peer, V1.StartWatch start, Channel channel) {
        this.channel = channel;
        this.watch = engine.watch(start, peer, this); // only the event loop, on which this runs, reads the field
    }

    /** Responds with a watch that lasts as long as the connection. Call it on the connection's event loop. */
    static void start(Engine engine, Peer peer, V1.StartWatch.Builder watch, Exchange exchange) {
        Channel channel = exchange.channel();
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        Exchange.protect(response.headers());
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream");
        HttpUtil.setTransferEncodingChunked(response, true);
        channel.writeAndFlush(response);
        channel.pipeline().remove(ReadTimeoutHandler.class); // a listening browser sends no data
        channel.pipeline().removeLast(); // ignore further requests on this connection
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                AdminServer.closeAfter(context, cause);
            }
        });
        channel.config().setAutoRead(true); // needed to detect a closed connection
        WatchEvents events =
                new WatchEvents(engine, peer, watch.setCredit(CREDIT_BYTES).build(), channel);
        channel.closeFuture().addListener(closed -> events.watch.close());
    }

    @Override
    public boolean hasRoom() {
        if (!isFull()) {
            return true;
        }
        isRoomWanted = true;
        return !isFull(); // the last write may have ended in the meantime
    }

    private boolean isFull() {
        long bytes = unreadBytes.get();
        return bytes >= CREDIT_BYTES || (bytes > 0 && !channel.isWritable());
    }

    @Override
    public void send(V1.WatchReply reply) {
        unreadBytes.addAndGet(reply.getSerializedSize());
        onEventLoop(() -> write(reply)); // the hub's thread has no time for JSON
    }

    private void write(V1.WatchReply reply) {
        byte[] event = ("data: " + Json.of(reply) + "\n\n").getBytes(StandardCharsets.UTF_8);
        int bytes = reply.getSerializedSize();
        boolean usesCredit = reply.hasState() || reply.hasEvents();
        channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event)))
                .addListener(written -> {
                    unreadBytes.addAndGet(-bytes);
                    if (written.isSuccess()) {
                        taken(usesCredit ? bytes : 0);
                    }
                });
        if (reply.hasEnded()) {
            close();
        }
    }

    private void taken(long bytes) {
        if (bytes > 0) {
            long now = System.nanoTime();
            paidUntilNanos = Math.max(now, paidUntilNanos) + TimeUnit.SECONDS.toNanos(bytes) / BYTES_A_SECOND_MAX;
            channel.eventLoop().schedule(() -> watch.addCredit(bytes), paidUntilNanos - now, TimeUnit.NANOSECONDS);
        }
        if (isRoomWanted) {
            isRoomWanted = false;
            watch.resume();
        }
    }

    @Override
    public long unreadBytes() {
        return unreadBytes.get();
    }

    @Override
    public void fail(StreamFailure why) {
        onEventLoop(() -> {
            close();
            if (!channel.isWritable()) {
                channel.close(); // a browser that does not read would keep the memory for good
            }
        });
    }

    private void onEventLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            // The server has stopped, and has closed the connection.
        }
    }

    private void close() {
        channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(written -> channel.close());
    }
}
