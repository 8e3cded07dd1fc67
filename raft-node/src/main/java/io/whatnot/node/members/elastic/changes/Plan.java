package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses a leader's next change of the members, from the membership and the check-ins. Changes nothing itself. */
public final class Plan {
    public static final int VOTERS = 5;

    /** The leader copies each entry to each learner itself, so there are few. */
    public static final int LEARNERS = 2;

    /** The fewest voters that outlive a crash. */
    public static final int SAFE_VOTERS = 3;

    /** How long a learner must be up to date before it votes, so that an instance that crashes at its start does no harm. */
    private static final long STEADY_MILLIS = 5_000;

    private static final long STEADY_MILLIS_IF_UNSAFE = 1_000;

    /** A leader that is leaving hands over to another that is leaving only if that gains this time. */
    private static final long WORTHWHILE_MILLIS = 5_000;

    /** How long writes wait for a successor that has stopped checking in. On a starved machine it may only be slow. */
    private static final long SUCCESSOR_SILENT_MILLIS = 10_000;

    private static final long SLOW_LEARNER_MILLIS = 30_000;
    private static final String SHORT = "it is short of memory, and another instance takes its copy";

    /** A change, and its reason for the log. */
    record Step(Kind kind, MemberId member, String reason) {}

    enum Kind {
        HAND_OVER,
        ADD_LEARNER,
        REMOVE_LEARNER,
        PROMOTE,
        REMOVE_VOTER
    }

    private final Report own;
    private final Membership membership;
    private final CheckIns checkIns;
    private final Set<MemberId> ended;
    private final List<MemberId> living;
    private final List<MemberId> staying;

    /** @param ended the members whose end the platform has proven */
    Plan(Report own, CheckIns checkIns, Set<MemberId> ended) {
        this.own = own;
        this.membership = own.status().membership();
        this.checkIns = checkIns;
        this.ended = ended;
        this.living = membership.voters().stream()
                .filter(voter -> !checkIns.isSilent(voter))
                .sorted()
                .toList();
        this.staying = living.stream().filter(voter -> !isLeaving(voter)).toList();
    }

    /**
     * Returns the change that is due.
     *
     * @param mayVote whether the record lists a learner
     * @param listsNewcomer whether the platform may list an instance that is starting
     */
    Optional<Step> next(Predicate<MemberId> mayVote, boolean listsNewcomer) {
        return handOver()
                .or(this::removeSilentVoter)
                .or(() -> nominees().stream()
                        .filter(mayVote)
                        .findFirst()
                        .map(learner -> new Step(Kind.PROMOTE, learner, "it has caught up")))
                .or(this::removeLearner)
                .or(this::removeSurplusLearner)
                .or(this::addLearner)
                .or(this::removeSurplusVoter)
                .or(() -> removeLeaver(listsNewcomer));
    }

    /** A leader that removed itself from two voters could leave nobody who can be elected. So it hands over first. */
    private Optional<Step> handOver() {
        Report.LeaveTimes times = own.leaveTimes();
        return living.stream()
                .filter(checkIns::isAlive)
                .flatMap(voter -> checkIns.of(voter).stream())
                .filter(CheckIns.Entry::isUpToDate)
                .filter(entry -> times != null
                        ? entry.leftMillis() > times.leftMillis() + WORTHWHILE_MILLIS
                        : own.isStrained() && !entry.isStrained() && !isLeaving(entry.id()))
                .max(Comparator.comparingLong(CheckIns.Entry::leftMillis)
                        .thenComparing(entry -> !entry.isStrained())
                        .thenComparingLong(entry -> entry.report().status().appliedIndex()))
                .map(entry -> new Step(
                        Kind.HAND_OVER,
                        entry.id(),
                        times != null ? "this instance is leaving" : "this instance is short of memory"));
    }

    /** A hand-over to the next voter in a circle that reaches the record, so that each gets its turn. */
    Optional<Step> relief() {
        return staying.stream()
                .filter(voter -> checkIns.isAlive(voter)
                        && checkIns.of(voter)
                                .filter(entry ->
                                        entry.isUpToDate() && !entry.report().lacksRecord())
                                .isPresent())
                .min(Comparator.comparing((MemberId voter) -> voter.compareTo(own.id()) < 0)
                        .thenComparing(Comparator.naturalOrder()))
                .map(voter -> new Step(Kind.HAND_OVER, voter, "this instance can't renew the record"));
    }

    /**
     * Whether a change could now be acknowledged that only leaving instances have, although another is to get the data. A
     * leader that stays has each change itself.
     */
    boolean pausesWrites() {
        if (!own.isLeaving()) {
            return false;
        }
        long certainToStay =
                staying.stream().filter(voter -> checkIns.of(voter).isPresent()).count();
        boolean hasSuccessor = membership.members().stream()
                        .anyMatch(member ->
                                !member.equals(own.id()) && checkIns.of(member).isEmpty() && !checkIns.isSilent(member))
                || checkIns.all()
                        .filter(entry -> entry.keepsData() && entry.wasHeardWithin(SUCCESSOR_SILENT_MILLIS))
                        .anyMatch(entry -> !entry.report().isLeaving() && !ended.contains(entry.id()));
        return 2 * certainToStay < membership.voters().size() && hasSuccessor;
    }

    /**
     * With a fence, one of three goes at once: of two voters, either can go on alone, but not while a silent third one counts.
     * Otherwise it stays until it has a successor or is certainly gone, because it may come back.
     */
    private Optional<Step> removeSilentVoter() {
        int enough = own.process().fenceMillis() != 0 ? SAFE_VOTERS - 1 : SAFE_VOTERS;
        boolean canBeSpared = living.size() >= enough || staying.size() < living.size();
        return membership.voters().stream()
                .filter(checkIns::isSilent)
                .filter(voter -> canBeSpared || checkIns.isGone(voter) || ended.contains(voter))
                .sorted()
                .findFirst()
                .map(voter -> new Step(Kind.REMOVE_VOTER, voter, whyUseless(voter)));
    }

    /** The learners that are to become voters now, the best first. */
    List<MemberId> nominees() {
        boolean isSuccession = staying.size() < membership.voters().size();
        long steadyMillis = isSuccession ? 0 : staying.size() < SAFE_VOTERS ? STEADY_MILLIS_IF_UNSAFE : STEADY_MILLIS;
        long strained = staying.stream().filter(this::isStrained).count();
        List<CheckIns.Entry> best = learners()
                .filter(entry -> entry.isUpToDateFor(steadyMillis) && checkIns.isAlive(entry.id()))
                .sorted(Comparator.comparing(CheckIns.Entry::isStrained).thenComparing(apartFrom(staying)))
                .toList();
        return IntStream.range(0, best.size())
                .filter(i -> i < VOTERS - staying.size() + (best.get(i).isStrained() ? 0 : strained))
                .mapToObj(i -> best.get(i).id())
                .toList();
    }

    /** A silent learner may just be slow, and would have to copy all data again. So it stays while there is room. */
    private Optional<Step> removeLearner() {
        long patienceMillis = membership.learners().size() > LEARNERS ? CheckIns.SILENT_MILLIS : SLOW_LEARNER_MILLIS;
        return membership.learners().stream()
                .filter(learner ->
                        checkIns.isSilentFor(patienceMillis, learner) || ended.contains(learner) || isLeaving(learner))
                .sorted()
                .findFirst()
                .map(learner -> new Step(Kind.REMOVE_LEARNER, learner, whyUseless(learner)));
    }

    /** A silent learner may come back after another has got its place. */
    private Optional<Step> removeSurplusLearner() {
        if (staying.size() < VOTERS) {
            return Optional.empty();
        }
        if (learners().count() <= LEARNERS) {
            return learners()
                    .filter(entry -> entry.isStrained() && clients().findAny().isPresent())
                    .findFirst()
                    .map(entry -> new Step(Kind.REMOVE_LEARNER, entry.id(), SHORT));
        }
        return learners()
                .min(Comparator.comparing(CheckIns.Entry::isUpToDate))
                .map(entry -> new Step(Kind.REMOVE_LEARNER, entry.id(), "there are enough learners"));
    }

    private Optional<Step> addLearner() {
        return called().filter(entry -> entry.report().replica() == Report.Replica.RUNNING)
                .findFirst()
                .map(entry -> new Step(Kind.ADD_LEARNER, entry.id(), "it has started its replica"));
    }

    /** There is one too many when a learner has got the place of a voter whose host is strained. */
    private Optional<Step> removeSurplusVoter() {
        if (staying.size() <= VOTERS || !staying.stream().allMatch(checkIns::isAlive)) {
            return Optional.empty(); // one that has not checked in may be leaving
        }
        return staying.stream()
                .filter(voter -> !voter.equals(own.id()))
                .filter(voter -> isStrained(voter) || !own.isStrained())
                .max(Comparator.comparing(this::isStrained))
                .map(voter ->
                        new Step(Kind.REMOVE_VOTER, voter, isStrained(voter) ? SHORT : "there are enough voters"));
    }

    /** Waits until it is clear which voters live, so that those who remain are not a dead one and the leader. */
    private Optional<Step> removeLeaver(boolean listsNewcomer) {
        if (!living.stream().allMatch(voter -> checkIns.isAlive(voter) || isLeaving(voter))) {
            return Optional.empty();
        }
        boolean awaitsSuccessor = (listsNewcomer && needsNewcomer())
                || (staying.size() < VOTERS
                        && (hasSuccessorInSight()
                                || checkIns.present()
                                        .anyMatch(entry -> isNewcomer(entry.id().endpoint()))));
        return living.stream()
                .flatMap(voter -> checkIns.of(voter).stream())
                .filter(entry -> awaitsSuccessor ? entry.mustGo() : isLeaving(entry.id()))
                .min(Comparator.comparing(entry -> checkIns.isAlive(entry.id())))
                .map(entry -> new Step(Kind.REMOVE_VOTER, entry.id(), whyUseless(entry.id())));
    }

    /** Whether no instance that stays has the data, while one is getting it. */
    boolean awaitsCopy() {
        List<CheckIns.Entry> successors = checkIns.all()
                .filter(entry -> entry.wasHeardWithin(SUCCESSOR_SILENT_MILLIS) && !ended.contains(entry.id()))
                .filter(entry -> !entry.report().isLeaving() && (entry.keepsData() || entry.isCalled()))
                .toList();
        return !successors.isEmpty() && successors.stream().noneMatch(CheckIns.Entry::isUpToDate);
    }

    /** Whether an instance that stays could become a voter soon. */
    boolean hasSuccessorInSight() {
        return Stream.of(learners(), called(), clients())
                .anyMatch(some -> some.findAny().isPresent());
    }

    /** Whether voters are leaving, and too few stay to outlive a crash. They then wait even for a process that is starting. */
    boolean needsNewcomer() {
        return staying.size() < Math.min(SAFE_VOTERS, living.size());
    }

    /** Whether the instance at this endpoint may become a member later, as it has not said that it never will. */
    boolean isNewcomer(String endpoint) {
        return !endpoint.equals(own.endpoint())
                && checkIns.at(endpoint)
                        .map(CheckIns.Entry::report)
                        .filter(report -> report.isLeaving()
                                || report.levelMax() < own.status().level()
                                || membership.voters().contains(report.id()))
                        .isEmpty();
    }

    /** How many members have the current data. One that has had no time to check in counts. */
    int copies() {
        return (int) membership.members().stream()
                .filter(member -> !checkIns.isSilent(member) && !ended.contains(member))
                .filter(member ->
                        checkIns.of(member).map(CheckIns.Entry::isUpToDate).orElse(true))
                .count();
    }

    /** Whether this plain client is to start a replica. */
    boolean calls(CheckIns.Entry client) {
        long free = LEARNERS - learners().count() - called().count();
        // An instance that was called and is a client again may fail in the same way.
        Comparator<CheckIns.Entry> best = Comparator.comparing(CheckIns.Entry::isStrained)
                .thenComparing(CheckIns.Entry::wasCalledLately)
                .thenComparing(apartFrom(membership.members()));
        return free > 0
                && clients().filter(other -> best.compare(other, client) < 0).count() < free
                && clients().anyMatch(client::equals);
    }

    /** Whether the members are about to change, so that those concerned should check in often. */
    boolean isInFlux() {
        return own.isLeaving()
                || staying.size() < Math.max(SAFE_VOTERS, membership.voters().size());
    }

    private Stream<CheckIns.Entry> learners() {
        return membership.learners().stream()
                .filter(learner -> !checkIns.isSilent(learner))
                .sorted()
                .flatMap(learner -> checkIns.of(learner).stream())
                .filter(entry -> entry.isFit(own.status().level()));
    }

    private Stream<CheckIns.Entry> called() {
        return checkIns.present()
                .filter(entry -> entry.isCalled() && !membership.members().contains(entry.id()));
    }

    /** One whose host is strained is called only for a vote that nobody else can have. */
    private Stream<CheckIns.Entry> clients() {
        boolean lacksVoters = staying.size() + learners().count() + called().count() < VOTERS;
        return checkIns.present()
                .filter(entry -> lacksVoters || !entry.isStrained())
                .filter(entry -> entry.report().replica() == Report.Replica.NONE && !entry.isCalled())
                .filter(entry -> entry.isFit(own.status().level()));
    }

    /** Prefers an instance in a zone, and then on a machine, with few of these members. */
    private Comparator<CheckIns.Entry> apartFrom(Collection<MemberId> members) {
        List<Platform.Identity> taken = members.stream()
                .flatMap(member -> reportOf(member).stream())
                .map(report -> report.process().identity())
                .toList();
        return Comparator.comparingLong(sharing(taken, Platform.Identity::zone))
                .thenComparingLong(sharing(taken, Platform.Identity::machine));
    }

    private static ToLongFunction<CheckIns.Entry> sharing(
            List<Platform.Identity> taken, Function<Platform.Identity, String> place) {
        return entry -> taken.stream()
                .map(place)
                .filter(place.apply(entry.report().process().identity())::equals)
                .count();
    }

    private Optional<Report> reportOf(MemberId member) {
        return member.equals(own.id()) ? Optional.of(own) : checkIns.of(member).map(CheckIns.Entry::report);
    }

    private boolean isLeaving(MemberId member) {
        return reportOf(member).filter(Report::isLeaving).isPresent();
    }

    private boolean isStrained(MemberId member) {
        return reportOf(member).filter(Report::isStrained).isPresent();
    }

    private String whyUseless(MemberId member) {
        if (checkIns.isGone(member) || ended.contains(member)) {
            return "it has ended";
        }
        return checkIns.isSilent(member) ? "it does not follow" : "it is leaving";
    }
}
