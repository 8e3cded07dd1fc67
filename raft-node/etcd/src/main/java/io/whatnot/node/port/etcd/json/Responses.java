package io.whatnot.node.port.etcd.json;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/** Builds the port's HTTP responses. */
final class Responses {
    private static final int SMALL_BYTES = 256;
    private static final HttpResponseStatus CANCELLED = new HttpResponseStatus(499, "Client Closed Request");

    private Responses() {}

    static FullHttpResponse whole(HttpResponseStatus status, CharSequence type, ByteBuf body) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, body.readableBytes());
        return response;
    }

    static FullHttpResponse json(HttpResponseStatus status, ByteBuf body) {
        return whole(status, HttpHeaderValues.APPLICATION_JSON, body);
    }

    static FullHttpResponse json(HttpResponseStatus status, Consumer<JsonGenerator> fields) {
        return json(status, small(false, fields));
    }

    static FullHttpResponse error(HttpResponseStatus status, EtcdError error) {
        return json(status, json -> JsonWriter.fields(json, error));
    }

    static FullHttpResponse error(EtcdError error) {
        return error(status(error.code()), error);
    }

    /** @param isChunked false for a client of HTTP/1.0, for which the end of the connection ends the stream */
    static HttpResponse beginningOfStream(HttpResponseStatus status, boolean isChunked) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        HttpUtil.setTransferEncodingChunked(response, isChunked);
        return response;
    }

    /** The last object of a stream that fails, with the fields of old and new versions of etcd. */
    static ByteBuf errorInStream(EtcdError error) {
        HttpResponseStatus status = status(error.code());
        return small(true, json -> {
            json.writeObjectPropertyStart("error");
            JsonWriter.fields(json, error);
            json.writeNumberProperty("grpc_code", error.code().value());
            json.writeNumberProperty("http_code", status.code());
            json.writeStringProperty("http_status", status.reasonPhrase());
            json.writeEndObject();
        });
    }

    private static ByteBuf small(boolean endsLine, Consumer<JsonGenerator> fields) {
        return JsonWriter.object(ByteBufAllocator.DEFAULT, SMALL_BYTES, endsLine, fields);
    }

    /** The mapping that google.rpc.Code documents. */
    static HttpResponseStatus status(Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case CANCELLED -> CANCELLED;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
        };
    }
}
