package io.whatnot.node.raft.transport;

import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.v1.RaftMessages.LevelResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node apart from nodes of the first release. They store other texts of refusals at the same feature levels,
 * so the same log gives them another state.
 *
 * <p>Each {@link RaftStream} asks for the other node's level, and sends nothing else until this class has accepted the
 * answer. {@link RaftRpcServer} refuses the streams that such nodes open.
 */
public final class FirstReleaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FirstReleaseGuard.class);

    /** The newest feature level of the first release. */
    public static final int LEVEL_MAX = 8;

    static final String RULE = "Nodes of the first release (feature levels up to " + LEVEL_MAX
            + ") can't share a cluster with this version, because their states would differ. To upgrade, keep the log"
            + " on disk (raft.log: rocksdb), stop all nodes, and then start all of them with the new version; see"
            + " \"Upgrading\" in docs/servers/compatibility.md";

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<List<String>> voters;
    private final BooleanSupplier hasJoined;
    private final LongSupplier nanoTime;
    private final FatalError fatal;
    /** The Raft endpoints whose latest answer came from the first release. */
    private final Set<String> found = new HashSet<>();

    private long warnedNanos;
    private boolean stopped;

    /**
     * @param voters the Raft endpoints of the voters, or of the configured nodes while no voters are known
     * @param hasJoined whether this node has known a leader since its start
     */
    public FirstReleaseGuard(
            Supplier<List<String>> voters, BooleanSupplier hasJoined, LongSupplier nanoTime, FatalError fatal) {
        this.voters = voters;
        this.hasJoined = hasJoined;
        this.nanoTime = nanoTime;
        this.fatal = fatal;
        this.warnedNanos = nanoTime.getAsLong() - WARNING_NANOS;
    }

    /** Returns why the node that gave this answer gets no requests; null if it may get them. */
    synchronized @Nullable String refusal(String endpoint, LevelResponse answer) {
        // Later versions report their heap, also when a test limits their level.
        if (answer.getLevelMax() > LEVEL_MAX || answer.getHeapBytes() != 0) {
            found.remove(endpoint);
            return null;
        }
        found.add(endpoint);
        String why = "the node at " + endpoint + " runs the first release. " + RULE;
        long now = nanoTime.getAsLong();
        if (now - warnedNanos >= WARNING_NANOS) {
            warnedNanos = now;
            LOG.warn("treating {} as down: {}", answer.getNode(), why);
        }
        stopWithoutQuorum();
        return why;
    }

    /** A node that has joined never stops: its memory may have the only copy of the data. */
    private void stopWithoutQuorum() {
        List<String> all = voters.get();
        List<String> old = all.stream().filter(found::contains).toList();
        if (!stopped && !old.isEmpty() && 2 * old.size() >= all.size() && !hasJoined.getAsBoolean()) {
            stopped = true;
            fatal.stop("it can't join its cluster, because the nodes at " + old + " run the first release. " + RULE
                    + ". This node's data folder still works with the first release");
        }
    }
}
