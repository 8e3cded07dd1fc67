package io.whatnot.node.raft;

import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.net.GrowingPool;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.net.LoopScheduler;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import io.whatnot.node.raft.transport.VoteInterceptor;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.jspecify.annotations.Nullable;

/** A node's port for the other nodes, and what it needs to call theirs. It can outlive a {@link Replica}. */
public final class RaftPort implements AutoCloseable {
    /** The installation of a snapshot keeps one thread until it ends. */
    private static final int RPC_THREADS_MIN = 2;

    private static final int RPC_THREADS_MAX = 8;

    private final String cluster;
    private final String listen;
    private final NodeTransport transport;
    private final ExecutorService threads = new GrowingPool("whatnot-raft-rpc", RPC_THREADS_MIN, RPC_THREADS_MAX);
    private final LoopScheduler timers;
    private final RaftRpcServer server;
    private LongSupplier clusterId = () -> 0;
    private UnaryOperator<String> redirection = UnaryOperator.identity();
    private boolean closesIdleConnections;

    /**
     * Creates a port that does not listen yet.
     *
     * @param cluster nodes that give another name are refused
     */
    public RaftPort(String cluster, String listen, NodeTransport transport, boolean logOnDisk) {
        this.cluster = cluster;
        this.listen = listen;
        this.transport = transport;
        this.server = new RaftRpcServer(cluster, Endpoints.address(listen), transport.forNodes(), threads, logOnDisk);
        this.timers = server.loop().use();
    }

    /** Keeps away the nodes of other clusters. Call before any other method. */
    public void restrict(LongSupplier clusterId) {
        this.clusterId = clusterId;
        server.refuseOtherClusters(clusterId);
    }

    /** Tells where to connect for the endpoint of another node. Call before any other method. */
    public void redirect(UnaryOperator<String> endpoints) {
        this.redirection = endpoints;
    }

    /**
     * Makes the clients close their idle connections. Otherwise a node keeps some to each node that it has ever led, followed or asked.
     * Those to the leader stay, so that a rare read needs no handshake. Call before any other method.
     */
    public void closeIdleConnections() {
        this.closesIdleConnections = true;
    }

    /**
     * Begins to listen.
     *
     * @param remedy what the operator can do if it can't
     */
    public void listen(String remedy) throws IOException {
        try {
            server.listen();
        } catch (IOException e) {
            throw new IOException(
                    "can't listen for other nodes at " + listen + ": "
                            + ExceptionUtils.getRootCause(e).getMessage() + ". Is another node running there? "
                            + remedy,
                    e);
        }
    }

    public RaftRpcServer server() {
        return server;
    }

    public LogLoop loop() {
        return server.loop();
    }

    /** Runs the requests of other nodes that may block. */
    public Executor threads() {
        return threads;
    }

    /** Runs a task that may block, also if its replica stops meanwhile. */
    void runAfter(long millis, Runnable task) {
        timers.schedule(millis, () -> threads.execute(task));
    }

    /**
     * Creates a client for Whatnot's own requests. The caller must shut it down.
     *
     * @param name the other node keeps only the latest stream of each name
     */
    public RaftRpcClient newClient(String name) {
        RaftRpcClient client = new RaftRpcClient();
        client.configure(options(name, null, false));
        return client;
    }

    RaftNodeOptions options(String name, @Nullable VoteInterceptor votes, boolean logOnDisk) {
        RaftNodeOptions options = new RaftNodeOptions(cluster, name, votes, logOnDisk)
                .with(transport.toNodes())
                .withClusterId(clusterId)
                .withRedirection(redirection);
        if (closesIdleConnections) {
            options.closingIdleConnections(this::leadsThisNode);
        }
        return options;
    }

    private boolean leadsThisNode(String endpoint) {
        return server.latestLeader().map(redirection).filter(endpoint::equals).isPresent();
    }

    @Override
    public void close() {
        timers.close();
        server.shutdown();
        threads.shutdownNow();
    }
}
