package io.whatnot.node.port.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP request and its response. Any thread may respond, once. The connection's next request is read after that. */
final class Exchange implements UnreadBytes.Client {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final Channel channel;
    private final UnreadBytes unread;
    private volatile long unreadBytes;
    private final HttpMethod method;
    private final HttpHeaders headers;
    private final boolean keepAlive;
    private final String uri;
    private final String body;

    /** Copies the data it needs, so the caller may release the request afterwards. */
    Exchange(Channel channel, FullHttpRequest request, UnreadBytes unread) {
        this.unread = unread;
        channel.config().setAutoRead(false);
        this.channel = channel;
        this.method = request.method();
        this.headers = request.headers().copy();
        this.keepAlive = HttpUtil.isKeepAlive(request);
        this.uri = request.uri();
        this.body = request.content().toString(StandardCharsets.UTF_8);
    }

    HttpMethod method() {
        return method;
    }

    /**
     * The request's path.
     *
     * @throws IllegalArgumentException if the path is malformed
     */
    String path() {
        return new QueryStringDecoder(uri).path();
    }

    /**
     * The query parameters.
     *
     * @throws IllegalArgumentException if the query is malformed or repeats a parameter
     */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        // Each byte becomes one character here, because Netty would replace bytes that are not UTF-8.
        new QueryStringDecoder(uri, StandardCharsets.ISO_8859_1).parameters().forEach((bytes, values) -> {
            String name = utf8("the name of a parameter", bytes);
            if (values.size() != 1) {
                throw new IllegalArgumentException(
                        "parameter \"" + name + "\" is set " + values.size() + " times; set it once");
            }
            parameters.put(name, utf8("parameter \"" + name + "\"", values.get(0)));
        });
        return parameters;
    }

    private static String utf8(String what, String bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(what + " is not UTF-8; encode it so, for example \u00f6 as %C3%B6", e);
        }
    }

    String body() {
        return body;
    }

    /** The value of that header; null if the request has none. */
    @Nullable
    String header(CharSequence name) {
        return headers.get(name);
    }

    /** The remote address; null if there is none. */
    @Nullable
    InetAddress address() {
        return channel.remoteAddress() instanceof InetSocketAddress socket ? socket.getAddress() : null;
    }

    /** The connection's TLS session; null without TLS. */
    @Nullable
    SSLSession tls() {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        return handler == null ? null : handler.engine().getSession();
    }

    /** The event loop of the connection. */
    ScheduledExecutorService loop() {
        return channel.eventLoop();
    }

    Channel channel() {
        return channel;
    }

    void json(HttpResponseStatus status, String json) {
        answer(status, "application/json", json.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds with the protocol's refusal message as JSON. */
    void refuse(V1.Refused refused) {
        json(Json.status(refused.getCode()), Json.of(refused));
    }

    void refuse(HttpResponseStatus status, V1.ErrorCode code, String message) {
        json(
                status,
                Json.of(V1.Refused.newBuilder()
                        .setCode(code)
                        .setMessage(message)
                        .build()));
    }

    /** Registers a future that responds later. If it fails, which is a bug, the client gets an internal error. */
    void answeredBy(CompletableFuture<?> answering) {
        answering.exceptionally(bug -> {
            LOG.error("bug: a request for {} could not be answered", uri, bug);
            refuse(
                    HttpResponseStatus.INTERNAL_SERVER_ERROR,
                    V1.ErrorCode.INTERNAL,
                    "the node failed to answer, which is a bug. Its log has the details");
            return null;
        });
    }

    void answer(HttpResponseStatus status, String type, byte[] content) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(content));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, content.length);
        protect(response.headers());
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        if (method.equals(HttpMethod.HEAD)) {
            response.content().clear();
        }
        unreadBytes = response.content().readableBytes();
        channel.writeAndFlush(response)
                .addListener(written -> {
                    unreadBytes = 0;
                    unread.forget(this);
                })
                .addListener(keepAlive ? written -> channel.config().setAutoRead(true) : ChannelFutureListener.CLOSE);
        unread.sentTo(this);
    }

    @Override
    public long unreadBytes() {
        return unreadBytes;
    }

    @Override
    public void cutOff(StreamFailure why) {
        LOG.debug("closing an HTTP connection: {}", why.message());
        channel.close();
    }

    /** Sets headers that stop other sites from using the response or injecting content into the console. */
    static void protect(HttpHeaders headers) {
        headers.set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer")
                .set(
                        "Content-Security-Policy",
                        "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    }
}
