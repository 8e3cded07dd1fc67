package io.whatnot.node.members.elastic.takeover;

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
 * Decides whether instances without a leader may begin a new generation (a new Raft group) without the absent voters.
 *
 * <p>An absent voter may be dead, or only cut off and still serving. A wrong "yes" makes two clusters that grant the same lock. So
 * this is a pure function of the {@link Knowledge}, and {@link WaitReasons} has its texts. It asks two questions. First, can the old
 * leader still serve? The evidence against that depends on the platform:
 *
 * <ul>
 *   <li>A record and a {@link Fence}: the record has not changed for the fence's time, so the leader has stopped by itself. Before
 *       that time, the record must be provably the latest, and meet the next rule. Only the proofs of a table or a directory count then.
 *   <li>A record without a fence: each of its voters has answered or is proven dead, or at least half have answered and have their data.
 *   <li>Only a list of addresses: all voters have answered. Or the user trusts the list after a given time, and the instances
 *       that it has named in that time have answered. {@link #byList} has one exception, for a founding.
 * </ul>
 *
 * <p>Second, could waiting lose less data? See {@link #reasonToDefer}.
 */
final class TakeoverRules {
    /** Half of the voters take over after this time without a leader. */
    private static final long HALF_QUORUM_MILLIS = 2_000;

    /** An outsider (see {@code ThisInstance.isOutsider}) waits this much longer, so that a restarting service comes first. */
    static final long OUTSIDER_MILLIS = 20_000;

    /** With a list alone, the instance with the lowest endpoint goes first, because two takeovers at once stop each other. */
    private static final long HEAD_START_MILLIS = 3_000;

    private static final Proceed AS_RECORDED = new Proceed(false, LeaseHolders.AS_RECORDED);

    private TakeoverRules() {}

    static Decision decide(Knowledge known) {
        Decision aboutOldLeader = known.evidence() instanceof Recorded recorded
                ? byRecord(known, recorded)
                : byList(known, (Listed) known.evidence());
        return aboutOldLeader instanceof Proceed
                ? reasonToDefer(known).map(Decision.class::cast).orElse(aboutOldLeader)
                : aboutOldLeader;
    }

    /**
     * Allows a takeover that an operator forces, unless an instance visibly runs with another secret, or without one. Any program
     * may have got a dead voter's address, so a mere mismatch of TLS counts only at an address that the platform lists.
     */
    static Decision decideForced(ReachedInstances reached, Set<String> listed) {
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

    /**
     * How long the old leader may serve after a write of the record; 0 if it has no fence. If the record may not name the real voters,
     * this instance's own fence is the minimum. An unproven record with an unfenced voter still gives 0, unless an instance has newer data.
     */
    static long fenceMillis(Knowledge known, Recorded seen) {
        ClusterRecord record = seen.record();
        long recorded = record == null ? 0 : record.fenceMillis();
        boolean hasUnfencedVoter = recorded == 0 && !seen.voters().isEmpty();
        boolean mayNameWrongVoters = record == null
                || seen.isBehind(known.reached())
                || (!seen.isComplete(known.reached()) && !hasUnfencedVoter);
        return mayNameWrongVoters ? Math.max(recorded, known.self().fenceMillis()) : recorded;
    }

    /** Whether every majority includes a reached voter. Then no committed entry is lost, and the absent can't commit alone. */
    private static boolean hasHalfQuorum(Knowledge known, Recorded seen) {
        return seen.record() != null
                && known.reached().meetsEveryMajority(seen.record().generation());
    }

    /** Proceeds when the fence has expired, or earlier if the record is provably the latest and no absent voter can serve. */
    private static Decision byFence(Knowledge known, Recorded seen, long fenceMillis) {
        // After an outage of the platform, a living leader gets half the fence's time to renew the record first.
        long fenceLeftMillis = Math.max(
                Fence.withDrift(fenceMillis) - seen.unchangedMillis(), fenceMillis / 2 - seen.availableMillis());
        // Only the proofs of death of a table or a directory count, because those of other platforms can be false.
        Predicate<MemberProcess> hasEnded = voter -> seen.isTable() && isProvenDead(seen, voter);
        ClusterRecord record = seen.record();
        if (fenceLeftMillis <= 0) {
            boolean hasNoLeaseHolders = record == null || record.fencesClients();
            return new Proceed(true, hasNoLeaseHolders ? LeaseHolders.NONE : LeaseHolders.AS_RECORDED);
        }
        // A leader that keeps renewing the record is alive, so the end of the wait is unknown.
        boolean isRenewed = seen.wasRenewed() && seen.unchangedMillis() < fenceMillis / 2;
        OptionalLong expiry = isRenewed ? OptionalLong.empty() : OptionalLong.of(fenceLeftMillis);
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
                    isComplete && hasHalfQuorum(known, seen) ? halfQuorumLeftMillis(known) : expiry);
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

    /** Without a fence: each voter of the record has answered or is proven dead, or half of them have answered. */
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
                        hasHalfQuorum(known, seen) ? halfQuorumLeftMillis(known) : OptionalLong.empty());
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

    private static OptionalLong halfQuorumLeftMillis(Knowledge known) {
        return OptionalLong.of(HALF_QUORUM_MILLIS - known.leaderlessMillis());
    }

    /** Without a record: all voters have answered, or, if the list is trusted, all that it has named in the trusted time. */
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
        // Refused connections may mean a container that keeps crashing, or a firewall before a living instance.
        // So only the founding of a cluster ignores such addresses, and only if they are a minority.
        boolean ignoresRefusing = reached.generation().isEmpty()
                && 2 * list.refusing().size() < list.recent().size();
        SortedMap<String, Long> silent = new TreeMap<>(list.recent());
        silent.keySet()
                .removeIf(endpoint -> !reached.absent().containsKey(endpoint)
                        || (ignoresRefusing && list.refusing().contains(endpoint)));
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

    // ---- could waiting lose less?

    /** Waits for a possible election, for a silent instance that may have the only data, or because this is an outsider. */
    private static Optional<Wait> reasonToDefer(Knowledge known) {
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
