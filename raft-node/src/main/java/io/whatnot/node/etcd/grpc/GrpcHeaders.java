package io.whatnot.node.etcd.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status.Code;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.whatnot.node.etcd.call.EtcdError;
import io.whatnot.node.etcd.connection.RefusedCall;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads and writes the headers and trailers that the specification "gRPC over HTTP/2" defines. */
final class GrpcHeaders {
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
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
        if (encoding != null && !AsciiString.contentEquals(encoding, "identity")) {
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
        }
        trailers.addInt(STATUS, (error == null ? Code.OK : error.code()).value());
        return error == null ? trailers : trailers.add(MESSAGE, percentEncoded(error.text()));
    }

    /** The answer to a request that is no call of gRPC. */
    static Http2Headers notGrpc() {
        EtcdError error = new EtcdError(Code.INTERNAL, "HTTP/2 is only for gRPC here; send JSON by HTTP/1.1");
        return trailers(error, true).status(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE.codeAsText());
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
