package io.whatnot.node.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.raft.elastic.Generation;
import io.whatnot.node.raft.elastic.Host;
import io.whatnot.node.raft.elastic.Lineup;
import io.whatnot.node.raft.elastic.MemberId;
import io.whatnot.node.raft.elastic.Seat;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This instance's id and data, and all changes of them. */
final class Self {
    private static final Logger LOG = LoggerFactory.getLogger(Self.class);

    /** How long an instance takes no data after its seat has failed. */
    private static final long REST_MILLIS = 10_000;

    /** Without a record: how long after the seal an instance still accepts to be the heir. */
    static final long PROMISE_MILLIS = 8_000;

    private static final int CLUSTERS_MAX = 100;

    private final Loop loop;
    private final Host host;
    private final Function<MemberId, Seat.Owner> owners;
    private final RandomGenerator random;
    private final String service;
    private final int levelMax;
    private final long process;

    private MemberId id;
    /** Null while no seat can be opened, and after the end. */
    private @Nullable Seat seat;

    private Platform.@Nullable Identity identity;
    private @Nullable Generation generation;
    private Report.Replica replica = Report.Replica.NONE;
    private @Nullable MemberId contact;
    /** The members, as the last leader has named them. */
    private List<MemberId> members = List.of();

    private long topRevision;
    private boolean isLeaving;
    private boolean isClosing;
    private long failedAt;

    /** By cluster id: this instance never begins the generation with this number, or an earlier one. */
    private final Map<Long, Long> ended = new LinkedHashMap<>();

    private long ballot;
    private long promisedAt;

    Self(
            Loop loop,
            Host host,
            Function<MemberId, Seat.Owner> owners,
            RandomGenerator random,
            String service,
            String endpoint,
            int levelMax) {
        this.loop = loop;
        this.host = host;
        this.owners = owners;
        this.random = random;
        this.service = service;
        this.levelMax = levelMax;
        this.process = random.nextLong();
        this.id = newId(endpoint);
        this.failedAt = loop.longAgo();
        this.promisedAt = loop.longAgo();
    }

    private MemberId newId(String endpoint) {
        return new MemberId(endpoint, random.nextInt(1, Integer.MAX_VALUE));
    }

    // ---- what it is

    MemberId id() {
        return id;
    }

    String service() {
        return service;
    }

    Run run() {
        return new Run(id, process, Objects.requireNonNullElse(identity, Platform.Identity.UNKNOWN));
    }

    @Nullable
    Generation generation() {
        return generation;
    }

    Report.Replica replica() {
        return replica;
    }

    @Nullable
    MemberId contact() {
        return contact;
    }

    /** Those of the members that it has last heard of. */
    Set<String> knownEndpoints() {
        return Stream.concat(members.stream(), status().lineup().members().stream())
                .map(MemberId::endpoint)
                .collect(Collectors.toSet());
    }

    long topRevision() {
        return topRevision;
    }

    boolean isLeaving() {
        return isLeaving;
    }

    boolean hasSeat() {
        return seat != null;
    }

    Seat seat() {
        return Objects.requireNonNull(seat, "this instance has no seat");
    }

    Seat.Status status() {
        return replica == Report.Replica.NONE ? Seat.Status.EMPTY : seat().status();
    }

    /** Whether it would start a replica. Nobody could prove the end of a voter without an identity. */
    boolean isWilling() {
        return seat != null && identity != null && !isLeaving && loop.now() - failedAt >= REST_MILLIS;
    }

    /** Whether it has sealed for a takeover within this time, and has had no leader since. */
    boolean hasPromisedWithin(long millis) {
        return loop.now() - promisedAt < millis;
    }

    Report report() {
        Seat.Status status = status();
        MemberId leader = replica == Report.Replica.RUNNING && id.equals(status.leader()) ? id : contact;
        return new Report(
                run(),
                service,
                generation,
                replica,
                status,
                leader,
                levelMax,
                isLeaving,
                isWilling(),
                ballot,
                topRevision);
    }

    // ---- what it learns

    void identifiedAs(Platform.Identity known) {
        identity = known;
    }

    void keepRevision(long revision) {
        topRevision = Math.max(topRevision, revision);
    }

    void leave() {
        isLeaving = true;
    }

    /** From now on it opens no further seat. */
    void prepareToClose() {
        isClosing = true;
    }

    /** A leader serves. If its generation is another, this instance's data is worthless. */
    void inTouchWith(Report leader) {
        Generation its = Objects.requireNonNull(leader.generation());
        if (generation != null && !generation.isGroupOf(its)) {
            if (replica != Report.Replica.NONE) {
                drop("the cluster has gone on without it, led by " + leader.endpoint());
            } else if (generation.clusterId() != its.clusterId()) {
                drop("a new cluster has begun");
            }
        }
        generation = its;
        contact = leader.id();
        members = leader.status().lineup().members().stream().sorted().toList();
        promisedAt = loop.longAgo();
        keepRevision(Math.max(its.firstRevision(), leader.topRevision()));
        showTheWay();
    }

    /** This instance leads, and these are its members. */
    void leads(Lineup lineup) {
        contact = null;
        members = lineup.members().stream().sorted().toList();
    }

    void outOfTouch() {
        if (contact != null) {
            contact = null;
            showTheWay();
        }
    }

    private void showTheWay() {
        if (seat != null && replica == Report.Replica.NONE && generation != null) {
            seat.pointTo(generation.clusterId(), contact, members);
        }
    }

    // ---- its replica

    void follow() {
        LOG.info("Joining the cluster as {}.", id);
        replica = Report.Replica.RUNNING;
        seat().follow(Objects.requireNonNull(generation));
    }

    /**
     * Ends its part in a generation, unless it knows better.
     *
     * @param ending null at a founding
     * @param newBallot 0 if the record decides between takeovers
     * @return whether it has
     */
    boolean seal(@Nullable Generation ending, long newBallot, long plannedRevision) {
        boolean knowsNewer = replica != Report.Replica.NONE
                && (ending == null || Generations.isNewer(Objects.requireNonNull(generation), ending));
        if (report().leader() != null || knowsNewer || (newBallot != 0 && newBallot <= ballot)) {
            return false;
        }
        stopReplica();
        if (ending != null) {
            ended.merge(ending.clusterId(), ending.number(), Math::max);
            if (ended.size() > CLUSTERS_MAX) {
                ended.remove(ended.keySet().iterator().next());
            }
        }
        ballot = Math.max(ballot, newBallot);
        promisedAt = loop.now();
        keepRevision(plannedRevision);
        return true;
    }

    /** Never again votes or acknowledges in its generation, and keeps the data. */
    void stopReplica() {
        if (replica == Report.Replica.RUNNING) {
            seat().seal();
            replica = Report.Replica.SEALED;
        }
    }

    /**
     * Begins a generation as its only voter, unless another takeover has overtaken the one that chose it.
     *
     * @param ofBallot 0 if the record names it as the heir
     * @return whether it has
     */
    boolean lead(MemberId heir, Generation next, long ofBallot) {
        boolean isOvertaken = ofBallot == 0
                ? ended.getOrDefault(next.clusterId(), 0L) >= next.number()
                : ofBallot != ballot || !hasPromisedWithin(PROMISE_MILLIS);
        boolean isOfOtherCluster = generation != null && generation.clusterId() != next.clusterId();
        boolean hasBegun = generation != null && !isOfOtherCluster && generation.number() >= next.number();
        if (!heir.equals(id) || isOvertaken || hasBegun || (isOfOtherCluster && replica != Report.Replica.NONE)) {
            return false;
        }
        if (isOfOtherCluster) {
            closeSeat(); // a seat has one cluster id
            tryToOpen();
        }
        if (seat == null) {
            return false;
        }
        stopReplica();
        generation = next;
        replica = Report.Replica.RUNNING;
        contact = null;
        keepRevision(next.firstRevision());
        seat().lead(next);
        return true;
    }

    /** Forgets term, vote and data, and so needs a new id. */
    void drop(String why) {
        if (replica != Report.Replica.NONE && !isLeaving) {
            LOG.info("This instance drops its copy of the data, and goes on as a client: {}.", why);
        }
        closeSeat();
        id = newId(id.endpoint());
        tryToOpen();
    }

    void failed(String why) {
        LOG.error(
                "the node in this process has stopped: {}. The instance goes on as a client, and offers itself again"
                        + " in {} s",
                why,
                REST_MILLIS / 1_000);
        failedAt = loop.now();
        drop("its node has stopped");
    }

    // ---- its seat

    void open() throws IOException {
        seat = host.open(id, owners.apply(id));
    }

    /** Returns the problem; empty if there is a seat now, or none is needed. */
    String tryToOpen() {
        try {
            if (seat == null && !isClosing) {
                open();
            }
            return "";
        } catch (IOException e) {
            return Loop.reason(e);
        }
    }

    void closeSeat() {
        Seat old = seat;
        seat = null;
        replica = Report.Replica.NONE;
        if (old != null) {
            old.close();
        }
    }
}
