package io.whatnot.node.port.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The time limit of a login is for its sender, not for the node. */
@Timeout(60)
final class LoginCallsTest {
    private final CompletableFuture<StreamObserver<V1.LoginReply>> check = new CompletableFuture<>();

    @Test
    @Tag("slow")
    void aLoginThatWaitsForItsCheckOutlastsOneThatIsNeverSent() throws Exception {
        Server server = startServer();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .build();
        try {
            Future<V1.LoginReply> waiting =
                    WhatnotGrpc.newFutureStub(channel).login(V1.LoginRequest.getDefaultInstance());
            StreamObserver<V1.LoginReply> reply = check.get();

            assertThat(loginWithoutRequest(channel).get().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);

            reply.onNext(V1.LoginReply.newBuilder().setToken("token").build());
            reply.onCompleted();
            assertThat(waiting.get().getToken()).isEqualTo("token");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private Server startServer() throws Exception {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .intercept(new LoginCalls())
                .addService(new WhatnotGrpc.WhatnotImplBase() {
                    @Override
                    public void login(V1.LoginRequest request, StreamObserver<V1.LoginReply> reply) {
                        check.complete(reply);
                    }
                })
                .build()
                .start();
    }

    private static Future<Status> loginWithoutRequest(ManagedChannel channel) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        // The headers of a unary call would wait for its request.
        var streaming = WhatnotGrpc.getLoginMethod().toBuilder()
                .setType(MethodType.CLIENT_STREAMING)
                .build();
        ClientCall.Listener<V1.LoginReply> listener = new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status);
            }
        };
        channel.newCall(streaming, CallOptions.DEFAULT).start(listener, new Metadata());
        return end;
    }
}
