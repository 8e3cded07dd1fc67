package io.whatnot.node.net;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.internal.ThreadExecutorMap;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.NodeChannel;
import io.whatnot.core.wire.SharedThreads;
import io.whatnot.core.wire.plain.Allocators;
import io.whatnot.core.wire.plain.Offer;
import io.whatnot.core.wire.plain.PlainClient;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Channels to the other nodes. */
public final class PeerChannels {
    /** The largest frame that one node may send another. */
    public static final int FRAME_BYTES_MAX = 16 << 20;

    private static final int WINDOW_BYTES = 4 << 20;

    private PeerChannels() {}

    /** A channel to {@code host:port} in plain text, that calls back on its event loop. */
    public static ManagedChannel open(String endpoint) {
        return open(endpoint, InsecureChannelCredentials.create());
    }

    /** Opens a channel to {@code host:port} with the given credentials. Callbacks run on its event loop. */
    public static ManagedChannel open(String endpoint, ChannelCredentials credentials) {
        return builder(endpoint, credentials).build();
    }

    /** The same with plain frames, on the loop for heartbeats. */
    public static ManagedChannel open(String endpoint, ChannelCredentials credentials, PeerLoop loops) {
        return open(endpoint, credentials, loops.loop(), Offer.PLAIN);
    }

    /** The same for entries and commands. This end runs on the log's loop, and the other node puts its end on its own. */
    public static ManagedChannel open(String endpoint, ChannelCredentials credentials, LogLoop log) {
        return open(endpoint, credentials, log.loop(), Offer.ENTRIES);
    }

    private static ManagedChannel open(
            String endpoint, ChannelCredentials credentials, EventLoopGroup loops, Offer offer) {
        PlainClient plain = new PlainClient(offer);
        ChannelFactory<SocketChannel> sockets =
                () -> plain.prepare(Sockets.available().channel());
        return builder(endpoint, credentials)
                .eventLoopGroup(loops)
                .channelFactory(sockets)
                .intercept(plain)
                .build();
    }

    private static NettyChannelBuilder builder(String endpoint, ChannelCredentials credentials) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(Endpoints.target(endpoint), credentials);
        Allocators.configure(builder::withOption);
        return builder.proxyDetector(address -> null) // the JVM's proxy is for the way out
                .offloadExecutor(SharedThreads.resolvers())
                .maxInboundMessageSize(FRAME_BYTES_MAX)
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(NodeChannel.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(NodeChannel.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .directExecutor();
    }

    /** The event loop that the current thread belongs to; null if it belongs to none. */
    public static @Nullable Executor callingLoop() {
        return ThreadExecutorMap.currentExecutor();
    }
}
