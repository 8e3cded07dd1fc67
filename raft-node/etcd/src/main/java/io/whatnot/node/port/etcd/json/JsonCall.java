package io.whatnot.node.port.etcd.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.OpenCall;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Carries one call as an HTTP request and its response. In a stream, each reply is one chunk. */
final class JsonCall<Q extends Message> implements CallTransport {
    /** A reply is nested a little deeper than its request. */
    private static final int REPLY_DEPTH_MAX = 200;

    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final Exchange exchange;
    private final Connection connection;
    private final EtcdMethod<Q> method;
    private final boolean isChunked;
    private final OpenCall<Q> call;
    private final JsonObjects body = new JsonObjects();
    private final AtomicInteger unsentChunks = new AtomicInteger();

    private long reservedBytes;
    private boolean wantsRequest;
    private boolean hasRequest;
    private boolean isEnded;
    private boolean hasResponded;
    private @Nullable ChannelFuture wholeResponse;

    JsonCall(Exchange exchange, Connection connection, EtcdMethod<Q> method, HttpRequest request) throws RefusedCall {
        this.exchange = exchange;
        this.connection = connection;
        this.method = method;
        this.isChunked = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        this.wantsRequest = method.shape() != Shape.BOTH_STREAM;
        HttpHeaders headers = request.headers();
        this.call = connection.open(
                method,
                headers.get("Grpc-Metadata-Token", headers.get(HttpHeaderNames.AUTHORIZATION)),
                "true".equals(headers.get("Grpc-Metadata-Hasleader")),
                this);
    }

    void start() {
        call.start();
    }

    /** The client has left this call, though it may keep its connection. */
    void gone() {
        isEnded = true;
        release();
        call.gone();
    }

    /** Reads a piece of the body. Returns false if some of it must wait until the method wants another request. */
    boolean read(ByteBuf piece) {
        try {
            while (piece.isReadable() && !isEnded && (method.shape() == Shape.BOTH_STREAM || !hasRequest)) {
                if (!wantsRequest) {
                    return false;
                }
                readObject(piece);
            }
        } catch (RefusedCall refused) {
            call.abort(refused.error());
        }
        return true; // like etcd, we ignore what follows the only request
    }

    private void readObject(ByteBuf piece) throws RefusedCall {
        byte[] object = body.next(piece);
        if (object == null) {
            long more = 2L * body.begunBytes() - reservedBytes; // its array grows by doubling
            connection.reserve(more);
            reservedBytes += more;
            return;
        }
        release();
        Q request = JsonReader.read(method.request(), object);
        wantsRequest = false;
        hasRequest = true;
        call.requested(request, object.length);
    }

    void bodyEnded() {
        try {
            body.requireComplete();
            if (!hasRequest && method.shape() != Shape.BOTH_STREAM) {
                call.requested(method.request(), 0);
            }
            call.requestsEnded();
        } catch (RefusedCall refused) {
            call.abort(refused.error());
        }
    }

    /** Gives back the memory for an incomplete request. */
    void release() {
        connection.release(reservedBytes);
        reservedBytes = 0;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public void readRequest() {
        wantsRequest = true;
        exchange.proceed();
    }

    @Override
    public void write(ByteString encodedReply) {
        if (method.name().equals(JsonRoutes.METRICS)) {
            ByteBuf text = Unpooled.wrappedBuffer(encodedReply.toByteArray());
            wholeResponse = exchange.write(Responses.whole(HttpResponseStatus.OK, PROMETHEUS_TEXT, text));
            return;
        }
        Message reply = decode(encodedReply);
        int expectedBytes = encodedReply.size() + encodedReply.size() / 2 + 256;
        if (method.shape() == Shape.UNARY) {
            ByteBuf whole =
                    JsonWriter.object(exchange.buffers(), expectedBytes, false, json -> JsonWriter.fields(json, reply));
            wholeResponse = exchange.write(Responses.json(HttpResponseStatus.OK, whole));
            return;
        }
        ByteBuf chunk = JsonWriter.object(exchange.buffers(), expectedBytes, true, json -> {
            json.writeObjectPropertyStart("result");
            JsonWriter.fields(json, reply);
            json.writeEndObject();
        });
        beginStream(HttpResponseStatus.OK);
        unsentChunks.incrementAndGet();
        exchange.write(new DefaultHttpContent(chunk)).addListener(sent -> {
            if (unsentChunks.decrementAndGet() == 0) {
                call.execute(call::drained); // not within the write, which the call has yet to count
            }
        });
    }

    private Message decode(ByteString encodedReply) {
        try {
            CodedInputStream input = encodedReply.newCodedInput();
            input.setRecursionLimit(REPLY_DEPTH_MAX);
            input.enableAliasing(true);
            return method.reply().getParserForType().parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(method.name() + " has encoded an invalid reply", e);
        }
    }

    private void beginStream(HttpResponseStatus status) {
        if (!hasResponded) {
            hasResponded = true;
            exchange.write(Responses.beginningOfStream(status, isChunked));
        }
    }

    @Override
    public void end(@Nullable EtcdError error) {
        isEnded = true;
        lastWrite(error)
                .addListener(sent -> call.execute(() -> {
                    call.gone();
                    exchange.responded(sent.isSuccess());
                }));
        exchange.proceed();
    }

    private ChannelFuture lastWrite(@Nullable EtcdError error) {
        if (wholeResponse != null) {
            return wholeResponse;
        }
        if (error == null) {
            beginStream(HttpResponseStatus.OK);
            return exchange.write(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        if (method.shape() == Shape.UNARY) {
            return exchange.write(Responses.error(error));
        }
        beginStream(Responses.status(error.code()));
        return exchange.write(new DefaultLastHttpContent(Responses.errorInStream(error)));
    }

    @Override
    public boolean isDrained() {
        return method.shape() != Shape.UNARY && unsentChunks.get() == 0;
    }
}
