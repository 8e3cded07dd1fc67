package io.whatnot.node.net;

import io.netty.channel.EventLoop;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.SharedThreads;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Channels to the other nodes. They connect with their first call. Without credentials, they use plain text. */
public final class PeerChannels {
    private PeerChannels() {}

    /** A channel on the loop for heartbeats. */
    public static GrpcChannel open(String endpoint, @Nullable TlsCredentials credentials, PeerLoop loops) {
        return open(endpoint, credentials, loops.loop(), Map.of());
    }

    /** A channel for entries and commands. This end runs on the log's loop, and the other node puts its end on its own. */
    public static GrpcChannel open(String endpoint, @Nullable TlsCredentials credentials, LogLoop log) {
        return open(endpoint, credentials, log.loop(), Offer.OF_ENTRIES);
    }

    private static GrpcChannel open(
            String endpoint, @Nullable TlsCredentials credentials, EventLoop loop, Map<Character, Long> settings) {
        return Endpoints.channel(
                endpoint,
                new GrpcChannel.Options(
                        loop,
                        Sockets.available()::channel,
                        SharedThreads.blocking(),
                        TlsContext.ofClient(credentials),
                        GrpcWire.LIMITS,
                        settings));
    }
}
