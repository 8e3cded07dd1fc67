package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The grounds of a record with a fence: it has stood still for the fence's time, or no absent voter matters. Only a directory
 * is asked for proofs, because those of other platforms can be false.
 */
final class FenceGrounds implements Grounds {
    private static final int SHOWN_MAX = 5;

    private final RecordedVoters voters;
    private final FenceWatch watch;
    private final long fenceMillis;
    private final OtherInstances others;
    private final Set<MemberProcess> ended = new HashSet<>();

    FenceGrounds(RecordedVoters voters, FenceWatch watch, long fenceMillis, OtherInstances others) {
        this.voters = voters;
        this.watch = watch;
        this.fenceMillis = fenceMillis;
        this.others = others;
    }

    @Override
    public Set<String> concerned() {
        return voters.endpoints();
    }

    @Override
    public CompletableFuture<?> inquire(ReachedInstances reached) {
        return CompletableFuture.allOf(voters.all().stream()
                .filter(voter ->
                        others.directory().isPresent() && reached.of(voter.id()).isEmpty())
                .map(voter -> others.fateOf(voter).thenApply(fate -> fate.hasEnded() && ended.add(voter)))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public boolean isAfterFence() {
        return watch.hasRunOut(fenceMillis);
    }

    /** Any sign of another instance counts against the record, which may have been restored. */
    @Override
    public boolean provesNoHolder(ReachedInstances reached) {
        ClusterRecord record = voters.record();
        return record != null
                && record.hasSoleHolder()
                && ended.containsAll(record.voters())
                && reached.generation().isEmpty()
                && silent(reached).findAny().isEmpty();
    }

    @Override
    public String objection(ReachedInstances reached) {
        if (isAfterFence()) {
            return "";
        }
        String stranger = voters.ofOtherService(voter -> false);
        if (!stranger.isEmpty()) {
            return stranger;
        }
        String goesOn = "The cluster goes on by itself when its record has not changed for "
                + ReadableDuration.ofMillis(fenceMillis);
        if (voters.areBehind(reached)) {
            return "the cluster's record is missing, or is older than the instances' data. " + goesOn;
        }
        if (suspectsDeletedRecord(reached)) {
            return "the cluster has no record, but it may have been deleted while a cluster runs"
                    + silent(reached).map(each -> "; " + each).collect(Collectors.joining()) + ". " + goesOn;
        }
        String absent = voters.describeAbsent(reached, ended::contains, voter -> "");
        if (absent.isEmpty()) {
            return "";
        }
        return watch.seesRenewals(fenceMillis)
                ? "the cluster has a leader, which renews its record, but this instance does not reach these voters: "
                        + absent + ". Check the network between the instances. If an address is wrong, set the variable"
                        + " WHATNOT_ADDRESS in that instance"
                : "these voters do not answer: " + absent + ". " + goesOn;
    }

    @Override
    public boolean suspectsDeletedRecord(ReachedInstances reached) {
        return voters.record() == null
                && (watch.hasSeenRecord()
                        || reached.generation().isPresent()
                        || silent(reached).findAny().isPresent());
    }

    /** Those that may run. One that refuses connections has ended, or is still starting. */
    private static Stream<String> silent(ReachedInstances reached) {
        return new TreeMap<>(reached.absent())
                .entrySet().stream()
                        .filter(each -> each.getValue().reason() != Reason.NOBODY_LISTENS)
                        .limit(SHOWN_MAX)
                        .map(each -> each.getKey() + " does not answer (" + each.getValue() + ")");
    }
}
