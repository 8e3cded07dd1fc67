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
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a newly elected leader to serve clients. It must first record the longest ttl in use on its disk, and know the level
 * of a new cluster. If the cluster may have lost committed entries, a new epoch must also have begun.
 */
final class LeaderActivation {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderActivation.class);

    /** The delay before a failed entry is appended again, if this node is still the leader. */
    private static final long AGAIN_MILLIS = 50;

    private final NodeParts node;
    private final TermLoop loop;
    private final FeatureLevelCoordinator levels;
    private final Runnable isCurrent;
    private final Runnable serve;
    /** The epoch that must begin before this node serves clients; 0 if none. Written by the thread that applies entries. */
    private volatile long epochToBegin;

    /**
     * @param isCurrent runs on the thread that applies entries, once no epoch is left to begin
     * @param serve runs on the loop when this node may serve clients
     */
    LeaderActivation(
            NodeParts node, TermLoop loop, FeatureLevelCoordinator levels, Runnable isCurrent, Runnable serve) {
        this.node = node;
        this.loop = loop;
        this.levels = levels;
        this.isCurrent = isCurrent;
        this.serve = serve;
    }

    /** Called once, on the thread that applies entries. */
    void begin(ReplicatedLog.@Nullable Reforming reforming) {
        State state = node.state();
        if (reforming == null || state.epoch() >= reforming.epoch(loop.term())) {
            serveWhenStored();
            return;
        }
        epochToBegin = reforming.epoch(loop.term());
        if (reforming.firstRevision() != 0) {
            long recoveryMillis = Math.min(reforming.longestTtlMillis(), ClusterCommand.RECOVERY_MILLIS_MAX);
            loop.run(() -> beginAt(reforming.firstRevision(), recoveryMillis));
        } else {
            // Below level 12 the ttls of leases are stored too, but no client counts on more than its session.
            long longest = Math.max(reforming.longestTtlMillis(), state.longestTtlMillis());
            loop.run(() -> beginEpoch(Math.min(longest, SessionCommand.TTL_MILLIS_MAX)));
        }
    }

    /** An elastic cluster begins with one voter, so an empty state gets the newest level of this node. */
    private void beginAt(long firstRevision, long recoveryMillis) {
        long epoch = Revision.epochOf(firstRevision);
        LOG.info("Epoch {} begins at revision {}.", epoch, firstRevision);
        int level = levels.levelAlone();
        long named = level >= FeatureLevel.TWELFTH ? firstRevision : 0;
        append(entryOf(new ClusterCommand.Epoch(epoch, recoveryMillis, named), level));
    }

    /** An empty state gets its level with the epoch. At the first level, reclaimed leases would raise the longest ttl. */
    private void beginEpoch(long longestTtlMillis) {
        long term = loop.term();
        LOG.warn(
                "A majority of the nodes had lost their data. Epoch {} begins; changes made before it may be lost.",
                term);
        levels.chooseFoundingLevel(
                1, level -> append(entryOf(new ClusterCommand.Epoch(term, longestTtlMillis), level)));
    }

    private byte[] entryOf(ClusterCommand.Epoch epoch, int foundingLevel) {
        List<ByteString> requests = List.of(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", epoch)));
        // Cluster time stands still until this entry is applied, because no leader is serving.
        return EntryCodec.encode(node.state().timeMillis(), requests, foundingLevel);
    }

    private void append(byte[] entry) {
        if (awaitsEpoch()) {
            node.log().append(loop.term(), entry, () -> loop.schedule(AGAIN_MILLIS, () -> append(entry)));
        }
    }

    boolean awaitsEpoch() {
        return epochToBegin != 0;
    }

    /** Called on the thread that has applied an entry or restored a snapshot. */
    void applied() {
        if (awaitsEpoch() && node.state().epoch() >= epochToBegin) {
            epochToBegin = 0;
            serveWhenStored();
        }
    }

    private void serveWhenStored() {
        isCurrent.run();
        node.storedTtl()
                .whenStored(() -> loop.run(() ->
                        levels.chooseFoundingLevel(FeatureLevelCoordinator.FOUNDING_ATTEMPTS, level -> serve.run())));
    }
}
