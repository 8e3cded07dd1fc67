package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Instances, their network and their platform on a virtual clock. Checks each commit against all earlier ones. */
@SuppressWarnings("NullAway") // what does not exist yet is null
final class World {
    enum Kind {
        RECORD,
        TRUSTED_LIST,
        LIST
    }

    /** The client of another process that {@link #hasHolders} stands for. */
    static final SessionKey VISITOR = new SessionKey(new Secret(1, 2));

    static final long ROUND_MILLIS = 100;
    private static final long BEGINNING = Instant.parse("2027-03-01T10:00:00Z").toEpochMilli();

    final VirtualScheduler clock = new VirtualScheduler();
    final SimulatedStore store = new SimulatedStore(this);
    final List<String> strangers = new ArrayList<>();
    /** The endpoints at which a program without TLS listens. */
    final List<String> otherPrograms = new ArrayList<>();

    final Kind kind;
    final Random random;
    private final long begunNanos = clock.nanoTime();
    private final List<SimulatedInstance> instances = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int started;

    Function<String, String> zones = endpoint -> "";
    /** What an instance that stops finds in its cache; null if it has none. */
    List<String> cachedList;

    int level = 12;
    int delayMillisMax = 5;
    int writesPerRound = 1;
    long stateBytes = 1 << 20;
    boolean hasRoom = true;

    /** The platform kills an instance so long after it has told it to stop; null if it waits, and names no time. */
    Duration grace;

    /** The fence of the instances that start from now on; null for none. */
    @Nullable
    Duration fence;

    /** The list, if the instances keep it themselves; otherwise null. */
    Set<String> directory;

    /** The database of the instances that start from now on; null without a directory. */
    SimulatedTable table;

    /** The requests between instances, and the pairs of instances that have had any. */
    int messages;

    final Set<String> connections = new HashSet<>();
    /** Each answer of an instance takes so much longer. Raft is not slowed. */
    long answerMillis;

    int platformCalls;
    int elections;

    final Set<SessionKey> sessions = new HashSet<>();

    /** How often a leader has committed without a write that was acknowledged. */
    int lostWrites;

    private SimulatedSeat.Entry lastWrite;
    boolean hasHolders = true;
    boolean hasElements;
    boolean isPlatformUp = true;
    boolean proves = true;
    boolean lies;

    /** Whether the database loses records, so that an older generation may rightly follow a newer one. */
    boolean goesBack;

    boolean elects = true;

    /** How often a leader has committed without all that was committed before. */
    int losses;

    long longestStallMillis;
    private SimulatedSeat.Entry lastCommitted;
    private long committedAt;

    /** Until then, a client may count on a lease. */
    private long heldUntil;

    World(Kind kind, long seed) {
        this.kind = kind;
        this.random = new Random(seed);
    }

    long now() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begunNanos);
    }

    long timeOfDay() {
        return BEGINNING + now();
    }

    long delay() {
        return 1L + random.nextInt(delayMillisMax);
    }

    void requirePlatform() throws IOException {
        platformCalls++;
        if (!isPlatformUp) {
            throw new IOException("the platform is down");
        }
    }

    // ---- instances

    /** A cluster in which all instances have their roles. */
    static World with(Kind kind, int instances) {
        return new World(kind, 1).settledWith(instances);
    }

    /** A world like that of {@code Peers.jdbc}. */
    static World ofDatabase(long seed) {
        World world = new World(Kind.RECORD, seed);
        world.fence = Duration.ofSeconds(20);
        world.table = new SimulatedTable(world.store);
        world.directory = world.table.rows.keySet();
        world.proves = false;
        return world;
    }

    World settledWith(int instances) {
        SimulatedInstance first = start();
        if (kind == Kind.LIST) {
            pass(1_000);
            var _ = first.seat.owner.found();
        }
        start(instances - 1);
        settle();
        return this;
    }

    SimulatedInstance start() {
        return start("the shop", 12);
    }

    SimulatedInstance start(String service, int levelMax) {
        started++;
        return add(new SimulatedInstance(this, service, "10.0.0." + started + ":7400", "pod" + started, levelMax));
    }

    List<SimulatedInstance> start(int count) {
        return Stream.generate(this::start).limit(count).toList();
    }

    /** A new process in the same sandbox. */
    SimulatedInstance restart(SimulatedInstance old) {
        old.kill();
        return add(new SimulatedInstance(this, old.service(), old.endpoint, old.sandbox, 12));
    }

    private SimulatedInstance add(SimulatedInstance instance) {
        instances.add(instance);
        instance.start();
        return instance;
    }

    Stream<SimulatedInstance> running() {
        return instances.stream().filter(instance -> !instance.hasEnded);
    }

    SimulatedInstance at(String endpoint) {
        return running().filter(it -> it.endpoint.equals(endpoint)).findAny().orElse(null);
    }

    Stream<SimulatedInstance> reachedBy(SimulatedInstance one) {
        return instances.stream().filter(other -> other.isActive() && other.side == one.side);
    }

    Optional<SimulatedInstance> leader() {
        return running().filter(it -> it.isActive() && it.seat.serves()).findAny();
    }

    Membership membership() {
        return leader().map(it -> it.seat.status().membership()).orElse(Membership.NONE);
    }

    List<SimulatedInstance> voters() {
        return running()
                .filter(it -> membership().voters().contains(it.seat.id))
                .toList();
    }

    Generation generation() {
        return lastCommitted.generation();
    }

    /** Whether a leader has served a request in the last round. */
    boolean isServing() {
        return lastCommitted != null && now() - committedAt < ROUND_MILLIS;
    }

    // ---- time

    void pass(long millis) {
        for (long left = millis; left > 0; left -= ROUND_MILLIS) {
            clock.pass(ROUND_MILLIS);
            instances.removeIf(instance -> instance.hasEnded);
            instances.stream().filter(SimulatedInstance::isActive).forEach(instance -> instance.seat.round());
            assertThat(failures).isEmpty();
        }
    }

    /** Returns how long it took. */
    long passUntil(BooleanSupplier condition) {
        long begun = now();
        while (!condition.getAsBoolean()) {
            if (now() - begun > 120_000) {
                throw new AssertionError("stuck with " + membership() + "; the instances wait for "
                        + running().map(it -> it.seat.id + ": " + it.waitsFor()).toList());
            }
            pass(ROUND_MILLIS);
        }
        return now() - begun;
    }

    /** Lets time pass until all that are stopping have ended, and the others are members as far as there is room. */
    long settle() {
        return passUntil(() -> {
            long count = running().count();
            Set<MemberId> ids = running().map(it -> it.seat.id).collect(Collectors.toSet());
            Membership membership = membership();
            return running().allMatch(it -> it.isActive() && !it.isStopping)
                    && now() - committedAt <= ROUND_MILLIS
                    && Sets.intersection(membership.voters(), ids).size() == Math.min(count, 5)
                    && leader().filter(it -> it.seat.status().isSettled()).isPresent()
                    && ids.containsAll(membership.learners())
                    && membership.learners().size() == Math.max(0, Math.min(count - 5, 2));
        });
    }

    // ---- checks

    void note(Throwable failure) {
        if (failure != null) {
            failures.add(failure);
        }
    }

    void sessionEnded(SessionKey session) {
        assertThat(lies || running().noneMatch(it -> session.equals(it.session)))
                .as("only the session of a dead process is ended")
                .isTrue();
        sessions.remove(session);
    }

    void committed(SimulatedSeat.Entry entry, Seat.Owner leader) {
        if (lastWrite != null && !entry.contains(lastWrite)) {
            lostWrites++;
            lastWrite = null;
        }
        for (var each = entry;
                each.index() > 0 && (lastWrite == null || each.index() > lastWrite.index());
                each = each.previous()) {
            if (each.isWrite()) {
                lastWrite = each;
            }
        }
        SimulatedSeat.Entry last = lastCommitted;
        if (last != null && goesBack) {
            assertThat(entry.contains(last) || now() + entry.generation().recoveryMillis() >= heldUntil)
                    .as(
                            "%s grants locks at %d, and those of %s last until %d",
                            entry.generation(), now(), last.generation(), heldUntil)
                    .isTrue();
        } else if (last != null && !lies) {
            assertThat(Generations.isNewer(last.generation(), entry.generation())
                            && (kind == Kind.RECORD
                                    || last.generation().clusterId()
                                            == entry.generation().clusterId()))
                    .as("%s commits after %s", entry.generation(), last.generation())
                    .isFalse();
            if (!entry.contains(last)) {
                losses++;
                assertThat(now() + entry.generation().recoveryMillis())
                        .as(
                                "the first lock of %s, which must follow the last one of %s",
                                entry.generation(), last.generation())
                        .isGreaterThanOrEqualTo(hasHolders ? heldUntil : 0);
                if (last.generation().clusterId() == entry.generation().clusterId()) {
                    assertThat(Revision.epochOf(entry.generation().firstRevision()))
                            .as("a loss begins an epoch")
                            .isGreaterThan(Revision.epochOf(last.generation().firstRevision()));
                }
            }
            longestStallMillis = Math.max(longestStallMillis, now() - committedAt);
        }
        lastCommitted = entry;
        committedAt = now();
        long promised = leader.fenceMillis() == 0 ? Long.MAX_VALUE : leader.fenceLeftMillis();
        heldUntil = !hasHolders ? 0 : Math.max(heldUntil, now() + Math.min(TtlBounds.USUAL_MILLIS, promised));
    }
}
