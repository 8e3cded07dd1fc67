package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a takeover has reached, including its own, and what follows from their reports.
 *
 * @param absent why the others that were asked gave no answer, by endpoint
 */
record ReachedInstances(List<Report> present, Map<String, Absence> absent) {
    private static final Comparator<Report> BY_LOG = Comparator.<Report>comparingLong(
                    report -> report.status().lastTerm())
            .thenComparingLong(report -> report.status().lastIndex());

    ReachedInstances {
        present = List.copyOf(present);
        absent = Map.copyOf(absent);
    }

    static ReachedInstances of(Report own, OtherInstances.Answers others) {
        // An instance may be listed under a second address too.
        Map<MemberId, Report> byId = new TreeMap<>();
        others.reports().forEach(report -> byId.put(report.id(), report));
        byId.put(own.id(), own);
        return new ReachedInstances(List.copyOf(byId.values()), others.problems());
    }

    Optional<Report> of(MemberId id) {
        return present.stream().filter(report -> report.id().equals(id)).findAny();
    }

    Optional<Report> at(String endpoint) {
        return present.stream()
                .filter(report -> report.endpoint().equals(endpoint))
                .findAny();
    }

    /** The absent that may run. One that refuses connections has ended, or is still starting. */
    SortedMap<String, Absence> silent() {
        SortedMap<String, Absence> silent = new TreeMap<>(absent);
        silent.values().removeIf(why -> why.reason() == Reason.NOBODY_LISTENS);
        return silent;
    }

    /** Whether one has heard of a cluster, or an absent one may run. */
    boolean showsOtherInstance() {
        return generation().isPresent() || !silent().isEmpty();
    }

    Set<Integer> ports() {
        return present.stream().map(report -> Endpoints.port(report.endpoint())).collect(Collectors.toSet());
    }

    Stream<Report> withData() {
        return present.stream().filter(report -> report.replica() != Report.Replica.NONE);
    }

    /** The newest generation of which any has heard. */
    Optional<Generation> generation() {
        return present.stream()
                .flatMap(report -> Stream.ofNullable(report.generation()))
                .max(Generations.ORDER);
    }

    long topRevision() {
        return present.stream().mapToLong(Report::topRevision).max().orElse(0);
    }

    long topBallot() {
        return present.stream().mapToLong(Report::ballot).max().orElse(0);
    }

    /** The configuration in the newest log of a generation. */
    Membership membership(Generation generation) {
        return withData()
                .filter(report -> report.isOf(generation))
                .max(BY_LOG)
                .map(report -> report.status().membership())
                .orElse(Membership.NONE);
    }

    /** Whether the running replicas are enough for an election. */
    boolean canElect(Generation generation) {
        return inBothHalves(
                generation,
                report -> report.has(Report.Replica.RUNNING, generation),
                (here, voters) -> 2 * here > voters);
    }

    /**
     * Whether every majority of the generation has a member here. Then the newest log here has all committed entries,
     * and once these members are sealed, the generation commits no more.
     */
    boolean meetsEveryMajority(Generation generation) {
        return inBothHalves(generation, report -> hasData(report, generation), (here, voters) -> 2 * here >= voters);
    }

    boolean hasAllVoters(Generation generation) {
        return inBothHalves(generation, report -> hasData(report, generation), Long::equals);
    }

    private static boolean hasData(Report report, Generation generation) {
        return report.replica() != Report.Replica.NONE && report.isOf(generation);
    }

    private boolean inBothHalves(Generation generation, Predicate<Report> counts, BiPredicate<Long, Long> isEnough) {
        Membership membership = membership(generation);
        Predicate<Set<MemberId>> suffices = voters -> isEnough.test(
                present.stream()
                        .filter(counts)
                        .filter(report -> voters.contains(report.id()))
                        .count(),
                (long) voters.size());
        return !membership.voters().isEmpty()
                && suffices.test(membership.voters())
                && (membership.oldVoters().isEmpty() || suffices.test(membership.oldVoters()));
    }

    /**
     * Chooses who begins the next generation: the instance with the newest data, else one without.
     *
     * @param ending null at a founding
     * @param taker is preferred among equals
     */
    Optional<Report> heir(@Nullable Generation ending, MemberId taker) {
        Comparator<Report> amongEquals = Comparator.comparing(Report::isWilling)
                .thenComparing(report -> report.id().equals(taker));
        Optional<Report> empty = present.stream()
                .filter(report -> report.replica() == Report.Replica.NONE && report.isWilling())
                .max(amongEquals);
        if (ending == null) {
            return empty;
        }
        // Two takeovers that each need all voters must meet in their heirs.
        Set<MemberId> voters = hasAllVoters(ending) ? membership(ending).allVoters() : Set.of();
        return withData()
                .filter(report -> generationOf(report).clusterId() == ending.clusterId())
                .filter(report -> voters.isEmpty() || voters.contains(report.id()))
                .max(Comparator.<Report, Boolean>comparing(
                                report -> report.status().lastIndex() > 0)
                        .thenComparing(ReachedInstances::generationOf, Generations.ORDER)
                        .thenComparing(BY_LOG)
                        .thenComparing(amongEquals))
                .or(() -> empty);
    }

    static Generation generationOf(Report withData) {
        return Objects.requireNonNull(withData.generation());
    }
}
