package io.whatnot.node.etcd.oracle;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An HTTP connection for one request at a time. The JDK's client would take more processor time than both servers. */
final class HttpConnection {
    record Response(int status, String body) {}

    private final URI server;
    private final Channel channel;

    HttpConnection(URI server, EventLoopGroup loop) {
        this.server = server;
        channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new HttpClientCodec())
                .connect(server.getHost(), server.getPort())
                .syncUninterruptibly()
                .channel();
    }

    /** @param lines gets each whole line of the body when it arrives; the result then has only the rest */
    CompletableFuture<Response> post(String path, String body, @Nullable Consumer<Response> lines) {
        var request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                path,
                Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8)));
        request.headers()
                .set(HttpHeaderNames.HOST, server.getAuthority())
                .set(HttpHeaderNames.CONTENT_LENGTH, request.content().readableBytes());
        Exchange exchange = new Exchange(lines);
        channel.eventLoop()
                .execute(() -> channel.pipeline()
                        .addLast(exchange)
                        .writeAndFlush(request)
                        .addListener(sent -> {
                            if (!sent.isSuccess()) {
                                exchange.result.completeExceptionally(sent.cause());
                            }
                        }));
        return exchange.result;
    }

    boolean isOpen() {
        return channel.isActive();
    }

    void close() {
        channel.close();
    }

    private static final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
        final CompletableFuture<Response> result = new CompletableFuture<>();
        private final @Nullable Consumer<Response> lines;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;
        private boolean keepsAlive;

        Exchange(@Nullable Consumer<Response> lines) {
            this.lines = lines;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) throws IOException {
            if (part instanceof HttpResponse head) {
                status = head.status().code();
                keepsAlive = HttpUtil.isKeepAlive(head);
            }
            if (part instanceof HttpContent content) {
                ByteBuf bytes = content.content();
                while (lines != null && bytes.bytesBefore((byte) '\n') >= 0) {
                    bytes.readBytes(body, bytes.bytesBefore((byte) '\n') + 1);
                    lines.accept(take());
                }
                bytes.readBytes(body, bytes.readableBytes());
            }
            if (part instanceof LastHttpContent) {
                if (!keepsAlive) {
                    context.close();
                }
                context.pipeline().remove(this);
                result.complete(take());
            }
        }

        private Response take() {
            Response response = new Response(status, body.toString(StandardCharsets.UTF_8));
            body.reset();
            return response;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            result.completeExceptionally(new IOException("the connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            result.completeExceptionally(cause);
        }
    }
}
