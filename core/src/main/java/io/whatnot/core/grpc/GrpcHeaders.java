package io.whatnot.core.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.net.URLDecoder;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads and writes the headers and trailers of calls. */
public final class GrpcHeaders {
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString HTTP_OK = AsciiString.cached("200");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final AsciiString IDENTITY = AsciiString.cached("identity");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");

    /** Clients accept 8 KiB of headers, and a byte of the text can take three. */
    private static final int TEXT_BYTES_MAX = 2_000;

    /** A timeout has at most eight digits. */
    private static final long TIMEOUT_MAX = 99_999_999;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** Come before the first reply. */
    static final Http2Headers RESPONSE = ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC);

    static final Http2Headers NOT_GRPC = ReadOnlyHttp2Headers.serverHeaders(false, AsciiString.cached("415"));

    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    private GrpcHeaders() {}

    /** @param timeoutMillis 0 for none */
    static Http2Headers request(String scheme, String authority, String path, long timeoutMillis) {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method(POST)
                .scheme(scheme)
                .path(path)
                .authority(authority)
                .add("te", "trailers")
                .add(CONTENT_TYPE, GRPC);
        return timeoutMillis == 0 || timeoutMillis > TIMEOUT_MAX
                ? headers
                : headers.add("grpc-timeout", timeoutMillis + "m");
    }

    static boolean isCall(Http2Headers request) {
        return AsciiString.contentEquals(request.method(), POST) && isGrpc(request);
    }

    private static boolean isGrpc(Http2Headers headers) {
        CharSequence type = headers.get(CONTENT_TYPE);
        return type != null && AsciiString.of(type).startsWith(GRPC);
    }

    /** The compression of a call's messages; null for none. */
    public static @Nullable String encoding(Http2Headers headers) {
        CharSequence encoding = headers.get(ENCODING);
        return encoding == null || AsciiString.contentEquals(encoding, IDENTITY) ? null : encoding.toString();
    }

    /** The refusal of a compression. */
    public static StatusException unreadable(String encoding) {
        return new StatusException(
                Code.UNIMPLEMENTED, "this port does not read the encoding " + encoding + "; turn compression off");
    }

    /** The headers that end a call. If it had no reply, they must also be its first headers. */
    static Http2Headers trailers(Status status, boolean hadReply) {
        if (status.isOk() && hadReply) {
            return SUCCESS;
        }
        Http2Headers trailers = new DefaultHttp2Headers(false);
        if (!hadReply) {
            trailers.status(HTTP_OK).add(CONTENT_TYPE, GRPC);
            trailers.add(ACCEPT_ENCODING, IDENTITY); // a client whose compression is refused learns what to use
        }
        trailers.addInt(STATUS, status.code().value());
        return status.isOk() ? trailers : trailers.add(MESSAGE, percentEncoded(status.text()));
    }

    /** Reads a server's headers or trailers. Returns null if the call continues. */
    static @Nullable Status statusIn(Http2Headers headers, boolean isLast) {
        CharSequence http = headers.status();
        if (isLast && headers.contains(STATUS)) {
            return new Status(Code.of(headers.getInt(STATUS, -1)), percentDecoded(headers.get(MESSAGE, "")));
        } else if (http == null) {
            return new Status(Code.UNKNOWN, "the server has ended the call without a status");
        }
        int code = headers.getInt(Http2Headers.PseudoHeaderName.STATUS.value(), 0);
        boolean continues = code / 100 == 1 || (code == 200 && isGrpc(headers));
        return continues && !isLast
                ? null
                : new Status(
                        Code.ofHttp(code),
                        "the server has answered with the HTTP status " + code + ", and not by gRPC");
    }

    private static String percentEncoded(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        StringBuilder encoded = new StringBuilder();
        for (int i = 0; i < Math.min(bytes.length, TEXT_BYTES_MAX); i++) {
            boolean isAtEdge = i == 0 || i == bytes.length - 1; // a header can't begin or end with a space
            if (bytes[i] >= (isAtEdge ? '!' : ' ') && bytes[i] <= '~' && bytes[i] != '%') {
                encoded.append((char) bytes[i]);
            } else {
                encoded.append('%').append(HEX.toHexDigits(bytes[i]));
            }
        }
        return bytes.length > TEXT_BYTES_MAX ? encoded + "..." : encoded.toString();
    }

    /** The specification forbids dropping a text that is encoded wrongly. */
    private static String percentDecoded(CharSequence text) {
        try {
            return URLDecoder.decode(text.toString().replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException malformed) {
            return text.toString();
        }
    }
}
