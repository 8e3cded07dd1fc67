package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The grounds of a platform with a record: each voter that it lists is here or has ended, or nothing can be lost. */
final class ProofGrounds implements Grounds {
    private final ThisInstance self;
    private final OtherInstances others;
    private final RecordedVoters voters;
    private final Map<MemberId, Platform.Fate> fates = new HashMap<>();

    ProofGrounds(ThisInstance self, OtherInstances others, RecordedVoters voters) {
        this.self = self;
        this.others = others;
        this.voters = voters;
    }

    @Override
    public Set<String> concerned() {
        return voters.endpoints();
    }

    @Override
    public CompletableFuture<?> inquire(ReachedInstances reached) {
        return CompletableFuture.allOf(voters.all().stream()
                .filter(voter -> reached.of(voter.id()).isEmpty() && !fates.containsKey(voter.id()))
                .map(voter -> fateOf(voter, reached).thenAccept(fate -> fates.put(voter.id(), fate)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Platform.Fate> fateOf(MemberProcess voter, ReachedInstances reached) {
        return reached.at(voter.id().endpoint())
                        .filter(there -> voter.isSucceededBy(there.process()))
                        .isPresent()
                ? CompletableFuture.completedFuture(Platform.Fate.ended("another member has its port"))
                : others.fateOf(voter).thenCompose(fate -> withRemedy(fate, voter));
    }

    private CompletableFuture<Platform.Fate> withRemedy(Platform.Fate fate, MemberProcess voter) {
        return fate.hasEnded() || !Grounds.hasLasted(self)
                ? CompletableFuture.completedFuture(fate)
                : others.remedyFor(voter)
                        .thenApply(remedy ->
                                remedy.isEmpty() ? fate : Platform.Fate.unknown(fate.reason() + ". " + remedy));
    }

    @Override
    public String objection(ReachedInstances reached) {
        ClusterRecord record = voters.record();
        if (record == null) {
            return reached.withData()
                    .findAny()
                    .map(holder -> "the cluster's record is missing, but the instance " + holder.endpoint()
                            + " has data of a cluster, whose voters may still run" + Grounds.remedy(self))
                    .orElse("");
        }
        String stranger = voters.ofOtherService(this::hasEnded);
        if (!stranger.isEmpty()) {
            return stranger;
        }
        if (reached.withData()
                .anyMatch(report -> isAfter(ReachedInstances.generationOf(report), record.generation()))) {
            return "the platform has returned an outdated record of the cluster; waiting for the current one";
        }
        if (voters.areBehind(reached)) {
            return "the record names an older cluster than the one whose data the instances have"
                    + (Grounds.hasLasted(self) ? ". Delete the record" : "") + Grounds.remedy(self);
        }
        String absent = voters.describeAbsent(reached, this::hasEnded, this::describeFate);
        if (absent.isEmpty()) {
            return "";
        }
        return "no majority of the voters answers, and it is not proven that these have ended: " + absent
                + ". The cluster goes on when they answer, or when the platform proves their end"
                + Grounds.remedy(self);
    }

    private static boolean isAfter(Generation one, Generation other) {
        return one.clusterId() == other.clusterId() && one.number() > other.number();
    }

    private boolean hasEnded(MemberProcess voter) {
        Platform.Fate fate = fates.get(voter.id());
        return fate != null && fate.hasEnded();
    }

    private String describeFate(MemberProcess voter) {
        Platform.Fate fate = fates.get(voter.id());
        return fate == null ? "" : "; " + fate.reason();
    }
}
