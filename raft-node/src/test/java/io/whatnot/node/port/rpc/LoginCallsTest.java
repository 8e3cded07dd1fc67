package io.whatnot.node.port.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.node.access.Passwords.Outcome;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.net.LogLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The time limit of a login is for its sender, not for the node. */
@Timeout(60)
final class LoginCallsTest {
    private final CompletableFuture<Consumer<Outcome>> check = new CompletableFuture<>();

    @Test
    @Tag("slow")
    void aLoginThatWaitsForItsCheckOutlastsOneThatIsNeverSent() throws Exception {
        LogLoop loop = new LogLoop(false);
        LoginCalls logins = new LoginCalls((_, _, _, then) -> check.complete(then), () -> {});
        GrpcPort server = new GrpcPort(
                BoundedListener.forClients(1, () -> {}, loop),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                new ConnectionLimits(2, 1 << 16, 1 << 13, 1 << 16, 5_000, 60_000),
                (call, _, _) -> logins.begin(call, "127.0.0.1"));
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        try {
            Future<V1.LoginReply> waiting =
                    WhatnotGrpc.newFutureStub(channel).login(V1.LoginRequest.getDefaultInstance());
            Consumer<Outcome> reply = check.get();

            assertThat(loginWithoutRequest(channel).get().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);

            reply.accept(new Outcome.Token("token", 1));
            assertThat(waiting.get().getToken()).isEqualTo("token");
        } finally {
            channel.shutdownNow();
            server.close();
            loop.close();
        }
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
