package io.whatnot.node.cluster;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Calls methods of etcd's API on one node, over gRPC. */
public final class EtcdCaller implements AutoCloseable {
    private final ManagedChannel channel;

    /** What {@code Authenticate} has returned; empty for no token. */
    String token = "";

    /** Whether calls require a leader, as with Go's {@code WithRequireLeader}. */
    boolean needsLeader;

    public EtcdCaller(String endpoint, ChannelCredentials credentials) {
        this.channel = Grpc.newChannelBuilder(endpoint, credentials)
                .proxyDetector(address -> null)
                .build();
    }

    /** Calls a method of the package etcdserverpb, such as {@code KV/Put}. */
    public <R extends Message> R call(String method, Message.Builder request, R reply) {
        return ClientCalls.blockingUnaryCall(
                newCall("etcdserverpb." + method, request.build(), reply), request.build());
    }

    public <R extends Message> Future<R> begin(String fullName, Message.Builder request, R reply) {
        return ClientCalls.futureUnaryCall(newCall(fullName, request.build(), reply), request.build());
    }

    /** Sends one request of a stream, and returns the replies. */
    public <R extends Message> Iterator<R> stream(String method, Message.Builder request, R reply) {
        return ClientCalls.blockingServerStreamingCall(
                newCall("etcdserverpb." + method, request.build(), reply), request.build());
    }

    /** Opens a stream, and sends nothing. The future fails with the stream. */
    <R extends Message> Future<?> openStream(String method, Message request, R reply) {
        CompletableFuture<?> end = new CompletableFuture<>();
        newCall("etcdserverpb." + method, request, reply)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                end.completeExceptionally(status.asException());
                            }
                        },
                        new Metadata());
        return end;
    }

    private <R extends Message> ClientCall<Message, R> newCall(String name, Message request, R reply) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        if (needsLeader) {
            headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        }
        MethodDescriptor<Message, R> method = MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(request), ProtoUtils.marshaller(reply))
                .setFullMethodName(name)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .build();
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers))
                .newCall(method, CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
