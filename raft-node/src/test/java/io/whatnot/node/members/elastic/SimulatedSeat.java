package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A seat with as much of Raft as the decisions about members depend on: terms, logs, joint changes and majorities. It acts
 * on the other seats directly, in rounds. A leader appends writes in each round, or a heartbeat while writes are paused.
 */
@SuppressWarnings("NullAway") // what does not exist yet is null
final class SimulatedSeat implements Seat {
    private static final long TIMEOUT_MILLIS = 1_000;

    /** A log, by its last entry. The state is the chain of all entries. */
    record Entry(Entry previous, long index, long term, Membership membership, Generation generation, boolean isWrite) {
        Entry at(long earlier) {
            Entry entry = this;
            while (entry.index > earlier) {
                entry = entry.previous;
            }
            return entry;
        }

        @SuppressWarnings("ReferenceEquality") // two leaders may append equal entries
        boolean contains(Entry other) {
            return at(other.index) == other;
        }
    }

    private static final Entry START = new Entry(null, 0, 0, Membership.NONE, null, false);
    private static final Comparator<Entry> NEWER =
            Comparator.comparingLong(Entry::term).thenComparingLong(Entry::index);

    final MemberId id;
    final Owner owner;
    long startMillis;

    /** Its apply thread has died. */
    boolean appliesNothing;

    boolean lacksMemoryToClose;
    boolean lacksMemoryToSeal;

    private boolean isPaused;
    private long applied;
    private final SimulatedInstance instance;
    private final World world;
    private Generation generation;
    private boolean isRunning;
    private long term;
    private MemberId leader;
    private long heardAt;
    private Entry log = START;
    private Entry committed = START;
    private long membershipIndex;
    private CompletableFuture<Void> change;

    SimulatedSeat(MemberId id, Owner owner, SimulatedInstance instance, World world) {
        this.id = id;
        this.owner = owner;
        this.instance = instance;
        this.world = world;
    }

    @Override
    public void pointTo(long clusterId, MemberId leader, List<MemberId> members) {
        assertThat(generation).as("a seat with a replica shows no way").isNull();
    }

    @Override
    public void follow(Generation joined) {
        assertThat(generation).as("a seat follows once").isNull();
        generation = joined;
        instance.pause(startMillis);
        isRunning = true;
    }

    @Override
    public void lead(Generation next) {
        assertThat(isRunning).as("a running seat begins no generation").isFalse();
        generation = next;
        appliesNothing = false; // each generation has threads of its own
        isRunning = true;
        win();
        append(new Membership(Set.of(id), Set.of(), Set.of()));
    }

    @Override
    public void seal() {
        if (lacksMemoryToSeal) {
            lacksMemoryToSeal = false;
            throw new OutOfMemoryError("of a test");
        }
        isRunning = false;
        leaderIs(null);
    }

    @Override
    public void distrustThreads() {}

    @Override
    public void close() {
        if (lacksMemoryToClose) {
            lacksMemoryToClose = false;
            throw new OutOfMemoryError("of a test");
        }
        seal();
    }

    @Override
    public Status status() {
        boolean isSettled = serves() && change == null && isMembershipFinal();
        return new Status(
                term,
                leader,
                serves(),
                isSettled,
                log.membership,
                log.term,
                log.index,
                applied(),
                world.level,
                generation == null ? 0 : world.stateBytes,
                world.hasRoom,
                world.hasHolders);
    }

    private long applied() {
        applied = appliesNothing ? applied : committed.index;
        return applied;
    }

    @Override
    public void pauseWrites(boolean pauses) {
        isPaused = pauses;
    }

    @Override
    public void keepConnections(MemberId member) {}

    @Override
    public boolean hasData() {
        return world.hasElements;
    }

    @Override
    public boolean hasSession(SessionKey session) {
        return world.sessions.contains(session);
    }

    @Override
    public void endSession(SessionKey session) {
        if (serves()) {
            world.sessionEnded(session);
        }
    }

    /** Recoveries are simulated by their time alone. */
    @Override
    public long recoveringEpoch() {
        return 0;
    }

    @Override
    public void completeRecovery(long epoch) {
        throw new AssertionError("there is no recovery to complete");
    }

    boolean serves() {
        return id.equals(leader) && committed.term == term;
    }

    private boolean isMembershipFinal() {
        return log.membership.oldVoters().isEmpty() && committed.index >= membershipIndex;
    }

    @Override
    public CompletableFuture<Void> change(Change kind, MemberId member) {
        assertThat(status().isSettled()).as("one change at a time").isTrue();
        Set<MemberId> voters = new HashSet<>(log.membership.voters());
        Set<MemberId> learners = new HashSet<>(log.membership.learners());
        boolean isChange = switch (kind) {
            case ADD_LEARNER -> !voters.contains(member) && learners.add(member);
            case REMOVE_LEARNER -> learners.remove(member);
            case ADD_VOTER -> !learners.contains(member) && voters.add(member);
            case REMOVE_VOTER -> !member.equals(id) && voters.remove(member);
        };
        assertThat(isChange).as("%s %s in %s", kind, member, log.membership).isTrue();
        if (kind == Change.ADD_VOTER && reached().noneMatch(seat -> seat.id.equals(member) && seat.canReach(log))) {
            return CompletableFuture.failedFuture(new IllegalStateException("it has not caught up"));
        }
        append(new Membership(
                voters, voters.equals(log.membership.voters()) ? Set.of() : log.membership.voters(), learners));
        change = new CompletableFuture<>();
        return change;
    }

    @Override
    public Set<MemberId> acknowledgingVoters() {
        return reached()
                .map(seat -> seat.id)
                .filter(log.membership.voters()::contains)
                .collect(Collectors.toSet());
    }

    private boolean canReach(Entry end) {
        return end.index - log.index <= instance.entriesPerRound;
    }

    @Override
    public boolean handOver(MemberId successor) {
        replicate();
        return reached().filter(seat -> seat.id.equals(successor)).anyMatch(seat -> seat.isElected(voter -> true));
    }

    void round() {
        if (!isRunning) {
            return;
        }
        if (id.equals(leader)) {
            for (int i = 0; i < (isFenced() ? 0 : isPaused ? 1 : world.writesPerRound); i++) {
                log = new Entry(log, log.index + 1, term, log.membership, generation, !isPaused);
            }
            replicate();
        }
        if (leader != null && world.now() - heardAt > (id.equals(leader) ? 2 : 1) * TIMEOUT_MILLIS) {
            leaderIs(null);
        }
        if (world.elects && leader == null && log.membership.allVoters().contains(id) && world.random.nextInt(3) == 0) {
            isElected(voter -> voter.leader == null);
        }
    }

    /** Its members still change then, but no client sees anything of it. */
    private boolean isFenced() {
        return (world.hasHolders && !owner.admits(World.VISITOR))
                || !owner.whyFenced().isEmpty();
    }

    private Stream<SimulatedSeat> reached() {
        return world.reachedBy(instance)
                .flatMap(other -> Stream.ofNullable(other.seat))
                .filter(seat -> seat.isRunning && seat.generation.isGroupOf(generation));
    }

    private boolean isMajority(List<SimulatedSeat> seats) {
        Set<MemberId> ids = seats.stream().map(seat -> seat.id).collect(Collectors.toSet());
        return Stream.of(log.membership.voters(), log.membership.oldVoters())
                .allMatch(half ->
                        half.isEmpty() || 2 * Sets.intersection(half, ids).size() > half.size());
    }

    private boolean isElected(Predicate<SimulatedSeat> isFree) {
        List<SimulatedSeat> granting = reached()
                .filter(isFree)
                .filter(voter -> log.membership.allVoters().contains(voter.id) && NEWER.compare(log, voter.log) >= 0)
                .toList();
        if (!isMajority(granting)) {
            return false;
        }
        term = granting.stream().mapToLong(voter -> voter.term).max().orElseThrow();
        win();
        granting.stream().filter(voter -> voter != this).forEach(voter -> {
            voter.term = term;
            voter.leaderIs(null);
        });
        append(log.membership);
        membershipIndex = log.index;
        return true;
    }

    private void win() {
        term++;
        world.elections++;
        heardAt = world.now();
        leaderIs(id);
    }

    private void append(Membership membership) {
        membershipIndex = membership.equals(log.membership) ? membershipIndex : log.index + 1;
        log = new Entry(log, log.index + 1, term, membership, generation, false);
    }

    private void replicate() {
        List<SimulatedSeat> members = reached()
                .filter(seat -> log.membership.members().contains(seat.id) || seat == this)
                .toList();
        long highest = members.stream().mapToLong(seat -> seat.term).max().orElseThrow();
        if (highest > term) {
            term = highest;
            leaderIs(null);
            return;
        }
        boolean hasServed = serves();
        for (SimulatedSeat member : members) {
            member.term = term;
            long common = log.contains(member.log) ? member.log.index : member.committed.index;
            member.log = member == this ? log : log.at(common + member.instance.entriesPerRound);
            member.committed = member == this || committed.index > member.committed.index
                    ? committed.at(member.log.index)
                    : member.committed;
            member.leaderIs(id);
            member.heardAt = member == this ? heardAt : world.now();
        }
        if (isMajority(members)) {
            heardAt = world.now();
        }
        if (isMajority(
                members.stream().filter(member -> member.log.index == log.index).toList())) {
            committed = log;
            if (!isFenced() && !instance.isOnCopy) {
                world.committed(log, owner);
            }
            finishChange();
        }
        if (serves() != hasServed) {
            owner.changed();
        }
    }

    private void finishChange() {
        if (!log.membership.oldVoters().isEmpty()) {
            append(new Membership(log.membership.voters(), Set.of(), log.membership.learners()));
        } else if (!log.membership.voters().contains(id)) {
            leaderIs(null);
        } else if (change != null) {
            CompletableFuture<Void> done = change;
            change = null;
            done.complete(null);
        }
    }

    private void leaderIs(MemberId next) {
        if (Objects.equals(leader, next)) {
            return;
        }
        leader = next;
        if (change != null) {
            change.completeExceptionally(new IllegalStateException("the lead is lost"));
            change = null;
        }
        owner.changed();
    }
}
