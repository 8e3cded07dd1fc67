package io.whatnot.node.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.whatnot.node.etcd.call.EtcdError;
import io.whatnot.node.etcd.call.EtcdMethod;
import io.whatnot.node.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.etcd.connection.CallTransport;
import io.whatnot.node.etcd.connection.Connection;
import io.whatnot.node.etcd.connection.OpenCall;
import io.whatnot.node.etcd.connection.RefusedCall;
import org.jspecify.annotations.Nullable;

/** Carries one call over gRPC. */
final class GrpcCall implements CallTransport {
    private static final Metadata.Key<String> TOKEN = key("token");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> HAS_LEADER = key("hasleader");

    private final ServerCall<ByteString, ByteString> call;
    private boolean hasSentHeaders;

    private GrpcCall(ServerCall<ByteString, ByteString> call) {
        this.call = call;
    }

    static <Q extends Message> ServerCall.Listener<ByteString> start(
            EtcdMethod<Q> method, ServerCall<ByteString, ByteString> call, Metadata headers) {
        GrpcCall transport = new GrpcCall(call);
        OpenCall<Q> open;
        try {
            Connection connection = call.getAttributes().get(GrpcServer.CONNECTION);
            if (connection == null) {
                throw new RefusedCall(Status.Code.UNAVAILABLE, "the connection is closed");
            }
            String token = headers.get(TOKEN);
            open = connection.open(
                    method,
                    token == null ? headers.get(AUTHORIZATION) : token,
                    "true".equals(headers.get(HAS_LEADER)),
                    transport);
        } catch (RefusedCall refused) {
            transport.end(refused.error());
            return new ServerCall.Listener<>() {};
        }
        if (method.shape() != Shape.UNARY) {
            call.setOnReadyThreshold(1); // ready then means that nothing is queued
        }
        if (method.shape() != Shape.BOTH_STREAM) {
            transport.readAll();
        }
        open.start();
        return new Events<>(method.request(), open);
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public void write(ByteString encodedReply) {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(encodedReply);
    }

    @Override
    public void end(@Nullable EtcdError error) {
        call.close(error == null ? Status.OK : status(error), new Metadata());
        if (error != null || !call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            readAll();
        }
    }

    /** A single reply stays in gRPC's buffer until the call ends. */
    @Override
    public boolean isDrained() {
        return !call.getMethodDescriptor().getType().serverSendsOneMessage() && call.isReady();
    }

    @Override
    public void readRequest() {
        call.request(1);
    }

    /** gRPC would keep messages that nobody asks for, and no limit would count them. */
    private void readAll() {
        call.request(Integer.MAX_VALUE);
    }

    static Status status(EtcdError error) {
        return error.code().toStatus().withDescription(error.text());
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static final class Events<Q extends Message> extends ServerCall.Listener<ByteString> {
        private final Q prototype;
        private final OpenCall<Q> open;

        Events(Q prototype, OpenCall<Q> open) {
            this.prototype = prototype;
            this.open = open;
        }

        @Override
        public void onMessage(ByteString bytes) {
            try {
                open.requested(ProtobufRequests.parse(prototype, bytes), bytes.size());
            } catch (RefusedCall refused) {
                open.abort(refused.error());
            }
        }

        @Override
        public void onHalfClose() {
            open.requestsEnded();
        }

        @Override
        public void onReady() {
            open.drained();
        }

        @Override
        public void onCancel() {
            open.gone();
        }

        @Override
        public void onComplete() {
            open.gone();
        }
    }
}
