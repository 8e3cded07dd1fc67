package io.whatnot.node.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.raft.elastic.Lineup;
import io.whatnot.node.raft.elastic.MemberId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Chooses a leader's next change of the members, from the lineup and the check-ins. Changes nothing itself. */
final class Plan {
    static final int VOTERS = 5;

    /** The leader copies each entry to each learner itself, so there are few. */
    static final int LEARNERS = 2;

    /** The fewest voters that outlive a crash. */
    private static final int SAFE_VOTERS = 3;

    /** How long a learner must be up to date before it votes, so that an instance that crashes at its start does no harm. */
    private static final long STEADY_MILLIS = 5_000;

    private static final long STEADY_MILLIS_IF_UNSAFE = 1_000;

    /** How long a voter that leaves waits for its successor. */
    private static final long SUCCESSOR_MILLIS = 10_000;

    private static final long SLOW_LEARNER_MILLIS = 30_000;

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
    private final Lineup lineup;
    private final Roster roster;
    private final Set<MemberId> ended;
    private final List<MemberId> living;
    private final List<MemberId> staying;

    /** @param ended the members whose end the platform has proven */
    Plan(Report own, Roster roster, Set<MemberId> ended) {
        this.own = own;
        this.lineup = own.status().lineup();
        this.roster = roster;
        this.ended = ended;
        this.living = lineup.voters().stream()
                .filter(voter -> !roster.isSilent(voter))
                .sorted()
                .toList();
        this.staying = living.stream().filter(voter -> !isLeaving(voter)).toList();
    }

    /** @param mayVote whether the record lists a learner */
    Optional<Step> next(Predicate<MemberId> mayVote) {
        return handOver()
                .or(this::removeSilentVoter)
                .or(() -> nominees().stream()
                        .filter(mayVote)
                        .findFirst()
                        .map(learner -> new Step(Kind.PROMOTE, learner, "it has caught up")))
                .or(this::removeLearner)
                .or(this::removeSurplusLearner)
                .or(this::addLearner)
                .or(this::removeLeaver);
    }

    /** A leader that removed itself from two voters could leave nobody who can be elected. So it hands over first. */
    private Optional<Step> handOver() {
        return staying.stream()
                .filter(voter -> own.isLeaving() && roster.isAlive(voter))
                .flatMap(voter -> roster.of(voter).stream())
                .filter(Roster.Entry::isUpToDate)
                .max(Comparator.comparingLong(entry -> entry.report().status().appliedIndex()))
                .map(entry -> new Step(Kind.HAND_OVER, entry.id(), "this instance is leaving"));
    }

    /** One of three stays until it has a successor or is certainly gone, because it may come back. */
    private Optional<Step> removeSilentVoter() {
        boolean canBeSpared = living.size() >= SAFE_VOTERS || staying.size() < living.size();
        return lineup.voters().stream()
                .filter(roster::isSilent)
                .filter(voter -> canBeSpared || roster.isGone(voter) || ended.contains(voter))
                .sorted()
                .findFirst()
                .map(voter -> new Step(Kind.REMOVE_VOTER, voter, whyUseless(voter)));
    }

    /** The learners that are to become voters now, the best first. */
    List<MemberId> nominees() {
        boolean isSuccession = staying.size() < lineup.voters().size();
        long steadyMillis = isSuccession ? 0 : staying.size() < SAFE_VOTERS ? STEADY_MILLIS_IF_UNSAFE : STEADY_MILLIS;
        return learners()
                .filter(entry -> entry.isUpToDateFor(steadyMillis) && roster.isAlive(entry.id()))
                .sorted(apartFrom(staying))
                .limit(Math.max(0, VOTERS - staying.size()))
                .map(Roster.Entry::id)
                .toList();
    }

    /** A silent learner may just be slow, and would have to copy all data again. So it stays while there is room. */
    private Optional<Step> removeLearner() {
        long patienceMillis = lineup.learners().size() > LEARNERS ? Roster.SILENT_MILLIS : SLOW_LEARNER_MILLIS;
        return lineup.learners().stream()
                .filter(learner ->
                        roster.isSilentFor(patienceMillis, learner) || ended.contains(learner) || isLeaving(learner))
                .sorted()
                .findFirst()
                .map(learner -> new Step(Kind.REMOVE_LEARNER, learner, whyUseless(learner)));
    }

    /** A silent learner may come back after another has got its place. */
    private Optional<Step> removeSurplusLearner() {
        if (staying.size() < VOTERS || learners().count() <= LEARNERS) {
            return Optional.empty();
        }
        return learners()
                .min(Comparator.comparing(Roster.Entry::isUpToDate))
                .map(entry -> new Step(Kind.REMOVE_LEARNER, entry.id(), "there are enough learners"));
    }

    private Optional<Step> addLearner() {
        return called().filter(entry -> entry.report().replica() == Report.Replica.RUNNING)
                .findFirst()
                .map(entry -> new Step(Kind.ADD_LEARNER, entry.id(), "it has started its replica"));
    }

    /** Waits until it is clear which voters live, so that those who remain are not a dead one and the leader. */
    private Optional<Step> removeLeaver() {
        if (!living.stream().allMatch(voter -> roster.isAlive(voter) || isLeaving(voter))) {
            return Optional.empty();
        }
        long patienceMillis = staying.size() < VOTERS && hasSuccessorInSight() ? SUCCESSOR_MILLIS : 0;
        return living.stream()
                .flatMap(voter -> roster.of(voter).stream())
                .filter(entry -> entry.isLeavingFor(patienceMillis))
                .min(Comparator.comparing(entry -> roster.isAlive(entry.id())))
                .map(entry -> new Step(Kind.REMOVE_VOTER, entry.id(), whyUseless(entry.id())));
    }

    /** Whether an instance that stays could become a voter soon. */
    boolean hasSuccessorInSight() {
        return Stream.of(learners(), called(), clients())
                .anyMatch(some -> some.findAny().isPresent());
    }

    /** Whether this plain client is to start a replica. */
    boolean calls(Roster.Entry client) {
        long free = LEARNERS - learners().count() - called().count();
        // An instance that was called and is a client again may fail in the same way.
        Comparator<Roster.Entry> best =
                Comparator.comparing(Roster.Entry::wasCalledLately).thenComparing(apartFrom(lineup.members()));
        return clients().filter(other -> best.compare(other, client) < 0).count() < free
                && clients().anyMatch(client::equals);
    }

    /** Whether the members are about to change, so that those concerned should check in often. */
    boolean isInFlux() {
        return own.isLeaving()
                || staying.size() < Math.max(SAFE_VOTERS, lineup.voters().size());
    }

    private Stream<Roster.Entry> learners() {
        return lineup.learners().stream()
                .filter(learner -> !roster.isSilent(learner))
                .sorted()
                .flatMap(learner -> roster.of(learner).stream())
                .filter(entry -> entry.isFit(own.status().level()));
    }

    private Stream<Roster.Entry> called() {
        return roster.present()
                .filter(entry -> entry.isCalled() && !lineup.members().contains(entry.id()));
    }

    private Stream<Roster.Entry> clients() {
        return roster.present()
                .filter(entry -> entry.report().replica() == Report.Replica.NONE && !entry.isCalled())
                .filter(entry -> entry.isFit(own.status().level()));
    }

    /** Prefers an instance in a zone, and then on a machine, with few of these members. */
    private Comparator<Roster.Entry> apartFrom(Collection<MemberId> members) {
        List<Platform.Identity> taken = members.stream()
                .flatMap(member -> reportOf(member).stream())
                .map(report -> report.run().identity())
                .toList();
        return Comparator.comparingLong(sharing(taken, Platform.Identity::zone))
                .thenComparingLong(sharing(taken, Platform.Identity::machine));
    }

    private static ToLongFunction<Roster.Entry> sharing(
            List<Platform.Identity> taken, Function<Platform.Identity, String> place) {
        return entry -> taken.stream()
                .map(place)
                .filter(place.apply(entry.report().run().identity())::equals)
                .count();
    }

    private Optional<Report> reportOf(MemberId member) {
        return member.equals(own.id()) ? Optional.of(own) : roster.of(member).map(Roster.Entry::report);
    }

    private boolean isLeaving(MemberId member) {
        return reportOf(member).filter(Report::isLeaving).isPresent();
    }

    private String whyUseless(MemberId member) {
        if (roster.isGone(member) || ended.contains(member)) {
            return "it has ended";
        }
        return roster.isSilent(member) ? "it does not follow" : "it is leaving";
    }
}
