package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.model.Change;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.node.raft.RaftPort;
import io.whatnot.node.raft.Replica;
import io.whatnot.node.raft.ReplicaOptions;
import io.whatnot.node.raft.jraft.ConfigurationChanges;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A seat on JRaft. Each generation gets a new {@link Replica}; the engine and the data stay. */
final class RaftSeat implements Seat {
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    private final MemberId id;
    private final Owner owner;
    private final ReplicaOptions options;
    private final RaftPort port;
    private final ElasticLog log;
    private final MemoryStore store;
    private final ElasticHost.Nodes nodes;
    private final Runnable closeNode;
    private final ConfigurationChanges changes = new ConfigurationChanges(this::node);
    private final AtomicInteger changesUnderWay = new AtomicInteger();
    /** Not null while the replica runs. */
    private @Nullable RaftRpcClient peers;

    /** The status is read many times a second, and its names seldom change. */
    private volatile Map.Entry<Voters, Membership> lastParsed = Map.entry(Voters.NONE, Membership.NONE);

    private boolean trustsThreads = true;
    private boolean isWhole = true;
    private volatile boolean closed;
    private boolean isDropped;

    RaftSeat(MemberId id, Owner owner, ReplicaOptions options, RaftPort port, Path folder, ElasticHost.Nodes nodes)
            throws IOException {
        this.id = id;
        this.owner = owner;
        this.options = options;
        this.port = port;
        this.log = new ElasticLog(id, owner, folder, port.threads(), port.loop());
        this.store = log.store();
        this.nodes = nodes;
        this.closeNode = nodes.start(log, owner);
    }

    @Override
    public void pointTo(long clusterId, @Nullable MemberId leader, List<MemberId> members) {
        log.pointTo(clusterId, leader, members);
    }

    @Override
    public void follow(Generation generation) {
        if (closed || log.hasReplica()) {
            throw new IllegalStateException(id + " can't follow: it is closed, or has had a replica");
        }
        start(generation);
    }

    /** JRaft elects a node at once if that is the only voter when it starts. */
    @Override
    public void lead(Generation generation) {
        if (closed || peers != null) {
            throw new IllegalStateException(id + " can't lead a new generation: it is closed, or its replica runs");
        }
        store.leaveOnly(PeerIds.of(MemberNames.of(id)));
        log.engine().hideUntil(GenerationRules.epochOf(generation).epoch(log.term()));
        start(generation);
    }

    private void start(Generation generation) {
        Replica sealed = log.replica();
        peers = port.newClient(id + " (peers)");
        GenerationRules rules = new GenerationRules(id, generation, store, owner);
        Replica replica = new Replica(options, store, rules, port, peers, this::fail);
        log.use(replica, generation.clusterId());
        String group = "c" + Long.toHexString(generation.clusterId()) + "-" + generation.number();
        if (replica.start(group, new Configuration(), sealed == null ? 0 : sealed.appliedIndex())) {
            owner.changed();
        }
    }

    private void fail(String why) {
        if (!closed) {
            owner.failed(why);
        }
    }

    /** A seat whose replica is damaged must not offer its log, so this throws. */
    @Override
    public void seal() {
        if (stop()) {
            if (!isWhole) {
                String why = "an error, such as a full heap, has damaged its replica";
                fail("its data are incomplete: " + why);
                throw new UncheckedIOException(new IOException(why));
            }
            store.stopped();
        }
    }

    @Override
    public void distrustThreads() {
        trustsThreads = false;
    }

    /** Returns whether the replica was running. If an error, such as a full heap, interrupts it, it can be repeated. */
    private boolean stop() {
        Replica replica = log.replica();
        RaftRpcClient client = peers;
        if (replica == null || client == null) {
            return false;
        }
        if (trustsThreads) {
            replica.close();
        } else {
            isWhole = replica.closeWithin(STOP_TIME);
        }
        client.shutdown();
        log.sealed();
        peers = null;
        return true;
    }

    @Override
    public Status status() {
        Replica replica = log.replica();
        if (replica == null) {
            return Status.EMPTY;
        }
        Node running = replica.node();
        String leader = running == null ? null : replica.leader();
        boolean serves = running != null && MemberNames.of(id).equals(leader) && running.isLeader() && replica.serves();
        long applied = running == null ? replica.appliedIndex() : appliedIndex(running);
        Voters configuration = store.storage().configuration();
        boolean isSettled =
                running != null && serves && configuration.index() <= applied && isInForce(configuration, running);
        LogId end = store.storage().end();
        State state = Objects.requireNonNull(replica.state());
        return new Status(
                log.term(),
                leader == null ? null : MemberNames.parse(leader),
                serves,
                isSettled,
                membership(configuration),
                end.getTerm(),
                end.getIndex(),
                applied,
                state.level(),
                state.bytes(),
                state.bytes() < replica.memory().stateBytesMax(),
                state.sessions().count() > 0 || state.isRecovering());
    }

    private Membership membership(Voters configuration) {
        Map.Entry<Voters, Membership> parsed = lastParsed;
        if (!parsed.getKey().equals(configuration)) {
            parsed = Map.entry(configuration, MemberNames.membership(configuration));
            lastParsed = parsed;
        }
        return parsed.getValue();
    }

    /** Unlike the engine's index, this counts configurations too. */
    private static long appliedIndex(Node running) {
        try {
            return running.getLastAppliedLogIndex();
        } catch (IllegalStateException failed) {
            return 0;
        }
    }

    /** Followers can commit a configuration before the leader's own store has it. So this asks JRaft too. */
    private boolean isInForce(Voters configuration, Node leader) {
        try {
            return changesUnderWay.get() == 0
                    && configuration.old().isEmpty()
                    && configuration.voters().equals(MemberNames.of(leader.listPeers()))
                    && configuration.learners().equals(MemberNames.of(leader.listLearners()));
        } catch (IllegalStateException steppedDown) {
            return false;
        }
    }

    @Override
    public CompletableFuture<Void> change(Change change, MemberId member) {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        AtomicBoolean hasEnded = new AtomicBoolean();
        Closure done = outcome -> {
            if (hasEnded.getAndSet(true)) {
                return; // JRaft may both answer and throw
            }
            changesUnderWay.decrementAndGet();
            if (outcome.isOk()) {
                committed.complete(null);
            } else {
                committed.completeExceptionally(new IllegalStateException(outcome.getErrorMsg()));
            }
            owner.changed();
        };
        changesUnderWay.incrementAndGet();
        String name = MemberNames.of(member);
        switch (change) {
            case ADD_LEARNER -> changes.addLearner(name, done);
            case REMOVE_LEARNER -> changes.removeLearner(name, done);
            case ADD_VOTER -> changes.addVoter(name, done);
            case REMOVE_VOTER -> changes.removeVoter(name, done);
        }
        return committed;
    }

    private @Nullable Node node() {
        Replica replica = log.replica();
        return replica == null ? null : replica.node();
    }

    @Override
    public Set<MemberId> acknowledgingVoters() {
        Node running = node();
        try {
            return running == null ? Set.of() : MemberNames.parse(MemberNames.of(running.listAlivePeers()));
        } catch (IllegalStateException steppedDown) {
            return Set.of();
        }
    }

    @Override
    public boolean handOver(MemberId successor) {
        return log.handOver(successor);
    }

    @Override
    public void pauseWrites(boolean isPaused) {
        log.pauseWrites(isPaused);
    }

    @Override
    public void keepConnections(MemberId member) {
        if (peers != null
                && node() instanceof NodeImpl running
                && running.getRpcService() instanceof AbstractClientService service
                && service.getRpcClient() instanceof RaftRpcClient client) {
            Endpoint endpoint = PeerIds.of(MemberNames.of(member)).getEndpoint();
            client.keepConnectionForVotes(endpoint);
            client.keepConnection(endpoint);
            peers.keepConnection(endpoint);
            nodes.keepConnection(member.endpoint());
        }
    }

    @Override
    public boolean hasData() {
        Replica replica = log.replica();
        State state = replica == null ? null : replica.state();
        return state != null
                && (state.elements().hasData() || !state.keys().spaces().isEmpty());
    }

    @Override
    public boolean hasSession(SessionKey session) {
        return log.engine().has(session);
    }

    @Override
    public void endSession(SessionKey session) {
        log.engine().died(session);
    }

    @Override
    public long recoveringEpoch() {
        State state = log.engine().image();
        return state.isRecovering() ? state.epoch() : 0;
    }

    @Override
    public void completeRecovery(long epoch) {
        log.engine().completeRecovery(epoch);
    }

    @Override
    public void close() {
        closed = true;
        stop();
        if (!isDropped) {
            isDropped = true;
            closeNode.run();
            store.drop();
        }
    }
}
