package io.whatnot.node.members.elastic.takeover;

import com.google.common.collect.Maps;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.takeover.Decision.LeaseHolders;
import io.whatnot.node.members.elastic.takeover.Decision.Proceed;
import io.whatnot.node.members.elastic.takeover.Decision.Wait;
import io.whatnot.node.members.elastic.takeover.Knowledge.Listed;
import io.whatnot.node.members.elastic.takeover.Knowledge.Recorded;
import io.whatnot.node.members.elastic.takeover.Knowledge.Self;
import io.whatnot.node.members.elastic.takeover.Knowledge.SilentCopy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides whether a new generation may begin. A wrong yes makes two clusters, so this is a pure function, and {@link WaitReasons} has its
 * texts. A takeover asks it before it calls all instances, after that, and once more when they have stopped their replicas.
 */
final class TakeoverRules {
    /** Half of the voters go on after this time. Raft's election time-out has passed before. */
    private static final long HALF_QUORUM_MILLIS = 2_000;

    /** So much longer than others an outsider waits, so that a service that starts again comes first. */
    static final long OUTSIDER_MILLIS = 20_000;

    /** With a list alone, the instance with the lowest endpoint goes first, because two takeovers at once stop each other. */
    private static final long HEAD_START_MILLIS = 3_000;

    private static final Proceed AS_RECORDED = new Proceed(false, LeaseHolders.AS_RECORDED);

    private TakeoverRules() {}

    static Decision decide(Knowledge known) {
        Decision onOldLeader = known.evidence() instanceof Recorded recorded
                ? byRecord(known, recorded)
                : byList(known, (Listed) known.evidence());
        return onOldLeader instanceof Proceed
                ? betterChoice(known).map(Decision.class::cast).orElse(onOldLeader)
                : onOldLeader;
    }

    /**
     * An operator is believed, unless an instance is seen to run with another secret, or without one. Any program may have got the
     * address of a dead voter, so other TLS alone counts only at an address that the platform lists.
     */
    static Decision onOperatorsWord(ReachedInstances reached, Set<String> listed) {
        for (var absent : new TreeMap<>(reached.absent()).entrySet()) {
            Absence why = absent.getValue();
            if (why.showsAnInstance() || (why.showsAProgram() && listed.contains(absent.getKey()))) {
                return Wait.indefinitely(WaitReasons.otherSecret(absent.getKey(), why));
            }
        }
        return AS_RECORDED;
    }

    // ---- can the old leader still serve?

    private static Decision byRecord(Knowledge known, Recorded seen) {
        long fenceMillis = fenceMillis(known, seen);
        return fenceMillis == 0 ? byProofs(known, seen) : byFence(known, seen, fenceMillis);
    }

    /** The term of the old leader's lease; 0 if it has none. Where the record may not name the real voters, the own fence stands for theirs. */
    static long fenceMillis(Knowledge known, Recorded seen) {
        ClusterRecord record = seen.record();
        long recorded = record == null ? 0 : record.fenceMillis();
        boolean hasUnfencedVoter = recorded == 0 && !seen.voters().isEmpty();
        boolean isDoubted = record == null
                || seen.isBehind(known.reached())
                || (!seen.isComplete(known.reached()) && !hasUnfencedVoter);
        return isDoubted ? Math.max(recorded, known.self().fenceMillis()) : recorded;
    }

    /** Every majority has a voter here, so nothing is lost, and the others can't commit without them. */
    private static boolean hasHalfQuorum(Knowledge known, Recorded seen) {
        return seen.record() != null
                && known.reached().meetsEveryMajority(seen.record().generation());
    }

    /** The leader's lease has expired, or no absent voter matters. */
    private static Decision byFence(Knowledge known, Recorded seen, long fenceMillis) {
        // After an outage of the platform, a leader that has waited for it gets half the time to be first.
        long leaseMillis = Math.max(
                Fence.withDrift(fenceMillis) - seen.unchangedMillis(), fenceMillis / 2 - seen.availableMillis());
        // Only a table is asked for proofs, because those of other platforms can be false.
        Predicate<MemberProcess> hasEnded = voter -> seen.isTable() && isProvenDead(seen, voter);
        ClusterRecord record = seen.record();
        if (leaseMillis <= 0) {
            boolean holdsNone = record == null || record.fencesClients();
            return new Proceed(true, holdsNone ? LeaseHolders.NONE : LeaseHolders.AS_RECORDED);
        }
        boolean isRenewed = seen.wasRenewed() && seen.unchangedMillis() < fenceMillis / 2;
        OptionalLong expiry = isRenewed ? OptionalLong.empty() : OptionalLong.of(leaseMillis);
        if (isOfOtherService(known, seen, voter -> false)) {
            return new Wait(WaitReasons.otherService(known, seen), expiry);
        }
        if (seen.isBehind(known.reached())) {
            return new Wait(WaitReasons.recordBehindData(fenceMillis), expiry);
        }
        boolean isComplete = seen.isComplete(known.reached());
        if (record == null && !isComplete) {
            return new Wait(WaitReasons.recordMayBeLost(known, fenceMillis), expiry);
        }
        List<MemberProcess> absent = absentThatMayServe(known, seen, hasEnded);
        if (!absent.isEmpty()) {
            return new Wait(
                    WaitReasons.absentUnderFence(known, absent, isRenewed, fenceMillis),
                    isComplete && hasHalfQuorum(known, seen) ? halfQuorumMillis(known) : expiry);
        }
        if (!isComplete) {
            return new Wait(WaitReasons.recordMayBeOld(fenceMillis), expiry);
        }
        boolean wasAlone = record != null
                && record.hasSoleHolder()
                && seen.voters().stream().allMatch(hasEnded)
                && !known.reached().showsOtherInstance();
        return new Proceed(false, wasAlone ? LeaseHolders.NONE : LeaseHolders.AS_RECORDED);
    }

    /** Each voter of the record is here or has ended, or half of them are here. */
    private static Decision byProofs(Knowledge known, Recorded seen) {
        ClusterRecord record = seen.record();
        Predicate<MemberProcess> hasEnded = voter -> isProvenDead(seen, voter);
        if (isOfOtherService(known, seen, hasEnded)) {
            return Wait.indefinitely(WaitReasons.otherService(known, seen));
        }
        if (seen.isBehind(known.reached())) {
            return Wait.indefinitely(WaitReasons.recordBehindDataWithoutFence(known, record));
        }
        List<MemberProcess> absent = absentThatMayServe(known, seen, hasEnded);
        return absent.isEmpty()
                ? AS_RECORDED
                : new Wait(
                        WaitReasons.absentWithoutProof(known, seen, absent),
                        hasHalfQuorum(known, seen) ? halfQuorumMillis(known) : OptionalLong.empty());
    }

    private static boolean isProvenDead(Recorded seen, MemberProcess voter) {
        Platform.Fate fate = seen.fates().get(voter.id());
        return fate != null && fate.hasEnded();
    }

    /** Whether the record is that of another service, whose voters may still run. */
    private static boolean isOfOtherService(Knowledge known, Recorded seen, Predicate<MemberProcess> hasEnded) {
        return seen.record() != null
                && !seen.record().service().equals(known.self().service())
                && !seen.voters().stream()
                        .allMatch(hasEnded.or(
                                voter -> known.listed().contains(voter.id().endpoint())));
    }

    private static List<MemberProcess> absentThatMayServe(
            Knowledge known, Recorded seen, Predicate<MemberProcess> hasEnded) {
        if (hasHalfQuorum(known, seen) && known.leaderlessMillis() >= HALF_QUORUM_MILLIS) {
            return List.of();
        }
        return seen.voters().stream()
                .filter(voter ->
                        !hasEnded.test(voter) && known.reached().of(voter.id()).isEmpty())
                .toList();
    }

    private static OptionalLong halfQuorumMillis(Knowledge known) {
        return OptionalLong.of(HALF_QUORUM_MILLIS - known.leaderlessMillis());
    }

    /** All voters are here, or, if the list is trusted, all instances that it has named for that time. */
    private static Decision byList(Knowledge known, Listed list) {
        ReachedInstances reached = known.reached();
        if (reached.generation().filter(reached::hasAllVoters).isPresent()) {
            return AS_RECORDED;
        }
        Duration trustedAfter = list.trustedAfter();
        if (trustedAfter == null) {
            return Wait.indefinitely(WaitReasons.needsOperator(known));
        }
        String own = known.self().endpoint();
        if (!known.listed().contains(own)) {
            return Wait.indefinitely(WaitReasons.notListed(known));
        }
        // A container that keeps crashing refuses connections. So can a firewall, so only a founding passes over a
        // minority.
        boolean passesOver = reached.generation().isEmpty()
                && 2 * list.refusing().size() < list.recent().size();
        SortedMap<String, Long> silent = new TreeMap<>(Maps.filterKeys(
                list.recent(),
                endpoint -> reached.absent().containsKey(endpoint)
                        && !(passesOver && list.refusing().contains(endpoint))));
        if (!silent.isEmpty()) {
            return new Wait(
                    WaitReasons.listedAreSilent(known, silent.keySet(), trustedAfter),
                    Collections.disjoint(silent.keySet(), known.listed())
                            ? OptionalLong.of(Collections.max(silent.values()))
                            : OptionalLong.empty());
        }
        long headStartMillis = own.equals(Collections.min(known.listed())) ? 0 : HEAD_START_MILLIS;
        long leftMillis = trustedAfter.toMillis() + headStartMillis - list.watchedMillis();
        return leftMillis <= 0 ? AS_RECORDED : Wait.forMillis(leftMillis, WaitReasons.watchesList(known, trustedAfter));
    }

    // ---- may somebody else go on with less loss?

    private static Optional<Wait> betterChoice(Knowledge known) {
        long electionMillis =
                Takeover.LEADERLESS_MILLIS - known.electableMillis().orElse(Takeover.LEADERLESS_MILLIS);
        if (electionMillis > 0) {
            return Optional.of(Wait.forMillis(electionMillis, WaitReasons.ELECTING));
        }
        if (known.silentCopy().isPresent()) {
            SilentCopy copy = known.silentCopy().get();
            return Optional.of(Wait.forMillis(copy.forgottenInMillis(), WaitReasons.silentCopy(copy)));
        }
        Self self = known.self();
        if (self.isOutsider() && !self.hasReplica() && known.evidence() instanceof Recorded seen) {
            long fenceMillis =
                    seen.record() == null ? self.fenceMillis() : seen.record().fenceMillis();
            long leftMillis = fenceMillis + OUTSIDER_MILLIS - seen.unchangedMillis();
            return leftMillis > 0 ? Optional.of(Wait.forMillis(leftMillis, WaitReasons.outsider())) : Optional.empty();
        }
        return Optional.empty();
    }
}
