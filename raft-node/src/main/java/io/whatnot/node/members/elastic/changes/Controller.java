package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import io.whatnot.node.raft.v1.ElasticMessages.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the members of an elastic cluster while this instance leads. One object serves one term.
 *
 * <p>Instances start and stop at any time, and no operator changes Raft's configuration. So each instance checks in with the leader,
 * and this class moves the configuration towards the instances that are alive:
 *
 * <ul>
 *   <li>{@link #answer} notes a check-in in {@link CheckIns}, and tells the instance to start a replica, drop it, or stay as it is.
 *   <li>{@link #act} runs the next step that the {@link Plan} chooses, one at a time. A new instance thus goes from client to learner
 *       to voter. With a record, it votes only after the {@link Recorder} has stored it, so a takeover knows all voters.
 *   <li>A timer calls {@code act}, asks the platform whether silent members have died, and renews the fence. Without a fence, it
 *       checks whether a newer generation has replaced this one.
 * </ul>
 */
public final class Controller {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

    static final long CHECK_IN_MILLIS = 1_000;
    private static final long QUICK_CHECK_IN_MILLIS = 100;
    private static final long TICK_MILLIS = 500;
    private static final long RETRY_MILLIS = 200;
    private static final int SHOWN_MAX = 5;
    private static final long RIVAL_CHECK_MILLIS = 10_000;

    /** A process that has just started may be silent for some seconds on a busy machine. */
    private static final long ALARM_MILLIS = 10_000;

    /** A tick that is this late shows that the process or its loop was paused. */
    private static final long LATE_MILLIS = 1_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final MemberId id;
    private final Generation generation;
    private final long term;
    private final long begunAt;
    private final CheckIns checkIns;
    private final Recorder recorder;
    private final Deaths deaths;
    private final Sweeper sweeper;
    private final RollCall rollCall;
    private final Scheduler.Timer ticks;
    private final Runnable changed;
    private final Set<MemberId> provenDead = new HashSet<>();
    private final Set<MemberId> warned = new HashSet<>();
    private final Set<MemberId> beingProbed = new HashSet<>();

    private Plan.@Nullable Step runningStep;

    /** The listed instances that may become members, while leaving voters wait for them; null while that is unknown. */
    private @Nullable Set<String> listed;

    private boolean isListing;
    private long nextStepAt;
    private long tickedAt;
    private long rivalCheckedAt;
    private boolean isClosed;

    /** @param changed runs when the members or the record have changed */
    public Controller(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            @Nullable Records records,
            Deaths deaths,
            long term,
            Runnable changed) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.id = self.id();
        this.generation = Objects.requireNonNull(self.generation());
        this.term = term;
        this.deaths = deaths;
        this.changed = changed;
        this.checkIns = new CheckIns(loop, generation, id, self.roundTrips());
        this.recorder = records == null
                ? new GroupRecorder(loop, self, others, checkIns, generation)
                : new PlatformRecorder(
                        loop,
                        self,
                        records,
                        generation,
                        term,
                        others.directory().orElse(null),
                        () -> loop.execute(changed));
        this.sweeper = new Sweeper(loop, others, checkIns, id.endpoint());
        this.rollCall = new RollCall(self, others, checkIns, this::isLeading);
        this.begunAt = loop.now();
        this.nextStepAt = loop.now();
        this.tickedAt = loop.now();
        this.rivalCheckedAt = loop.longAgo();
        loop.execute(this::tick);
        this.ticks = loop.every(TICK_MILLIS, this::tick);
    }

    /** Whether this instance still serves as the leader of this term. */
    public boolean isLeading() {
        if (isClosed || !id.equals(self.id()) || !self.report().has(Report.Replica.RUNNING, generation)) {
            return false;
        }
        Seat.Status status = self.status();
        return status.serves() && status.term() == term;
    }

    public long term() {
        return term;
    }

    public Recorder recorder() {
        return recorder;
    }

    public void close() {
        isClosed = true;
        ticks.cancel();
        recorder.close();
    }

    private void tick() {
        if (isClosed) {
            return;
        }
        if (isLeading()) {
            checkIns.acknowledged(self.seat().acknowledgingVoters());
        }
        act();
        tickedAt = loop.now();
        checkIns.forgetOld();
        if (isLeading()) {
            probeSilentMembers(self.status().membership().members());
            deaths.inquire();
            rollCall.take();
            sweeper.sweepIfDue();
            if (self.fence().exists()) {
                recorder.renewIfDue(); // a renewal also finds a newer generation
            } else if (loop.now() - rivalCheckedAt >= RIVAL_CHECK_MILLIS) {
                rivalCheckedAt = loop.now();
                recorder.lookForRival();
            }
            if (self.isOutsider()) {
                sweeper.lockedOut().filter(other -> !self.seat().hasData()).ifPresent(this::giveWayTo);
            }
        }
    }

    /** Ends an outsider's empty cluster for an instance that can't reach it. If the record's write fails, that one waits for the fence. */
    private void giveWayTo(String endpoint) {
        close();
        self.stopReplica();
        if (!self.seat().hasData()) { // if a write came just before the stop, it keeps the data and takes over again
            LOG.warn(
                    "This instance gives up its empty cluster, so that {} can begin one. The two don't reach each other, and this one has not reached the cluster before either.",
                    endpoint);
            self.drop("it gives way");
            var _ = Objects.requireNonNull(records).end(generation, true);
        }
        changed.run();
    }

    /** Logs silent members, and asks the platform about them. */
    private void probeSilentMembers(Set<MemberId> members) {
        provenDead.retainAll(members);
        warned.removeIf(member -> !members.contains(member) || !checkIns.isSilent(member));
        for (MemberId member : members) {
            if (checkIns.isSilentFor(ALARM_MILLIS, member) && !checkIns.isGone(member) && warned.add(member)) {
                LOG.warn("The member {} does not follow this leader.", member);
            }
            if (checkIns.isSilent(member) && !provenDead.contains(member) && beingProbed.add(member)) {
                hasEnded(member).thenAccept(isOver -> {
                    loop.after(CHECK_IN_MILLIS, () -> beingProbed.remove(member));
                    if (isOver) {
                        provenDead.add(member);
                    }
                });
            }
        }
    }

    /** Absence from a trusted list counts as proof of death. One read is enough, because a majority commits the removal. */
    private CompletableFuture<Boolean> hasEnded(MemberId member) {
        return others.trustedAfter()
                        .filter(time -> checkIns.isSilentFor(time.toMillis(), member))
                        .isPresent()
                ? others.list().handle((listed, failure) -> failure == null && !listed.contains(member.endpoint()))
                : others.fateOf(processOf(member)).thenApply(Platform.Fate::hasEnded);
    }

    private MemberProcess processOf(MemberId member) {
        return member.equals(id)
                ? self.process()
                : checkIns.of(member)
                        .map(entry -> entry.report().process())
                        .or(() -> recorder.processOf(member))
                        .orElse(MemberProcess.unknown(member));
    }

    // ---- check-ins

    /** Fills in the verdict, unless the instance belongs to another generation. */
    public void answer(Report report, InstanceResponse.Builder response) {
        Report own = self.report();
        CheckIns.Entry entry =
                report.isOf(generation) ? checkIns.checkIn(report, own.status().appliedIndex()) : null;
        if (entry == null) {
            return;
        }
        deaths.heard(report);
        self.hasCompany();
        Plan plan = new Plan(own, checkIns, provenDead);
        Membership membership = own.status().membership();
        Verdict verdict = verdictFor(report, entry, own, plan);
        boolean needsQuickCheckIn = report.replica() != Report.Replica.NONE
                && (report.isLeaving()
                        || own.isLeaving()
                        || !entry.isUpToDate()
                        || (!membership.voters().contains(report.id())
                                && (plan.isInFlux() || membership.voters().size() < Plan.VOTERS)));
        response.setVerdict(verdict).setCopies(plan.copies()).setAgainMillis((int)
                (needsQuickCheckIn ? QUICK_CHECK_IN_MILLIS : CHECK_IN_MILLIS));
        others.directory().ifPresent(directory -> response.setKeysHash(directory.keysHash()));
        response.setUnlisted(sweeper.reminds(report.endpoint()));
        if (self.fence().exists()) {
            response.setRenewalAgeMillis(self.fence().ageMillis())
                    .setPause(self.fence().whyClosed());
        }
        if (report.replica() != Report.Replica.NONE) {
            loop.execute(this::act);
        }
    }

    /** To <i>call</i> an instance is to choose it as a learner. While the members change, this calls and dismisses none. */
    private Verdict verdictFor(Report report, CheckIns.Entry entry, Report own, Plan plan) {
        if (report.replica() == Report.Replica.NONE) {
            if (isSettled(own) && !entry.isCalled() && plan.calls(entry)) {
                entry.call();
            }
            return entry.isCalled() ? Verdict.VERDICT_JOIN : Verdict.VERDICT_STAY;
        }
        if (!isSettled(own) || own.status().membership().members().contains(report.id()) || entry.isCalled()) {
            return Verdict.VERDICT_STAY;
        }
        if (plan.isInFlux() && entry.keepsData() && entry.isFit(own.status().level())) {
            entry.call(); // it was removed because it was slow, and there is no time to copy all data again
            return Verdict.VERDICT_STAY;
        }
        entry.dismiss();
        return Verdict.VERDICT_DROP;
    }

    private boolean isSettled(Report own) {
        return runningStep == null && own.status().isSettled();
    }

    // ---- leaving

    /** Whether this instance is the only voter, and no instance that has checked in can succeed it. */
    boolean isLast() {
        Report own = self.report();
        return isSettled(own)
                && own.status().membership().voters().equals(Set.of(id))
                && !new Plan(own, checkIns, provenDead).hasSuccessorInSight();
    }

    /** See {@link Plan#awaitsCopy}. */
    boolean awaitsCopy() {
        return plan().awaitsCopy();
    }

    /** See {@link Plan#isNewcomer}. */
    boolean isNewcomer(String endpoint) {
        return plan().isNewcomer(endpoint);
    }

    /**
     * Whether another instance still has a session, or waits to hear that it may drop its data, or has just crashed while
     * it took over, and may start again.
     */
    boolean isNeeded() {
        boolean missesSuccessor = checkIns.all()
                .filter(entry ->
                        entry.wasHeardWithin(ALARM_MILLIS) && !entry.report().isLeaving())
                .anyMatch(entry -> entry.wasCalledLately() || entry.report().replica() != Report.Replica.NONE);
        return missesSuccessor
                || checkIns.present().anyMatch(entry -> {
                    SessionKey session = entry.report().session();
                    return entry.keepsData() || (session != null && self.seat().hasSession(session));
                });
    }

    /** What keeps each instance that stays from taking over, for the log. */
    List<String> hindrances() {
        Seat.Status own = self.status();
        Stream<String> known = checkIns.all()
                .filter(entry -> !entry.report().isLeaving()
                        && (entry.isPresent() || entry.keepsData() || entry.wasCalledLately()))
                .map(entry -> entry.id().endpoint() + " "
                        + (entry.isPresent()
                                ? hindrance(entry.report(), own)
                                : deaths.isProven(entry.report().process())
                                        ? "has crashed"
                                        : "has stopped answering; if it is only paused, it may have the data"));
        Stream<String> unknown = Stream.ofNullable(listed)
                .flatMap(Set::stream)
                .filter(endpoint ->
                        !endpoint.equals(id.endpoint()) && checkIns.at(endpoint).isEmpty())
                .map(endpoint -> endpoint + " is listed, but does not answer: it is still starting, or it crashes");
        return Stream.concat(known.sorted(), unknown).limit(SHOWN_MAX).toList();
    }

    private static String hindrance(Report other, Seat.Status own) {
        if (other.levelMax() < own.level()) {
            return "is too old for feature level " + own.level();
        }
        if (!other.obstacle().isEmpty()) {
            return "can't take the data: " + other.obstacle();
        }
        long applied = other.status().appliedIndex();
        return applied >= own.appliedIndex()
                ? "has all data"
                : "has only " + applied + " of " + own.appliedIndex() + " entries";
    }

    public int copies() {
        return plan().copies();
    }

    private Plan plan() {
        return new Plan(self.report(), checkIns, provenDead);
    }

    // ---- changes

    /** Begins the next change, if one is due. */
    public void act() {
        if (loop.now() - tickedAt > TICK_MILLIS + LATE_MILLIS) {
            checkIns.wasInattentive();
        }
        if (!isLeading()) {
            return;
        }
        Report own = self.report();
        Plan plan = new Plan(own, checkIns, provenDead);
        self.seat().pauseWrites(plan.pausesWrites());
        if (!isSettled(own)) {
            return;
        }
        recorder.list(Stream.concat(own.status().membership().voters().stream(), plan.nominees().stream())
                .sorted()
                .map(this::processOf)
                .toList());
        if (loop.now() - nextStepAt >= 0) {
            plan.next(recorder::lists, listsNewcomer(plan))
                    .or(() -> shouldHandOverForFence() ? plan.relief() : Optional.empty())
                    .ifPresent(this::begin);
        }
    }

    /** Whether the fence will close, or has, because this leader can't write the record. Another voter may be able to. */
    private boolean shouldHandOverForFence() {
        Fence fence = self.fence();
        return fence.exists()
                && recorder.isFailing()
                && Math.min(fence.ageMillis(), loop.now() - begunAt) >= fence.millis() / 2;
    }

    /** Whether leaving voters should wait for a listed instance. Reads the list only while they need one; unknown counts as yes. */
    private boolean listsNewcomer(Plan plan) {
        if (!plan.needsNewcomer()) {
            listed = null;
            return false;
        }
        if (!isListing) {
            isListing = true;
            others.listNewcomers(this::isNewcomer).thenAccept(endpoints -> {
                listed = endpoints.orElse(null);
                loop.after(TICK_MILLIS, () -> isListing = false);
                act();
            });
        }
        return listed == null || listed.stream().anyMatch(plan::isNewcomer);
    }

    private void begin(Plan.Step step) {
        runningStep = step;
        CompletableFuture.completedFuture(step).thenCompose(this::execute).whenComplete((done, failure) -> {
            runningStep = null;
            if (failure == null && (step.kind() == Plan.Kind.ADD_LEARNER || step.kind() == Plan.Kind.HAND_OVER)) {
                LOG.debug("{} {}", step.member(), done);
            } else if (failure == null) {
                LOG.info("{} {}: {}.", step.member(), done, step.reason());
            } else {
                if (step.kind() == Plan.Kind.PROMOTE
                        && !self.status().membership().members().contains(step.member())) {
                    checkIns.of(step.member()).ifPresent(CheckIns.Entry::call); // it rejoins with its data
                }
                LOG.debug("{} has failed: {}", step, Loop.reason(failure));
                nextStepAt = loop.now() + RETRY_MILLIS;
            }
            loop.execute(changed);
        });
    }

    /** Completes with what has become of the member. */
    private CompletableFuture<String> execute(Plan.Step step) {
        MemberId member = step.member();
        return switch (step.kind()) {
            case HAND_OVER ->
                self.seat().handOver(member)
                        ? CompletableFuture.completedFuture("leads now")
                        : CompletableFuture.failedFuture(new IllegalStateException("it has not taken the lead"));
            case ADD_LEARNER -> {
                checkIns.of(member).ifPresent(CheckIns.Entry::admit);
                yield change(Seat.Change.ADD_LEARNER, member).thenApply(done -> "is a learner now");
            }
            case REMOVE_LEARNER -> change(Seat.Change.REMOVE_LEARNER, member).thenApply(done -> "is removed");
            case REMOVE_VOTER -> change(Seat.Change.REMOVE_VOTER, member).thenApply(done -> "is no voter any more");
            // JRaft would go on with the learner's replication, which does not count for commits.
            case PROMOTE ->
                change(Seat.Change.REMOVE_LEARNER, member)
                        .thenCompose(done -> change(Seat.Change.ADD_VOTER, member))
                        .thenApply(done -> "is a voter now");
        };
    }

    /** Only in this term, because a leader in between may have deleted the member from the record. */
    private CompletableFuture<Void> change(Seat.Change change, MemberId member) {
        return isLeading()
                ? loop.back(self.seat().change(change, member))
                : CompletableFuture.failedFuture(new IllegalStateException("this instance no longer leads"));
    }
}
