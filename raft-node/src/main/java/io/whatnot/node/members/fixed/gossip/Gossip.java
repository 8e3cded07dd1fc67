package io.whatnot.node.members.fixed.gossip;

import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.Member;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers other nodes from a few seed addresses, and detects when a node is gone. Uses the scalecube-cluster
 * implementation of SWIM (Das, Gupta, Motivala: Scalable Weakly-consistent Infection-style Process Group Membership
 * Protocol).
 */
public final class Gossip implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Gossip.class);

    private static final int PING_MILLIS = 300;
    private static final int PING_TIMEOUT_MILLIS = 250;
    private static final int SYNC_MILLIS = 1_000;
    private static final int SUSPICION_MULTIPLIER = 3;
    private static final Duration LEAVE = Duration.ofSeconds(1);

    private final GossipTransport transport;
    private final ClusterImpl cluster;
    private volatile @Nullable Cluster started;
    private volatile boolean begun;

    /**
     * @param name the cluster name, in a form that the library accepts
     * @param self this node's Raft endpoint, {@code host:port}
     * @param seeds the Raft endpoints of some other nodes
     */
    public Gossip(String name, String self, List<String> seeds, RaftRpcClient client) {
        this.transport = new GossipTransport(self, client);
        this.cluster = new ClusterImpl()
                .transportFactory(() -> config -> transport)
                .config(config -> config.memberAlias(self))
                .failureDetector(config -> config.pingInterval(PING_MILLIS).pingTimeout(PING_TIMEOUT_MILLIS))
                .membership(config -> config.namespace(name)
                        .seedMembers(seeds)
                        .syncInterval(SYNC_MILLIS)
                        .syncTimeout(SYNC_MILLIS)
                        .suspicionMult(SUSPICION_MULTIPLIER));
    }

    /** Returns the handler for gossip from other nodes. */
    public RpcProcessor<?> processor() {
        return transport;
    }

    /** Starts discovery and returns immediately. */
    public void start() {
        begun = true;
        cluster.start().subscribe(running -> started = running, failure -> LOG.error("gossip can't start", failure));
    }

    /** Returns the Raft endpoints of the other nodes found so far, in the same order on every node. */
    public List<String> others() {
        Cluster running = started;
        return running == null
                ? List.of()
                : running.otherMembers().stream()
                        .map(Member::address)
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Tells the others that this node leaves, and ends all threads. */
    @Override
    public void close() {
        if (begun) {
            cluster.shutdown();
            try {
                // Reactor's timeout() would start a static thread that never ends.
                cluster.onShutdown().onErrorComplete().block(LEAVE);
            } catch (IllegalStateException e) {
                LOG.debug("the other nodes may not know yet that this node has left", e);
            }
        }
    }
}
