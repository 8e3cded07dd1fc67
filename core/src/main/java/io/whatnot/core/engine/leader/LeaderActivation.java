package io.whatnot.core.engine.leader;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a newly elected leader to serve clients. It must first record the longest ttl in use on its disk. If the
 * cluster may have lost committed entries, a new epoch must also have begun.
 */
public final class LeaderActivation {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderActivation.class);

    /** The delay before a failed entry is appended again, if this node is still the leader. */
    private static final long AGAIN_MILLIS = 50;

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final StoredTtl storedTtl;
    private final FeatureLevelCoordinator levels;
    private final Scheduler scheduler;
    private final LongConsumer serve;
    private long term;
    /** The epoch that must begin before this node serves clients; 0 if none. */
    private volatile long epochToBegin;

    /**
     * Creates the activation for a node that is not the leader yet.
     *
     * @param serve called with the term when this node may serve clients in it
     */
    public LeaderActivation(
            NamespaceStateMachine machine,
            ReplicatedLog log,
            StoredTtl storedTtl,
            FeatureLevelCoordinator levels,
            Scheduler scheduler,
            LongConsumer serve) {
        this.machine = machine;
        this.log = log;
        this.storedTtl = storedTtl;
        this.levels = levels;
        this.scheduler = scheduler;
        this.serve = serve;
    }

    /** This node was elected. A second call for the same term has no effect. */
    public synchronized void begin(long term, ReplicatedLog.@Nullable Reforming reforming) {
        if (term == this.term) {
            return;
        }
        this.term = term;
        State state = machine.state();
        long first = reforming == null ? 0 : reforming.firstRevision();
        long epoch = reforming == null ? 0 : reforming.epoch(term);
        if (reforming == null || state.epoch() >= epoch) {
            epochToBegin = 0;
            storedTtl.whenStored(() -> serveIn(term));
        } else if (first != 0) {
            epochToBegin = epoch;
            beginAt(first, Math.min(reforming.longestTtlMillis(), ClusterCommand.RECOVERY_MILLIS_MAX));
        } else {
            epochToBegin = epoch;
            // Below level 12 the ttls of leases are stored too, but no client counts on more than its session.
            long longest = Math.max(reforming.longestTtlMillis(), state.longestTtlMillis());
            beginEpoch(term, Math.min(longest, SessionCommand.TTL_MILLIS_MAX));
        }
    }

    /** An elastic cluster begins with one voter, so an empty state gets the newest level of this node. */
    private void beginAt(long firstRevision, long recoveryMillis) {
        long epoch = Revision.epochOf(firstRevision);
        LOG.info("Epoch {} begins at revision {}.", epoch, firstRevision);
        int level = levels.levelAlone();
        long named = level >= FeatureLevel.TWELFTH ? firstRevision : 0;
        append(term, entryOf(new ClusterCommand.Epoch(epoch, recoveryMillis, named), level));
    }

    /** An empty state gets its level with the epoch. At the first level, reclaimed leases would raise the longest ttl. */
    private void beginEpoch(long term, long longestTtlMillis) {
        LOG.warn(
                "A majority of the nodes had lost their data. Epoch {} begins; changes made before it may be lost.",
                term);
        levels.askFoundingLevel(
                level -> append(term, entryOf(new ClusterCommand.Epoch(term, longestTtlMillis), level)));
    }

    private byte[] entryOf(ClusterCommand.Epoch epoch, int foundingLevel) {
        List<ByteString> requests = List.of(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", epoch)));
        // Cluster time stands still until this entry is applied, because no leader is serving.
        return EntryCodec.encode(machine.state().timeMillis(), requests, foundingLevel);
    }

    private synchronized void append(long term, byte[] entry) {
        if (this.term == term && epochToBegin != 0) {
            log.append(term, entry, () -> scheduler.schedule(AGAIN_MILLIS, () -> append(term, entry)));
        }
    }

    private synchronized void serveIn(long term) {
        if (this.term == term && epochToBegin == 0) {
            serve.accept(term);
        }
    }

    /** Called when this node is no longer the leader. */
    public synchronized void end() {
        term = 0;
        epochToBegin = 0;
    }

    /** Whether this node may answer for the cluster. */
    public boolean isServing() {
        return epochToBegin == 0;
    }

    /** Called after an entry was applied or a snapshot was restored. */
    public void applied() {
        State state = machine.state();
        long awaited = epochToBegin;
        if (awaited != 0 && state.epoch() >= awaited) {
            begun(awaited);
        }
        storedTtl.applied();
    }

    private synchronized void begun(long epoch) {
        if (epochToBegin == epoch) {
            epochToBegin = 0;
            long inTerm = term;
            storedTtl.whenStored(() -> serveIn(inTerm));
        }
    }
}
