package io.whatnot.client.internal.wire;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ProxyDetector;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.ThreadExecutorMap;
import io.whatnot.client.Tls;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Leftovers;
import io.whatnot.core.wire.NodeChannel;
import io.whatnot.core.wire.SharedThreads;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.Tokens;
import io.whatnot.core.wire.Wire;
import io.whatnot.core.wire.plain.Allocators;
import io.whatnot.core.wire.plain.Offer;
import io.whatnot.core.wire.plain.PlainClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The channels of one client to the nodes. */
public final class NettyChannels implements AutoCloseable {
    private static final int FRAME_BYTES_MAX = 16 << 20;
    private static final int OPENED_MAX = 1_000;

    /**
     * gRPC tries the addresses of a name in their order. If the first is that of a deleted instance, which answers
     * nothing, each further channel would wait there too. So all but the first channel to a name shuffle them.
     */
    private static final Map<String, ?> SHUFFLED =
            Map.of("loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

    private final @Nullable TlsFiles files;
    private final ChannelCredentials credentials;
    private EventLoopGroup loops;
    /** The endpoints that have had a channel lately. */
    private final Set<String> opened = ConcurrentHashMap.newKeySet();

    /** Null for the JVM's settings. */
    private @Nullable ProxyDetector proxies;

    /**
     * Creates an instance without opening a channel.
     *
     * @param tls null for plain text
     * @param cluster the name that the cluster must have; empty for any
     * @param anyHost whether a node's certificate must name the cluster, and not its host, which changes in an elastic one
     * @throws IllegalArgumentException if the files can't be read, or the secret is for another cluster
     */
    public NettyChannels(@Nullable Tls tls, String cluster, boolean anyHost) {
        try {
            if (tls == null) {
                this.files = null;
                this.credentials = InsecureChannelCredentials.create();
            } else if (tls.secret() != null) {
                ClusterSecret secret = ClusterSecret.parse(tls.secret());
                this.files = null;
                this.credentials = (cluster.isEmpty() ? secret : secret.requireCluster(cluster)).toNodes();
            } else {
                this.files = new TlsFiles(tls.certificate(), tls.key(), tls.authorities());
                this.credentials = anyHost ? files.toNodes(cluster) : files.toHosts();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("TLS can't be used: " + e.getMessage(), e);
        }
        this.loops = Leftovers.withoutThreadLocals(SharedEventLoops.OF_PROCESS::acquire);
    }

    /** Creates an instance whose channels use what this secret is when they connect. */
    public NettyChannels(CurrentSecret secret) {
        this.files = null;
        this.credentials = secret.toNodes();
        this.loops = Leftovers.withoutThreadLocals(SharedEventLoops.OF_PROCESS::acquire);
    }

    /** Ignores the JVM's HTTP proxy, which is not for the way between instances, and keeps to one event loop. Call it before {@link #wire}. */
    public void useInsideNode() {
        loops = loops.next();
        proxies = address -> null;
    }

    /**
     * Returns a wire over these channels. Close the wire before the channels.
     *
     * @param tokens supplies the token for each call; null for none
     */
    public Wire wire(@Nullable Tokens tokens) {
        return new GrpcWire(
                this::open,
                NettyChannels::callingLoop,
                tokens,
                files == null ? UnaryOperator.identity() : files::explained);
    }

    /**
     * Opens a channel to {@code host:port} that runs callbacks on its event loop.
     *
     * @throws IllegalArgumentException if the endpoint is invalid
     */
    private ManagedChannel open(String endpoint) {
        if (opened.size() >= OPENED_MAX) {
            opened.clear();
        }
        PlainClient plain = new PlainClient(Offer.PLAIN);
        ChannelFactory<SocketChannel> sockets = () -> plain.prepare(new NioSocketChannel());
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(Endpoints.target(endpoint), credentials);
        Allocators.configure(builder::withOption);
        return builder.proxyDetector(proxies)
                .offloadExecutor(SharedThreads.resolvers())
                .defaultServiceConfig(opened.add(endpoint) ? null : SHUFFLED)
                .eventLoopGroup(loops)
                .channelFactory(sockets)
                .intercept(plain)
                .maxInboundMessageSize(FRAME_BYTES_MAX)
                .flowControlWindow(4 << 20)
                .keepAliveTime(NodeChannel.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(NodeChannel.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .directExecutor()
                .build();
    }

    /** Its only event loop after {@link #useInsideNode}. */
    public Executor loop() {
        return loops.next();
    }

    /** The event loop that the current thread belongs to; null if it belongs to none. */
    public static @Nullable Executor callingLoop() {
        return ThreadExecutorMap.currentExecutor();
    }

    /** Releases the event loops and the files; to be called once. */
    @Override
    public void close() {
        Leftovers.runWithoutThreadLocals(SharedEventLoops.OF_PROCESS::release);
        Leftovers.loadClassesOfFinalizers();
        if (files != null) {
            files.close();
        }
    }
}
