package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.Node;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.Replica;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.jraft.HandOver;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A seat's log as its engine and its node see it. {@link RaftSeat} gives it a replica, and takes that away. */
final class ElasticLog implements NodeLog {
    private static final String MEMBERS_ARE_AUTOMATIC = "an elastic cluster chooses its members itself: to add one,"
            + " start an instance; to remove one, stop it. Only a transfer of the lead can be asked for";

    private final MemberId id;
    private final Seat.Owner owner;
    private final MemoryStore store;
    private final Executor mayBlock;
    private final LogLoop loop;
    private final AtomicLong ttlMillis = new AtomicLong();
    private volatile @Nullable Listener listener;
    private volatile long clusterId;
    /** The latest replica, running or sealed; null if there never was one. */
    private volatile @Nullable Replica replica;

    private volatile boolean isSealed;
    private volatile boolean isPaused;
    /** The members that clients are sent to. */
    private volatile List<MemberId> shown = List.of();

    private @Nullable MemberId pointedLeader;
    private List<String> earlyMembers = List.of();

    ElasticLog(MemberId id, Seat.Owner owner, Path folder, Executor mayBlock, LogLoop loop) {
        this.id = id;
        this.owner = owner;
        this.store = new MemoryStore(folder, this::configurationChanged);
        this.mayBlock = mayBlock;
        this.loop = loop;
    }

    // ---- used by the seat

    MemoryStore store() {
        return store;
    }

    @Nullable
    Replica replica() {
        return replica;
    }

    Membership membership() {
        return MemberNames.membership(store.storage().configuration());
    }

    /** A replica that the leader has not added yet knows no members, so it still takes these. */
    synchronized void pointTo(long newClusterId, @Nullable MemberId leader, List<MemberId> members) {
        if (replica == null) {
            boolean isNews = newClusterId != clusterId || !Objects.equals(leader, pointedLeader);
            clusterId = newClusterId;
            pointedLeader = leader;
            show(members);
            if (isNews) {
                // A leader at this endpoint was an earlier seat or process.
                engine().following(
                                leader == null || leader.endpoint().equals(id.endpoint()) ? null : leader.endpoint());
            }
        } else if (!isSealed && !membership().members().contains(id)) {
            show(members);
        }
    }

    /** The old configurations that a new member replays name members that are long gone. */
    private synchronized void configurationChanged() {
        Set<MemberId> members = membership().members();
        if (members.contains(id)) {
            show(members);
        }
        showEarlyMembers();
        owner.changed();
    }

    /** A joint configuration is so short that no client should move because of it. */
    private synchronized void showEarlyMembers() {
        Set<MemberId> voters = membership().voters();
        List<String> now = isSealed || !voters.contains(id) || voters.size() > Voters.PAIR_IS_MAJORITY_MAX
                ? List.of()
                : voters.stream().map(MemberId::endpoint).sorted().toList();
        if (!now.equals(earlyMembers)) {
            earlyMembers = now;
            engine().earlyMembers(now);
        }
    }

    private void show(Collection<MemberId> members) {
        List<MemberId> sorted = members.stream().sorted().toList();
        if (!sorted.equals(shown)) {
            shown = sorted;
            engine().members(sorted.stream().map(MemberId::endpoint).distinct().toList());
        }
    }

    void use(Replica next, long ofCluster) {
        next.attach(engine());
        clusterId = ofCluster;
        replica = next;
        isSealed = false;
    }

    void sealed() {
        isSealed = true;
        showEarlyMembers();
        engine().following(null);
    }

    void pauseWrites(boolean pauses) {
        isPaused = pauses;
    }

    Listener engine() {
        return Objects.requireNonNull(listener);
    }

    // ---- used by the engine

    @Override
    public void start(Listener engine) {
        listener = engine;
    }

    @Override
    public void append(long term, byte[] entry, Context context) {
        Replica now = replica;
        if (now == null) {
            context.failed();
        } else {
            now.append(term, entry, context);
        }
    }

    @Override
    public void readIndex(ReadIndexCallback callback) {
        Replica now = replica;
        if (now != null && !isSealed) {
            now.readIndex(callback);
        } else {
            String waitsFor = waitsFor();
            callback.failed(waitsFor.isEmpty() ? "this instance is not a member of its cluster now" : waitsFor);
        }
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public boolean hasReplica() {
        return replica != null;
    }

    @Override
    public String waitsFor() {
        return owner.waitsFor();
    }

    @Override
    public RecordKeeper recordKeeper() {
        return owner;
    }

    @Override
    public boolean usesNetwork() {
        return true;
    }

    @Override
    public boolean hasRoom() {
        Replica now = replica;
        return now == null || now.hasRoom();
    }

    @Override
    public String whyPaused() {
        return isPaused ? "the leader is stopping, and takes no changes until a successor has all data" : "";
    }

    @Override
    public String whyFenced() {
        return owner.whyFenced();
    }

    @Override
    public String whyLeaderIsFenced() {
        return owner.pause();
    }

    @Override
    public Memory memory() {
        Replica now = replica;
        return now == null ? Memory.UNKNOWN : now.memory();
    }

    @Override
    public long storedTtlMillis() {
        return ttlMillis.get();
    }

    @Override
    public void raiseStoredTtl(long millis, Runnable then) {
        ttlMillis.accumulateAndGet(millis, Math::max);
        then.run();
    }

    @Override
    public void lowerStoredTtl(long millis, Runnable then) {
        ttlMillis.accumulateAndGet(millis, Math::min);
        then.run();
    }

    @Override
    public void askLevels(Consumer<List<NodeLevel>> told) {
        ofLeader().askLevels(told);
    }

    @Override
    public void askUsers(Consumer<List<StoredUsers>> told) {
        ofLeader().askUsers(told);
    }

    private Replica ofLeader() {
        return Objects.requireNonNull(replica, "only a leader asks this");
    }

    @Override
    public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
        if (change.action() == MemberChange.Action.TRANSFER) {
            mayBlock.execute(() -> told.accept(transfer(change.member())));
        } else {
            told.accept(new MemberOutcome(MemberOutcome.Kind.WRONG, MEMBERS_ARE_AUTOMATIC));
        }
    }

    private MemberOutcome transfer(String name) {
        List<MemberId> voters = membership().voters().stream().sorted().toList();
        for (MemberId voter : voters) {
            if (List.of(voter.toString(), voter.endpoint(), MemberNames.raftEndpoint(voter.endpoint()))
                    .contains(name)) {
                return voter.equals(id) || handOver(voter)
                        ? MemberOutcome.DONE
                        : new MemberOutcome(MemberOutcome.Kind.NOT_NOW, voter + " has not taken the lead; try again");
            }
        }
        return new MemberOutcome(MemberOutcome.Kind.WRONG, "\"" + name + "\" is not a voter; the voters are " + voters);
    }

    boolean handOver(MemberId successor) {
        Replica now = replica;
        Node running = now == null ? null : now.node();
        try {
            return running != null && HandOver.to(running, PeerIds.of(MemberNames.of(successor)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The instance hands over before it closes a seat, because it knows which voters stay. */
    @Override
    public boolean handOver() {
        return false;
    }

    /** The seat stops the replica. */
    @Override
    public void close() {}

    // ---- used by the node

    @Override
    public String name() {
        return id.toString();
    }

    @Override
    public LogLoop loop() {
        return loop;
    }

    @Override
    public String role() {
        Replica now = replica;
        if (now == null) {
            return "client";
        }
        if (isSealed) {
            return "sealed";
        }
        Membership membership = membership();
        if (!membership.allVoters().contains(id)) {
            return membership.learners().contains(id) ? "learner" : "joining";
        }
        String leader = now.leader();
        return leader == null ? "electing" : leader.equals(MemberNames.of(id)) ? "leader" : "follower";
    }

    /** A seat that is no member does not know which members vote. */
    @Override
    public List<Listed> members() {
        Membership membership = membership();
        boolean isMember = membership.members().contains(id);
        return shown.stream()
                .map(member -> new Listed(
                        new RaftMember(
                                member.toString(), member.endpoint(), MemberNames.raftEndpoint(member.endpoint())),
                        !isMember ? "member" : membership.learners().contains(member) ? "learner" : "voter"))
                .toList();
    }

    @Override
    public Map<String, Long> counters() {
        Replica now = replica;
        Map<String, Long> counters = new HashMap<>(now == null ? Map.of() : now.counters());
        counters.put("copies", (long) owner.copies());
        return counters;
    }

    @Override
    public long leaderSinceMillis() {
        Replica now = replica;
        return now == null ? 0 : now.leaderSinceMillis();
    }

    @Override
    public long term() {
        return store.metadata().getTerm();
    }

    @Override
    public boolean hasCluster() {
        return replica != null;
    }
}
