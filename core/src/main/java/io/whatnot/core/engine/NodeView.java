package io.whatnot.core.engine;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.ingress.ControlHub;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.leader.LeaderTerm;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.leader.StoredTtl;
import io.whatnot.core.engine.observe.RecoveryProgress;
import io.whatnot.core.engine.observe.RequestStatistics;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.LastKnownState;
import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.ClusterId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Says how this node is doing, to operators and to the service for keys. Any thread may ask. */
final class NodeView implements KeyService.Node {
    private final String cluster;
    private final int levelMax;
    private final long electionTimeoutMillis;
    private final ReplicatedLog log;
    private final NamespaceStateMachine machine;
    private final Counters counters;
    private final RequestStatistics requests;
    private final AccessGate accessGate;
    private final StoredTtl storedTtl;
    private final Leadership leadership;
    private final CatchUp catchUp;
    private final LastKnownState lastKnown;
    private final ControlHub controlHub;
    private final WatchHub watchHub;
    private final Applier applier;

    NodeView(Parts parts, Applier applier) {
        this.cluster = parts.cluster();
        this.levelMax = parts.levelMax();
        this.electionTimeoutMillis = parts.electionTimeoutMillis();
        this.log = parts.log();
        this.machine = parts.machine();
        this.counters = parts.counters();
        this.requests = parts.requests();
        this.accessGate = parts.accessGate();
        this.storedTtl = parts.storedTtl();
        this.leadership = parts.leadership();
        this.catchUp = parts.catchUp();
        this.lastKnown = parts.lastKnown();
        this.controlHub = parts.controlHub();
        this.watchHub = parts.watchHub();
        this.applier = applier;
    }

    V1.StatusReply.Builder status() {
        State state = machine.state();
        V1.Leader leader = controlHub.leader();
        V1.StatusReply.Builder status = StatusFigures.of(state)
                .setCluster(cluster)
                .setClusterId(ClusterId.text(log.clusterId()))
                .setLeader(leader)
                .setWaitsFor(leader.getWarning().isEmpty() ? log.waitsFor() : leader.getWarning())
                .setRole(leader.getHere() ? "leader" : leader.getEndpoint().isEmpty() ? "no leader known" : "follower")
                .setTerm(leadership.term())
                .setTime(timeMillis())
                .setAppliedIndex(applier.appliedIndex())
                .setRecoveryLeftMillis(RecoveryProgress.leftMillis(state, timeMillis()))
                .setRecoveryBoundMillis(storedTtl.recoveryBoundMillis())
                .setStateBytesMax(Math.min(
                        state.settings().stateBytesMax(), leadership.memory().stateBytesMax()))
                .setFeatureLevelMax(levelMax)
                .setConnections(controlHub.connectionCount())
                .setWatches(watchHub.watchCount());
        lastKnown.describe(status);
        KeyService service = applier.keys();
        return status.putAllCounters(counters.all())
                .putCounters("commits", requests.commits().count())
                .putCounters("commit_micros", requests.commits().sumMicros())
                .putCounters("key_watches", service == null ? 0 : service.watchCount())
                .putCounters("watches_behind", watchHub.behindCount())
                .putCounters("watch_revisions_behind", watchHub.revisionsBehind());
    }

    long timeMillis() {
        LeaderTerm term = leadership.serving();
        return Math.max(term == null ? 0 : term.timeMillis(), machine.state().timeMillis());
    }

    Optional<String> problem() {
        boolean knowsLeader = !controlHub.leader().getEndpoint().isEmpty();
        String waitsFor = log.waitsFor();
        if (!knowsLeader && !waitsFor.isEmpty()) {
            return Optional.of(waitsFor);
        }
        String fenced = log.whyLeaderIsFenced();
        if (!fenced.isEmpty()) {
            return Optional.of(fenced);
        }
        if (knowsLeader && !log.hasReplica()) {
            return Optional.empty();
        }
        if (!hasCaughtUp()) {
            return Optional.of("it has started and has not caught up with the other nodes yet");
        }
        if (!knowsLeader) {
            return Optional.of("it knows no leader: too few nodes can reach each other, or they are electing one");
        }
        return machine.state().isRecovering()
                ? Optional.of("the cluster has lost its memory, and waits for clients to reclaim their leases")
                : Optional.empty();
    }

    @Override
    public State state() {
        return machine.state();
    }

    @Override
    public boolean hasCaughtUp() {
        return catchUp.has(0);
    }

    @Override
    public Result.@Nullable Refused obstacle() {
        if (!hasCaughtUp()) {
            return catchUp.refusal(0);
        }
        return accessGate.isClosed(machine.state())
                ? (Result.Refused) Answer.accessAwaited().result()
                : null;
    }

    @Override
    public String leader() {
        return controlHub.leader().getEndpoint();
    }

    @Override
    public long term() {
        return log.term();
    }

    @Override
    public long appliedIndex() {
        return applier.appliedIndex();
    }

    @Override
    public boolean isFull() {
        State state = machine.state();
        return state.isFull() || !leadership.memory().allHaveRoomForElements(state);
    }

    @Override
    public long electionTimeoutMillis() {
        return electionTimeoutMillis;
    }
}
