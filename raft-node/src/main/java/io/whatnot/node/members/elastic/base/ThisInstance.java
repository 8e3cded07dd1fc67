package io.whatnot.node.members.elastic.base;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.Host;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Room;
import io.whatnot.node.members.elastic.seat.Seat;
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
public final class ThisInstance {
    private static final Logger LOG = LoggerFactory.getLogger(ThisInstance.class);

    /** How long an instance takes no data after its seat has failed. */
    private static final long REST_MILLIS = 10_000;

    /** Without a record: how long after the seal an instance still accepts to be the heir. */
    public static final long PROMISE_MILLIS = 8_000;

    private static final int CLUSTERS_MAX = 100;

    private final Loop loop;
    private final Host host;
    private final Fence fence;
    private final RoundTrips roundTrips;
    private final SoleHolder soleHolder;
    private final Function<MemberId, Seat.Owner> owners;
    private final RandomGenerator random;
    private final String service;
    private final int levelMax;
    private final long processId;

    private MemberId id;
    /** Null while no seat can be opened, and after the end. */
    private @Nullable Seat seat;
    /** Kept until it has closed, which a full heap can interrupt. Its heartbeats would prevent an election. */
    private @Nullable Seat formerSeat;

    private Platform.@Nullable Identity identity;
    private @Nullable Generation generation;
    private Report.Replica replica = Report.Replica.NONE;
    private @Nullable MemberId contact;
    /** The members, as the last leader has named them. */
    private List<MemberId> members = List.of();

    private long topRevision;
    private @Nullable LeaveTime leaving;
    private boolean isClosing;
    private boolean isOutsider;
    private boolean lacksRecord;
    private long failedAt;
    private String failure = "";
    private String whyNoSeat = "";
    private String whyAnonymous = "";
    private Room room = Room.AMPLE;
    private long droppedBytes;
    private @Nullable SessionKey session;
    private volatile long leaseEpoch;

    /** As the last leader has reported it. */
    private Seat.Status leaders = Seat.Status.EMPTY;

    private long ledAt;

    /** By cluster id: this instance never begins the generation with this number, or an earlier one. */
    private final Map<Long, Long> ended = new LinkedHashMap<>();

    private long ballot;
    private long promisedAt;

    public ThisInstance(
            Loop loop,
            Host host,
            Fence fence,
            Function<MemberId, Seat.Owner> owners,
            RandomGenerator random,
            String service,
            String endpoint,
            int levelMax) {
        this.loop = loop;
        this.host = host;
        this.fence = fence;
        this.roundTrips = new RoundTrips(loop);
        this.soleHolder = new SoleHolder(loop);
        this.owners = owners;
        this.random = random;
        this.service = service;
        this.levelMax = levelMax;
        this.processId = random.nextLong();
        this.id = newId(endpoint);
        this.failedAt = loop.longAgo();
        this.promisedAt = loop.longAgo();
        this.ledAt = loop.now();
    }

    private MemberId newId(String endpoint) {
        return new MemberId(endpoint, random.nextInt(1, Integer.MAX_VALUE));
    }

    // ---- what it is

    public MemberId id() {
        return id;
    }

    public String service() {
        return service;
    }

    public MemberProcess process() {
        return new MemberProcess(
                id, processId, Objects.requireNonNullElse(identity, Platform.Identity.UNKNOWN), fence.millis());
    }

    public Fence fence() {
        return fence;
    }

    public @Nullable Generation generation() {
        return generation;
    }

    public RoundTrips roundTrips() {
        return roundTrips;
    }

    public SoleHolder soleHolder() {
        return soleHolder;
    }

    /** Whether it has seen a cluster renew the record, and has never been in touch with another instance. It may be somebody's laptop. */
    public boolean isOutsider() {
        return isOutsider;
    }

    /** Whether it has been in one cluster with the instance of this report. */
    public boolean knows(Report other) {
        return members.contains(other.id()) || (generation != null && generation.equals(other.generation()));
    }

    public Report.Replica replica() {
        return replica;
    }

    public @Nullable MemberId contact() {
        return contact;
    }

    /** Those of the members that it has last heard of. */
    public Set<String> knownEndpoints() {
        return Stream.concat(members.stream(), status().membership().members().stream())
                .map(MemberId::endpoint)
                .collect(Collectors.toSet());
    }

    public long topRevision() {
        return topRevision;
    }

    public boolean isLeaving() {
        return leaving != null;
    }

    public boolean hasSeat() {
        return seat != null;
    }

    public Seat seat() {
        return Objects.requireNonNull(seat, "this instance has no seat");
    }

    public Seat.Status status() {
        return replica == Report.Replica.NONE ? Seat.Status.EMPTY : seat().status();
    }

    public Room room() {
        return room;
    }

    /** Whether it would start a replica. */
    public boolean isWilling() {
        return seat != null && !isLeaving() && obstacle().isEmpty();
    }

    /** Why its node does not work now; empty if it does. */
    public String failure() {
        return seat == null ? whyNoSeat : loop.now() - failedAt < REST_MILLIS ? failure : "";
    }

    /** Why it can't take the data; empty if it can. Nobody could prove the end of a voter without an identity. */
    public String obstacle() {
        if (!failure().isEmpty()) {
            return failure();
        }
        if (identity == null) {
            return "its platform has not described it yet" + (whyAnonymous.isEmpty() ? "" : ": " + whyAnonymous);
        }
        if (contact == null || replica != Report.Replica.NONE) {
            return ""; // without a leader, it may have to begin with an empty state
        }
        return leaders.level() > levelMax
                ? "the cluster is at feature level " + leaders.level() + ", but its version of Whatnot supports only "
                        + levelMax + ". Run a newer version"
                : (leaders.hasRoom() ? room : room.withReserve()).lacksFor(leaders.stateBytes(), droppedBytes);
    }

    public long millisWithoutLeader() {
        return loop.now() - ledAt;
    }

    /** Whether it has sealed for a takeover within this time, and has had no leader since. */
    public boolean hasPromisedWithin(long millis) {
        return loop.now() - promisedAt < millis;
    }

    public Report report() {
        Seat.Status status = status();
        MemberId leader = replica == Report.Replica.RUNNING && id.equals(status.leader()) ? id : contact;
        return new Report(
                process(),
                service,
                generation,
                replica,
                status,
                leader,
                levelMax,
                isLeaving(),
                isWilling(),
                ballot,
                topRevision,
                leaving == null ? null : leaving.from(loop.now()),
                !room.shortage().isEmpty(),
                obstacle(),
                session,
                leaseEpoch,
                roundTrips.slowestMillis(),
                lacksRecord);
    }

    // ---- what it learns

    public void identifiedAs(Platform.Identity known) {
        identity = known;
    }

    public void seesClusterFromOutside() {
        isOutsider |= generation == null;
    }

    /** Another instance has checked in, or has answered as the leader. */
    public void hasCompany() {
        isOutsider = false;
        soleHolder.ends();
    }

    public void lacksRecord(boolean lacks) {
        lacksRecord = lacks;
    }

    public void notIdentified(String why) {
        whyAnonymous = why;
    }

    public void has(Room measured) {
        room = measured;
    }

    public void sessionIs(SessionKey ofClient) {
        session = ofClient;
    }

    /** For any thread, because the client must not get a lease while a report can still say that it has none. */
    public void leasesAreOf(long epoch) {
        leaseEpoch = epoch;
    }

    public void keepRevision(long revision) {
        topRevision = Math.max(topRevision, revision);
    }

    public void leave(LeaveTime time) {
        leaving = time;
    }

    /** From now on it opens no further seat. */
    public void prepareToClose() {
        isClosing = true;
    }

    /** A leader serves. If its generation is another, this instance's data is worthless. */
    public void inTouchWith(Report leader) {
        Generation its = Objects.requireNonNull(leader.generation());
        if (generation != null && !generation.isGroupOf(its)) {
            if (replica != Report.Replica.NONE && generation.clusterId() != its.clusterId()) {
                dropForOtherCluster();
            } else if (replica != Report.Replica.NONE) {
                drop("the cluster has gone on without it, led by " + leader.endpoint());
            } else if (generation.clusterId() != its.clusterId()) {
                drop("a new cluster has begun");
            }
        }
        hasCompany();
        if (generation == null || !generation.isGroupOf(its)) {
            fence.close();
        }
        generation = its;
        contact = leader.id();
        leaders = leader.status();
        ledAt = loop.now();
        members = leader.status().membership().members().stream().sorted().toList();
        promisedAt = loop.longAgo();
        keepRevision(Math.max(its.firstRevision(), leader.topRevision()));
        showTheWay();
    }

    /** This instance leads, and these are its members. */
    public void leads(Membership membership) {
        ledAt = loop.now();
        contact = null;
        members = membership.members().stream().sorted().toList();
    }

    public void outOfTouch() {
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

    public void follow() {
        LOG.debug("joining the cluster as {}", id);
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
    public boolean seal(@Nullable Generation ending, long newBallot, long plannedRevision) {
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
    public void stopReplica() {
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
    public boolean lead(MemberId heir, Generation next, long ofBallot) {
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
        if (replica == Report.Replica.NONE) {
            soleHolder.begins(next);
        } else {
            soleHolder.ends();
        }
        fence.close();
        generation = next;
        replica = Report.Replica.RUNNING;
        contact = null;
        keepRevision(next.firstRevision());
        seat().lead(next);
        return true;
    }

    /** Forgets term, vote and data, and so needs a new id. */
    public void drop(String why) {
        if (replica != Report.Replica.NONE && !isLeaving()) {
            LOG.info("This instance drops its copy of the data, and goes on as a client: {}.", why);
        }
        MemberId next = newId(id.endpoint());
        giveUpSeat();
        id = next;
        tryToOpen();
    }

    /** The newer of two clusters has the higher tokens, so it must win, whatever data it has. */
    public void dropForOtherCluster() {
        LOG.error(
                "Another cluster has taken the place of this instance's, whose data is lost. Both may have granted the same lock. Was the cluster's record deleted or restored while the leader could not write it, or does the list leave out instances?");
        drop("another cluster has begun");
    }

    public void failed(String why) {
        LOG.error(
                "the node in this process has stopped: {}. The instance goes on as a client, and offers itself again"
                        + " in {} s",
                why,
                REST_MILLIS / 1_000);
        if (seat != null) {
            seat.distrustThreads();
        }
        failedAt = loop.now();
        failure = "its node has stopped: " + why;
        drop("its node has stopped");
    }

    // ---- its seat

    public void open() throws IOException {
        seat = host.open(id, owners.apply(id));
    }

    /** Returns the problem; empty if there is a seat now, or none is needed. */
    public String tryToOpen() {
        closeFormerSeat();
        try {
            if (seat == null && !isClosing) {
                open();
            }
            return "";
        } catch (IOException e) {
            whyNoSeat = Loop.reason(e);
            return whyNoSeat;
        }
    }

    public void closeSeat() {
        giveUpSeat();
        closeFormerSeat();
    }

    private void giveUpSeat() {
        droppedBytes = Math.max(droppedBytes, status().stateBytes());
        formerSeat = seat == null ? formerSeat : seat;
        seat = null;
        replica = Report.Replica.NONE;
    }

    private void closeFormerSeat() {
        if (formerSeat != null) {
            formerSeat.close();
            formerSeat = null;
        }
    }
}
