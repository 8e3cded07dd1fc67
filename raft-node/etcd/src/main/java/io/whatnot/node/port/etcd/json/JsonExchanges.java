package io.whatnot.node.port.etcd.json;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one HTTP/1.1 connection, one after the other. It reads on during a call, to notice when the
 * client leaves, and stops reading only while something that it has read must wait.
 */
public final class JsonExchanges extends ChannelInboundHandlerAdapter implements Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(JsonExchanges.class);

    /** The time for the headers of the first request, and for the rest of a body that nobody needs. */
    private static final long REQUEST_SECONDS_MAX = 10;

    /** The time between a response and the end of the next request's headers. */
    private static final long IDLE_SECONDS_MAX = 120;

    /** One read of the socket has fewer parts. Native sockets read on without a pause when a client ends its output. */
    private static final int WAITING_MAX = 20_000;

    private final Channel channel;
    private final Connection connection;
    private final JsonRoutes routes;
    private final Queue<HttpObject> waiting = new ArrayDeque<>();

    private @Nullable JsonCall<?> call;
    private @Nullable Future<?> deadline;
    private boolean isInBody;
    private boolean isResponding;
    private boolean isProceeding;

    private JsonExchanges(Channel channel, Connection connection, JsonRoutes routes) {
        this.channel = channel;
        this.connection = connection;
        this.routes = routes;
    }

    /** Adds the handlers for JSON to a connection. */
    public static void serve(Channel channel, Connection connection, JsonRoutes routes) {
        JsonExchanges exchanges = new JsonExchanges(channel, connection, routes);
        channel.pipeline()
                .addLast(new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(Tokens.HEADER_BYTES_MAX)))
                .addLast(new HttpServerKeepAliveHandler())
                .addLast(exchanges);
        exchanges.closeIn(REQUEST_SECONDS_MAX);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpObject part && channel.isActive() && waiting.size() < WAITING_MAX) {
            waiting.add(part);
            proceed();
        } else {
            ReferenceCountUtil.release(message);
            channel.close();
        }
    }

    @Override
    public ByteBufAllocator buffers() {
        return channel.alloc();
    }

    @Override
    public ChannelFuture write(HttpObject part) {
        return channel.writeAndFlush(part);
    }

    /** Handles what has arrived, as far as nothing must wait. */
    @Override
    public void proceed() {
        if (isProceeding) {
            return;
        }
        isProceeding = true;
        try {
            while (!waiting.isEmpty() && channel.isActive() && handle(waiting.element())) {
                ReferenceCountUtil.release(waiting.poll());
            }
        } finally {
            isProceeding = false;
        }
        channel.config().setAutoRead(waiting.isEmpty());
    }

    /** Returns false if the part must wait. */
    private boolean handle(HttpObject part) {
        if (part instanceof HttpRequest request) {
            if (isResponding) {
                return false;
            }
            begin(request);
        } else if (part.decoderResult().isFailure()) {
            channel.close();
        } else if (part instanceof HttpContent content) {
            JsonCall<?> reader = call;
            if (reader != null && !reader.read(content.content())) {
                return false;
            }
            if (part instanceof LastHttpContent) {
                endBody(reader);
            }
        }
        return true;
    }

    private void begin(HttpRequest request) {
        cancelDeadline();
        isInBody = true;
        isResponding = true;
        if (request.decoderResult().isFailure()) {
            String text = "the request is malformed, or its headers have more than " + Tokens.HEADER_BYTES_MAX
                    + " bytes; this port speaks HTTP/1.1 and gRPC";
            respond(Responses.error(new EtcdError(Code.INVALID_ARGUMENT, text)), false);
            return;
        }
        FullHttpResponse page = routes.page(request);
        boolean awaitsConsent = HttpUtil.is100ContinueExpected(request);
        if (page != null) {
            respond(page, !awaitsConsent);
            return;
        }
        try {
            JsonCall<?> begun = new JsonCall<>(this, connection, routes.method(request), request);
            call = begun;
            if (awaitsConsent) {
                channel.writeAndFlush(new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
            }
            begun.start();
        } catch (RefusedCall refused) {
            respond(routes.refusal(request, refused.error()), !awaitsConsent);
        }
    }

    private void respond(FullHttpResponse response, boolean canGoOn) {
        HttpUtil.setKeepAlive(response, canGoOn);
        closeIn(REQUEST_SECONDS_MAX);
        channel.writeAndFlush(response).addListener(sent -> responded(sent.isSuccess()));
    }

    private void endBody(@Nullable JsonCall<?> reader) {
        isInBody = false;
        if (reader != null) {
            reader.bodyEnded();
        } else if (!isResponding) {
            closeIn(IDLE_SECONDS_MAX);
        }
    }

    /** The whole response has left. The rest of the body is dropped: a close could keep the client from reading. */
    @Override
    public void responded(boolean isSent) {
        forgetCall();
        isResponding = false;
        if (!isSent) {
            channel.close();
        } else if (channel.isActive()) {
            closeIn(isInBody ? REQUEST_SECONDS_MAX : IDLE_SECONDS_MAX);
            proceed();
        }
    }

    private void forgetCall() {
        if (call != null) {
            call.release();
            call = null;
        }
    }

    private void closeIn(long seconds) {
        cancelDeadline();
        deadline = channel.eventLoop().schedule(() -> channel.close(), seconds, TimeUnit.SECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelDeadline();
        forgetCall();
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof ChannelException || cause instanceof CodecException) {
            LOG.debug("the connection of an etcd client was closed after an error: {}", cause.toString());
        } else {
            LOG.error("a request of an etcd client failed because of a bug. Please report it", cause);
        }
        context.close();
    }
}
