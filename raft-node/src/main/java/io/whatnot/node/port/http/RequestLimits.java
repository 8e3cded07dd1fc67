package io.whatnot.node.port.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Tokens;
import java.nio.charset.StandardCharsets;

/** The limits of a request's first line and headers, and the answers to requests that can't be decoded. */
final class RequestLimits {
    /** Has room for two of the longest paths, with three characters for each byte. */
    private static final int LINE_BYTES_MAX = 32 << 10;

    private RequestLimits() {}

    static HttpServerCodec codec() {
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(Tokens.HEADER_BYTES_MAX));
    }

    /** The answer to a request at which the codec has failed. */
    static FullHttpResponse refusal(Throwable failure) {
        if (failure instanceof TooLongHttpLineException) {
            return refusal(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "the line with the URL has more than " + LINE_BYTES_MAX + " bytes; send a shorter URL");
        }
        if (failure instanceof TooLongFrameException) {
            return refusal(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the headers have more than " + Tokens.HEADER_BYTES_MAX + " bytes; send fewer cookies, and a token"
                            + " of at most " + Tokens.BYTES_MAX + " bytes");
        }
        return refusal(HttpResponseStatus.BAD_REQUEST, "the request is malformed; this port speaks HTTP/1.1");
    }

    private static FullHttpResponse refusal(HttpResponseStatus status, String message) {
        byte[] json = Json.of(V1.Refused.newBuilder()
                        .setCode(V1.ErrorCode.INVALID_ARGUMENT)
                        .setMessage(message)
                        .build())
                .getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(json));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
        HttpUtil.setContentLength(response, json.length);
        Exchange.protect(response.headers());
        return response;
    }
}
