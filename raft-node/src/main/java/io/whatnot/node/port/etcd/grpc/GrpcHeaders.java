package io.whatnot.node.port.etcd.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status.Code;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads and writes the headers and trailers that the specification "gRPC over HTTP/2" defines. */
final class GrpcHeaders {
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final AsciiString IDENTITY = AsciiString.cached("identity");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString TOKEN = AsciiString.cached("token");
    private static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");

    /** Clients accept 8 KiB of headers, and a byte of the text can take three. */
    private static final int TEXT_BYTES_MAX = 2_000;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** Come before the first reply. */
    static final Http2Headers RESPONSE = ReadOnlyHttp2Headers.serverHeaders(
            false, HttpResponseStatus.OK.codeAsText(), HttpHeaderNames.CONTENT_TYPE, GRPC);

    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    private GrpcHeaders() {}

    static boolean isGrpc(Http2Headers request) {
        CharSequence type = request.get(HttpHeaderNames.CONTENT_TYPE);
        return type != null && AsciiString.of(type).startsWith(GRPC);
    }

    static void requireUncompressed(Http2Headers request) throws RefusedCall {
        CharSequence encoding = request.get(ENCODING);
        if (encoding != null && !AsciiString.contentEquals(encoding, IDENTITY)) {
            throw new RefusedCall(
                    Code.UNIMPLEMENTED, "this node does not read the encoding " + encoding + "; turn compression off");
        }
    }

    static @Nullable String token(Http2Headers request) {
        CharSequence token = request.get(TOKEN);
        CharSequence found = token != null ? token : request.get(HttpHeaderNames.AUTHORIZATION);
        return found == null ? null : found.toString();
    }

    static boolean needsLeader(Http2Headers request) {
        return AsciiString.contentEquals(request.get(HAS_LEADER), "true");
    }

    /** The headers that end a call. If it had no reply, they must also be its first headers. */
    static Http2Headers trailers(@Nullable EtcdError error, boolean hadReply) {
        if (error == null && hadReply) {
            return SUCCESS;
        }
        Http2Headers trailers = new DefaultHttp2Headers(false);
        if (!hadReply) {
            trailers.status(HttpResponseStatus.OK.codeAsText()).add(HttpHeaderNames.CONTENT_TYPE, GRPC);
            trailers.add(ACCEPT_ENCODING, IDENTITY); // a client whose compression is refused learns what to use
        }
        trailers.addInt(STATUS, (error == null ? Code.OK : error.code()).value());
        return error == null ? trailers : trailers.add(MESSAGE, percentEncoded(error.text()));
    }

    /** Reads the head of a request that is no call of gRPC. If it is malformed, only its stream fails. */
    static HttpRequest plainRequest(int stream, Http2Headers request) throws Http2Exception {
        try {
            return HttpConversionUtil.toHttpRequest(stream, request, true);
        } catch (IllegalArgumentException | NullPointerException malformed) { // Netty throws both for missing parts
            throw Http2Exception.streamError(stream, Http2Error.PROTOCOL_ERROR, malformed, "the request is malformed");
        }
    }

    private static String percentEncoded(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        StringBuilder encoded = new StringBuilder();
        for (int i = 0; i < Math.min(bytes.length, TEXT_BYTES_MAX); i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '%') {
                encoded.append((char) bytes[i]);
            } else {
                encoded.append('%').append(HEX.toHexDigits(bytes[i]));
            }
        }
        return bytes.length > TEXT_BYTES_MAX ? encoded + "..." : encoded.toString();
    }
}
