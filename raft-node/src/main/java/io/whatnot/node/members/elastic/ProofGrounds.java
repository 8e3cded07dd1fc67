package io.whatnot.node.members.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The grounds of a platform with a record: each voter that it lists is here or has ended, or nothing can be lost. */
final class ProofGrounds implements Grounds {
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable ClusterRecord record;
    private final Set<String> listed;
    private final boolean mayPassOver;
    private final Map<MemberId, Platform.Fate> fates = new HashMap<>();

    /** @param mayPassOver whether the absent have had their time to answer */
    ProofGrounds(
            ThisInstance self,
            OtherInstances others,
            @Nullable ClusterRecord record,
            Set<String> listed,
            boolean mayPassOver) {
        this.self = self;
        this.others = others;
        this.record = record;
        this.listed = listed;
        this.mayPassOver = mayPassOver;
    }

    private List<MemberProcess> voters() {
        return record == null ? List.of() : record.voters();
    }

    @Override
    public Set<String> concerned() {
        return voters().stream().map(voter -> voter.id().endpoint()).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<?> inquire(ReachedInstances reached) {
        return CompletableFuture.allOf(voters().stream()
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
        if (record == null) {
            return reached.withData()
                    .findAny()
                    .map(holder -> "the cluster's record is missing, but the instance " + holder.endpoint()
                            + " has data of a cluster, whose voters may still run" + Grounds.remedy(self))
                    .orElse("");
        }
        List<MemberProcess> living =
                voters().stream().filter(voter -> !hasEnded(voter)).toList();
        if (!record.service().equals(self.service())
                && !living.stream().allMatch(voter -> listed.contains(voter.id().endpoint()))) {
            return "the cluster's name is in use by " + record.service() + ", but this instance is one of "
                    + self.service() + ". Give each service's cluster a name of its own";
        }
        if (reached.withData()
                .anyMatch(report -> isAfter(ReachedInstances.generationOf(report), record.generation()))) {
            return "the platform has returned an outdated record of the cluster; waiting for the current one";
        }
        if (reached.withData()
                .anyMatch(report -> Generations.isNewer(ReachedInstances.generationOf(report), record.generation()))) {
            return "the record names an older cluster than the one whose data the instances have"
                    + (Grounds.hasLasted(self) ? ". Delete the record" : "") + Grounds.remedy(self);
        }
        List<MemberProcess> missing = living.stream()
                .filter(voter -> reached.of(voter.id()).isEmpty())
                .toList();
        if (missing.isEmpty() || (mayPassOver && reached.meetsEveryMajority(record.generation()))) {
            return "";
        }
        return "no majority of the voters answers, and it is not proven that these have ended: "
                + missing.stream().map(voter -> describe(voter, reached)).collect(Collectors.joining("; "))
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

    private String describe(MemberProcess voter, ReachedInstances reached) {
        String endpoint = voter.id().endpoint();
        Platform.Fate fate = fates.get(voter.id());
        return endpoint + " (" + Objects.toString(reached.absent().get(endpoint), "another instance answers there")
                + (fate == null ? "" : "; " + fate.reason()) + ")";
    }
}
