package io.whatnot.client.internal.wire;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.whatnot.client.Tls;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Leftovers;
import io.whatnot.core.wire.SharedThreads;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.Tokens;
import io.whatnot.core.wire.Wire;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The channels of one client to the nodes. */
public final class NettyChannels implements AutoCloseable {
    private final @Nullable TlsFiles files;
    private final @Nullable TlsContext secured;
    private EventLoopGroup loops;

    /**
     * Creates an instance without opening a channel.
     *
     * @param tls null for plain text
     * @param cluster the name that the cluster must have; empty for any
     * @param anyHost whether a node's certificate must name the cluster, and not its host, which changes in an elastic one
     * @throws IllegalArgumentException if the files can't be read, or the secret is for another cluster
     */
    public NettyChannels(@Nullable Tls tls, String cluster, boolean anyHost) {
        TlsCredentials credentials;
        try {
            if (tls == null) {
                this.files = null;
                credentials = null;
            } else if (tls.secret() != null) {
                ClusterSecret secret = ClusterSecret.parse(tls.secret());
                this.files = null;
                credentials = (cluster.isEmpty() ? secret : secret.requireCluster(cluster)).toNodes();
            } else {
                this.files = new TlsFiles(tls.certificate(), tls.key(), tls.authorities());
                credentials = anyHost ? files.toNodes(cluster) : files.toHosts();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("TLS can't be used: " + e.getMessage(), e);
        }
        this.secured = secured(credentials);
        this.loops = Leftovers.withoutThreadLocals(SharedEventLoops.OF_PROCESS::acquire);
    }

    /** Creates an instance whose channels use what this secret is when they connect. */
    public NettyChannels(CurrentSecret secret) {
        this.files = null;
        this.secured = secured(secret.toNodes());
        this.loops = Leftovers.withoutThreadLocals(SharedEventLoops.OF_PROCESS::acquire);
    }

    private static @Nullable TlsContext secured(@Nullable TlsCredentials credentials) {
        return Leftovers.<@Nullable TlsContext>withoutThreadLocals(() -> TlsContext.ofClient(credentials));
    }

    /** Keeps to one event loop. Call it before {@link #wire}. */
    public void useInsideNode() {
        loops = loops.next();
    }

    /**
     * Returns a wire over these channels. Close the wire before the channels.
     *
     * @param tokens supplies the token for each call; null for none
     */
    public Wire wire(@Nullable Tokens tokens) {
        return new GrpcWire(this::open, tokens, files == null ? UnaryOperator.identity() : files::explained);
    }

    private GrpcChannel open(String endpoint) {
        return Endpoints.channel(
                endpoint,
                new GrpcChannel.Options(
                        loops.next(),
                        NioSocketChannel::new,
                        SharedThreads.blocking(),
                        secured,
                        GrpcWire.LIMITS,
                        Map.of()));
    }

    /** Its only event loop after {@link #useInsideNode}. */
    public Executor loop() {
        return loops.next();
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
