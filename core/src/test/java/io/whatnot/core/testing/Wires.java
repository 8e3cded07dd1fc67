package io.whatnot.core.testing;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.SharedThreads;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connections of tests to nodes, on one event loop. */
public final class Wires {
    private static final EventLoop LOOP = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("test-io", true), NioIoHandler.newFactory())
            .next();

    private Wires() {}

    public static GrpcWire plain() {
        return with(null);
    }

    public static GrpcWire with(@Nullable TlsCredentials credentials) {
        return new GrpcWire(endpoint -> Endpoints.channel(endpoint, options(credentials, System::nanoTime)));
    }

    public static GrpcChannel channel(String endpoint) {
        return Endpoints.channel(endpoint, options(null, System::nanoTime));
    }

    public static GrpcChannel.Options options(@Nullable TlsCredentials credentials, LongSupplier nanoTime) {
        return new GrpcChannel.Options(
                LOOP,
                NioSocketChannel::new,
                SharedThreads.blocking(),
                TlsContext.ofClient(credentials),
                GrpcWire.LIMITS,
                Map.of(),
                nanoTime);
    }
}
