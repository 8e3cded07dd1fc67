package io.whatnot.node.port.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.whatnot.core.grpc.ServerCall;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.OpenCall;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Connects a call of gRPC with its method. Runs on the connection's event loop, except for {@link #write}. */
final class GrpcCall<Q extends Message> implements CallTransport, ServerCall.Listener {
    private final ServerCall stream;
    private final EtcdMethod<Q> method;
    private final OpenCall<Q> call;

    /** Admits the call, and starts its method. */
    static <Q extends Message> GrpcCall<Q> start(
            ServerCall stream, Connection connection, EtcdMethod<Q> method, Http2Headers headers)
            throws StatusException {
        GrpcCall<Q> admitted = new GrpcCall<>(stream, connection, method, headers);
        stream.readyBelow(
                method.shape() == Shape.UNARY ? 0 : 1); // a single reply counts as unread until the call has ended
        admitted.pauseInStream();
        admitted.call.start();
        return admitted;
    }

    private GrpcCall(ServerCall stream, Connection connection, EtcdMethod<Q> method, Http2Headers headers)
            throws StatusException {
        CharSequence token = headers.get("token", headers.get(HttpHeaderNames.AUTHORIZATION));
        boolean needsLeader = AsciiString.contentEquals(headers.get("hasleader"), "true");
        this.stream = stream;
        this.method = method;
        this.call = connection.open(method, Objects.toString(token, null), needsLeader, this);
    }

    private void pauseInStream() {
        if (method.shape() == Shape.BOTH_STREAM) {
            stream.pause();
        }
    }

    // ---- from the stream

    @Override
    public void message(ByteString message) throws StatusException {
        pauseInStream();
        call.requested(GrpcPort.parse(method.request(), message), message.size());
    }

    @Override
    public void requestsEnded() {
        call.requestsEnded();
    }

    @Override
    public void invalid(Status why) {
        call.abort(new EtcdError(why.code(), why.text()));
    }

    @Override
    public void ready() {
        call.drained();
    }

    @Override
    public void closed(Status status) {
        call.gone();
    }

    // ---- from the call

    @Override
    public void readRequest() {
        stream.resume();
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public void write(ByteString encodedReply) {
        stream.send(encodedReply);
    }

    @Override
    public boolean isDrained() {
        return stream.isReady();
    }

    @Override
    public void end(@Nullable EtcdError error) {
        stream.end(error == null ? Status.OK : new Status(error.code(), error.text()));
    }
}
