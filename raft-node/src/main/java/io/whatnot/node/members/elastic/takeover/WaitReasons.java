package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.takeover.Knowledge.Recorded;
import io.whatnot.node.members.elastic.takeover.Knowledge.SilentCopy;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The texts of {@link TakeoverRules}. They decide nothing. */
final class WaitReasons {
    static final String ELECTING = "the voters are electing a leader";
    static final String OTHERS_HAVE_DATA = "an instance with data is about to take over";

    private static final int SILENT_SHOWN_MAX = 5;
    private static final int UNREACHABLE_SHOWN_MAX = 3;

    /** Advice that can cause two clusters waits until the trouble has lasted so long. */
    private static final long ADVICE_MILLIS = 60_000;

    private WaitReasons() {}

    // ---- with a record

    static String otherService(Knowledge known, Recorded seen) {
        return "the cluster's name is in use by "
                + Objects.requireNonNull(seen.record()).service()
                + ", but this instance is one of " + known.self().service()
                + ". Give each service's cluster a name of its own";
    }

    static String recordBehindData(long fenceMillis) {
        return "the cluster's record is missing, or is older than the instances' data" + goesOn(fenceMillis);
    }

    static String recordMayBeLost(Knowledge known, long fenceMillis) {
        return "the cluster has no record. That is so at its very first start, but also if the record of a running cluster was lost"
                + known.reached().silent().entrySet().stream()
                        .limit(SILENT_SHOWN_MAX)
                        .map(each -> "; " + each.getKey() + " does not answer (" + each.getValue() + ")")
                        .collect(Collectors.joining())
                + goesOn(fenceMillis);
    }

    static String absentUnderFence(Knowledge known, List<MemberProcess> absent, boolean isRenewed, long fenceMillis) {
        String voters = describe(known, absent, voter -> "");
        return isRenewed
                ? "the cluster has a leader, which renews its record, but this instance does not reach these voters: "
                        + voters + ". Check the network between the instances. If an address is wrong, set the variable"
                        + " WHATNOT_ADDRESS in that instance"
                : "these voters do not answer: " + voters + goesOn(fenceMillis);
    }

    static String recordMayBeOld(long fenceMillis) {
        return "it is not proven that the cluster's record is the latest, as after a restart, a failover or a restore of its store"
                + goesOn(fenceMillis);
    }

    private static String goesOn(long fenceMillis) {
        return ". The cluster goes on by itself when its record has not changed for "
                + ReadableDuration.ofMillis(fenceMillis);
    }

    static String recordBehindDataWithoutFence(Knowledge known, @Nullable ClusterRecord record) {
        if (record == null) {
            return "the cluster's record is missing, but the instance "
                    + known.reached().withData().findFirst().orElseThrow().endpoint()
                    + " has data of a cluster, whose voters may still run" + remedy(known);
        }
        Generation recorded = record.generation();
        boolean isOfSameCluster = known.reached()
                .withData()
                .map(ReachedInstances::generationOf)
                .anyMatch(its -> its.clusterId() == recorded.clusterId() && its.number() > recorded.number());
        return isOfSameCluster
                ? "the platform has returned an outdated record of the cluster; waiting for the current one"
                : "the record names an older cluster than the one whose data the instances have"
                        + (givesAdvice(known.self().searchMillis()) ? ". Delete the record" : "") + remedy(known);
    }

    static String absentWithoutProof(Knowledge known, Recorded seen, List<MemberProcess> absent) {
        Function<MemberProcess, String> fate =
                voter -> Optional.ofNullable(seen.fates().get(voter.id()))
                        .map(its -> "; " + its.reason())
                        .orElse("");
        return "no majority of the voters answers, and it is not proven that these have ended: "
                + describe(known, absent, fate)
                + ". The cluster goes on when they answer, or when the platform proves their end" + remedy(known);
    }

    private static String describe(Knowledge known, List<MemberProcess> absent, Function<MemberProcess, String> more) {
        return absent.stream()
                .map(voter -> {
                    String endpoint = voter.id().endpoint();
                    Absence why = known.reached().absent().get(endpoint);
                    return endpoint + " (" + Objects.toString(why, "another instance answers there") + more.apply(voter)
                            + ")";
                })
                .collect(Collectors.joining("; "));
    }

    // ---- with a list alone

    /** A first founding always needs the operator, so its advice comes at once. */
    static String needsOperator(Knowledge known) {
        boolean isFirst = known.reached().generation().isEmpty();
        return situation(known) + unreachable(known.reached())
                + ". This platform can't prove that no other instance runs"
                + (isFirst || givesAdvice(known.self().searchMillis())
                        ? ". " + founding(known) + ", or let the instances decide with trustAfter(...)"
                        : "")
                + (isFirst && known.listed().size() <= 1
                        ? ". On a laptop or in a test, use NamespaceManager.local(), or in Spring Boot whatnot.endpoints=local"
                        : "");
    }

    static String notListed(Knowledge known) {
        return situation(known) + ", and this instance, " + known.self().endpoint() + ", is not among " + known.listed()
                + ". The list must have all instances, also those that are not ready; if the address is wrong, set WHATNOT_ADDRESS";
    }

    static String listedAreSilent(Knowledge known, Set<String> silent, Duration trustedAfter) {
        return situation(known) + ", and these listed addresses do not agree to go on: "
                + silent.stream()
                        .map(endpoint ->
                                endpoint + " (" + known.reached().absent().get(endpoint) + ")")
                        .collect(Collectors.joining("; "))
                + ". Each must answer, or be missing from the list for " + ReadableDuration.of(trustedAfter)
                + remedy(known);
    }

    static String watchesList(Knowledge known, Duration trustedAfter) {
        return situation(known) + ". The instances go on by themselves when they have watched the list for "
                + ReadableDuration.of(trustedAfter);
    }

    private static String situation(Knowledge known) {
        ReachedInstances reached = known.reached();
        Generation generation = reached.generation().orElse(null);
        if (generation == null) {
            return "this instance has found no cluster at " + known.self().service();
        }
        List<String> missing = reached.membership(generation).allVoters().stream()
                .filter(voter -> reached.of(voter).isEmpty())
                .map(MemberId::endpoint)
                .sorted()
                .toList();
        return "no majority of the voters answers"
                + (missing.isEmpty() ? "" : " (missing: " + String.join(", ", missing) + ")");
    }

    /** An instance with another secret runs, and may have a cluster. The operator must know that before founding one. */
    private static String unreachable(ReachedInstances reached) {
        return new TreeMap<>(reached.absent())
                .entrySet().stream()
                        .sorted(Comparator.comparing(
                                absent -> !absent.getValue().showsAProgram()))
                        .map(absent -> ". No answer from " + absent.getKey() + ": " + absent.getValue())
                        .limit(UNREACHABLE_SHOWN_MAX)
                        .collect(Collectors.joining());
    }

    // ---- on any platform

    static String silentCopy(SilentCopy copy) {
        return "waiting for " + copy.endpoint() + ", which has the cluster's data (" + copy.why() + ")";
    }

    static String outsider() {
        return "the cluster has stopped, but this instance has never reached it. It gives the others "
                + ReadableDuration.ofMillis(TakeoverRules.OUTSIDER_MILLIS) + " to start again";
    }

    static String otherSecret(String endpoint, Absence why) {
        return why.showsAnInstance()
                ? "an instance runs at " + endpoint + ", and may have a cluster (" + why
                        + "). Give all instances one secret, or stop that one"
                : endpoint + " is listed as an instance, and runs with other TLS (" + why + "). It may have a"
                        + " cluster. Give all instances one secret, stop that one, or take it off the list";
    }

    static boolean givesAdvice(long searchMillis) {
        return searchMillis >= ADVICE_MILLIS;
    }

    private static String remedy(Knowledge known) {
        return givesAdvice(known.self().searchMillis()) ? ". " + founding(known) : "";
    }

    private static String founding(Knowledge known) {
        return "If you are sure that no instance runs which this one can't reach, run \"whatnot found --connect "
                + known.self().endpoint() + " --accept-two-clusters\"";
    }
}
