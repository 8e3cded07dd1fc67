package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives all members the same cluster id. A node reports only the id in its metadata, which outlives a loss of memory.
 * Founders store it at the bootstrap, and other members when they find it in the state. The leader puts it there from
 * feature level 12 on, and again after the state was lost.
 *
 * <p>The stored data of the first releases has no id. Its leader chooses one, but only after all members
 * have answered that they know none.
 *
 * <p>Founders derive the id from their nonces.
 */
public final class ClusterIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentity.class);

    private static final long PAUSE_MILLIS = 200;

    /** The node's replicated state and its log. */
    public interface Log {
        State state();

        /** Whether this node is the leader and is serving. */
        boolean leads();

        /** Appends an entry that sets the id. The entry may be lost. */
        void appendId(long id);
    }

    private final MetadataStorage metadata;
    private final Log log;
    private final Supplier<List<CompletableFuture<WhoResponse>>> askOthers;
    private final Scheduler scheduler;
    private final FatalError fatal;
    private final AtomicBoolean checking = new AtomicBoolean();

    /**
     * @param askOthers asks each of the other members for its identity
     * @param scheduler its thread may write to the disk
     */
    public ClusterIdentity(
            MetadataStorage metadata,
            Log log,
            Supplier<List<CompletableFuture<WhoResponse>>> askOthers,
            Scheduler scheduler,
            FatalError fatal) {
        this.metadata = metadata;
        this.log = log;
        this.askOthers = askOthers;
        this.scheduler = scheduler;
        this.fatal = fatal;
    }

    /** Logs the id, if this node knows it. */
    public void announce() {
        if (id() != 0) {
            LOG.info("The cluster's id is {}.", ClusterId.text(id()));
        }
    }

    /** Called after entries were applied or a snapshot was restored. Never blocks. */
    public void applied() {
        if (!isSettled(log.state()) && checking.compareAndSet(false, true)) {
            scheduler.scheduleStep(0, this::check);
        }
    }

    private long id() {
        return metadata.metadata().clusterId();
    }

    private boolean isSettled(State state) {
        return !state.supportsClusterId() || (id() != 0 && id() == state.clusterId());
    }

    private void check() {
        State state = log.state();
        if (isSettled(state)) {
            checking.set(false);
            applied(); // the state may have changed meanwhile
        } else if (state.clusterId() != 0) {
            adopt(state.clusterId());
        } else if (!log.leads()) {
            checkLater();
        } else if (id() != 0) {
            log.appendId(id());
            checkLater();
        } else {
            List<CompletableFuture<WhoResponse>> asked = askOthers.get();
            CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((all, failure) ->
                            scheduler.scheduleStep(0, () -> answered(asked, failure == null), this::check));
        }
    }

    private void checkLater() {
        scheduler.scheduleStep(PAUSE_MILLIS, this::check);
    }

    private void adopt(long inState) {
        if (id() != 0) {
            fatal.stop("its data folder belongs to the cluster with the id " + ClusterId.text(id())
                    + ", but its leader belongs to another cluster of the same name, with the id "
                    + ClusterId.text(inState) + ". To use this machine in that cluster, add a new node: start it with"
                    + " --join, a new name, an empty data folder and another endpoint for nodes");
        } else if (metadata.change(old -> old.withClusterId(inState))) {
            announce();
            check();
        }
    }

    private void answered(List<CompletableFuture<WhoResponse>> asked, boolean byAll) {
        long known = asked.stream()
                .filter(one -> !one.isCompletedExceptionally())
                .mapToLong(one -> one.join().getClusterId())
                .filter(id -> id != 0)
                .findFirst()
                .orElse(0);
        if (known != 0) {
            log.appendId(known);
        } else if (byAll) {
            log.appendId(choose());
        }
        checkLater();
    }

    /** A founder chooses the id of its bootstrap: the stored metadata of all nodes may lack it. */
    private long choose() {
        RaftMetadata known = metadata.metadata();
        return known.founders().isEmpty() ? new SecureRandom().nextLong() | 1 : RaftMetadata.idOf(known.founders());
    }
}
