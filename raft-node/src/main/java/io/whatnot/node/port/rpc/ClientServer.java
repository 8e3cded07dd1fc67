package io.whatnot.node.port.rpc;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.ProcessUsage;
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.net.LogLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the protocol of whatnot.proto to clients. Frames are dealt with on the event loops, which never block. */
public final class ClientServer implements AutoCloseable {
    /** The largest frame that the server accepts from a client. */
    public static final int FRAME_BYTES_MAX = 4 << 20;

    /** Clients assume this limit until they have read the settings (RFC 9113, section 6.5.2). */
    private static final int STREAMS_MAX = 100;

    private static final int WINDOW_BYTES = 1 << 20;

    /**
     * Limits on the number of connections and their idle time.
     *
     * @param connectionsMax the maximum number of open connections
     * @param idleMillis a connection without calls is closed after this time; the client reconnects for its next call
     */
    public record Limits(int connectionsMax, long idleMillis) {
        private static final long IDLE_MILLIS = 60_000;

        /** Returns limits with the given number of connections and an idle time of one minute. */
        public static Limits of(int connectionsMax) {
            return new Limits(connectionsMax, IDLE_MILLIS);
        }
    }

    private final GrpcPort port;

    /**
     * Begins to listen.
     *
     * @param credentials how connections are secured; null for plain text
     * @param cluster the name of the cluster
     * @param nodes the hosts whose nodes may forward operator commands
     * @param gatekeeper checks the credentials of callers
     * @param status supplies the node's status
     * @param found gives an operator's word to the elastic instance; null for other nodes
     * @throws IOException if the address can't be listened at, usually because the port is taken
     */
    public ClientServer(
            InetSocketAddress address,
            @Nullable TlsCredentials credentials,
            LogLoop log,
            Limits limits,
            Engine engine,
            String cluster,
            NodeHosts nodes,
            Gatekeeper gatekeeper,
            Supplier<V1.StatusReply> status,
            @Nullable Supplier<CompletableFuture<String>> found)
            throws IOException {
        port = new GrpcPort(
                BoundedListener.forClients(limits.connectionsMax, engine::connectionRefused, log),
                address,
                credentials,
                new ConnectionLimits(
                        STREAMS_MAX,
                        WINDOW_BYTES,
                        Tokens.HEADER_BYTES_MAX,
                        FRAME_BYTES_MAX,
                        GrpcPort.PING_MILLIS,
                        limits.idleMillis),
                new ClientCalls(
                        engine,
                        new Authenticator(cluster, nodes, gatekeeper),
                        gatekeeper,
                        new StatusCalls(status, ProcessUsage::now),
                        new LoginCalls(gatekeeper::login, engine::streamBroken),
                        new FoundCalls(engine, gatekeeper, status, found)));
    }

    /** The port it listens at. */
    public int port() {
        return port.port();
    }

    /** Stops; open streams end. */
    @Override
    public void close() {
        port.close();
    }
}
