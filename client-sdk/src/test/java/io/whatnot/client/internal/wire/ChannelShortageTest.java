package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.StreamFailure;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ChannelShortageTest {
    /** Answers each frame with an empty one. */
    private static final class Echo extends WhatnotGrpc.WhatnotImplBase {
        @Override
        public StreamObserver<V1.ControlFrame> control(StreamObserver<V1.ControlReply> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(V1.ControlFrame frame) {
                    replies.onNext(V1.ControlReply.getDefaultInstance());
                }

                @Override
                public void onError(Throwable error) {}

                @Override
                public void onCompleted() {
                    replies.onCompleted();
                }
            };
        }
    }

    private static final class Listener implements FrameListener<V1.ControlReply> {
        final CompletableFuture<Boolean> answered = new CompletableFuture<>();

        @Override
        public void frame(V1.ControlReply frame) {
            answered.complete(true);
        }

        @Override
        public void ready() {}

        @Override
        public void closed(StreamFailure why) {
            answered.complete(false);
        }
    }

    private static boolean isAnswered(GrpcWire wire, String endpoint) throws Exception {
        Listener listener = new Listener();
        FrameStream<V1.ControlFrame> stream = wire.control(endpoint, listener);
        stream.send(V1.ControlFrame.getDefaultInstance());
        boolean answered = listener.answered.get(30, TimeUnit.SECONDS);
        stream.fail(StreamFailure.CLOSED);
        return answered;
    }

    @Test
    void aNodeIsReachedAgainAfterNoThreadCouldBeStartedForAConnectionToIt() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Echo())
                .build()
                .start();
        AtomicBoolean noThreads = new AtomicBoolean(true);
        Executor resolver = task -> {
            if (noThreads.get()) {
                throw new OutOfMemoryError("unable to create native thread, the test pretends");
            }
            new Thread(task, "test-resolver").start();
        };
        GrpcChannel.Options usual = Wires.options(null, System::nanoTime);
        GrpcWire wire = new GrpcWire(endpoint -> Endpoints.channel(
                endpoint,
                new GrpcChannel.Options(usual.loop(), usual.sockets(), resolver, null, usual.limits(), Map.of())));
        try {
            String endpoint = "localhost:" + server.getPort();
            assertThat(isAnswered(wire, endpoint)).isFalse();
            noThreads.set(false);
            await().atMost(Duration.ofSeconds(30)).until(() -> isAnswered(wire, endpoint));
        } finally {
            wire.close();
            server.shutdownNow();
        }
    }
}
