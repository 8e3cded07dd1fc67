package io.whatnot.node.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.raft.elastic.Generation;
import io.whatnot.node.raft.elastic.MemberId;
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
    private final Self self;
    private final Others others;
    private final @Nullable ClusterRecord record;
    private final Set<String> listed;
    private final boolean mayPassOver;
    private final Map<MemberId, Platform.Fate> fates = new HashMap<>();

    /** @param mayPassOver whether the absent have had their time to answer */
    ProofGrounds(Self self, Others others, @Nullable ClusterRecord record, Set<String> listed, boolean mayPassOver) {
        this.self = self;
        this.others = others;
        this.record = record;
        this.listed = listed;
        this.mayPassOver = mayPassOver;
    }

    private List<Run> voters() {
        return record == null ? List.of() : record.voters();
    }

    @Override
    public Set<String> concerned() {
        return voters().stream().map(voter -> voter.id().endpoint()).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<?> inquire(Roll roll) {
        return CompletableFuture.allOf(voters().stream()
                .filter(voter -> roll.of(voter.id()).isEmpty() && !fates.containsKey(voter.id()))
                .map(voter -> fateOf(voter, roll).thenAccept(fate -> fates.put(voter.id(), fate)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Platform.Fate> fateOf(Run voter, Roll roll) {
        return roll.at(voter.id().endpoint())
                        .filter(there -> voter.isSucceededBy(there.run()))
                        .isPresent()
                ? CompletableFuture.completedFuture(Platform.Fate.ended("another member has its port"))
                : others.fateOf(voter).thenCompose(fate -> withRemedy(fate, voter));
    }

    private CompletableFuture<Platform.Fate> withRemedy(Platform.Fate fate, Run voter) {
        return fate.hasEnded() || !Grounds.hasLasted(self)
                ? CompletableFuture.completedFuture(fate)
                : others.remedyFor(voter)
                        .thenApply(remedy ->
                                remedy.isEmpty() ? fate : Platform.Fate.unknown(fate.reason() + ". " + remedy));
    }

    @Override
    public String objection(Roll roll) {
        if (record == null) {
            return roll.withData()
                    .findAny()
                    .map(holder -> "the cluster's record is missing, but the instance " + holder.endpoint()
                            + " has data of a cluster, whose voters may still run" + Grounds.remedy(self))
                    .orElse("");
        }
        List<Run> living = voters().stream().filter(voter -> !hasEnded(voter)).toList();
        if (!record.service().equals(self.service())
                && !living.stream().allMatch(voter -> listed.contains(voter.id().endpoint()))) {
            return "the cluster's name is in use by " + record.service() + ", but this instance is one of "
                    + self.service() + ". Give each service's cluster a name of its own";
        }
        if (roll.withData().anyMatch(report -> isAfter(Roll.generationOf(report), record.generation()))) {
            return "the platform has returned an outdated record of the cluster; waiting for the current one";
        }
        if (roll.withData().anyMatch(report -> Generations.isNewer(Roll.generationOf(report), record.generation()))) {
            return "the record names an older cluster than the one whose data the instances have"
                    + (Grounds.hasLasted(self) ? ". Delete the record" : "") + Grounds.remedy(self);
        }
        List<Run> missing =
                living.stream().filter(voter -> roll.of(voter.id()).isEmpty()).toList();
        if (missing.isEmpty() || (mayPassOver && roll.meetsEveryMajority(record.generation()))) {
            return "";
        }
        return "no majority of the voters answers, and it is not proven that these have ended: "
                + missing.stream().map(voter -> describe(voter, roll)).collect(Collectors.joining("; "))
                + ". The cluster goes on when they answer, or when the platform proves their end"
                + Grounds.remedy(self);
    }

    private static boolean isAfter(Generation one, Generation other) {
        return one.clusterId() == other.clusterId() && one.number() > other.number();
    }

    private boolean hasEnded(Run voter) {
        Platform.Fate fate = fates.get(voter.id());
        return fate != null && fate.hasEnded();
    }

    private String describe(Run voter, Roll roll) {
        String endpoint = voter.id().endpoint();
        Platform.Fate fate = fates.get(voter.id());
        return endpoint + " (" + Objects.toString(roll.absent().get(endpoint), "another instance answers there")
                + (fate == null ? "" : "; " + fate.reason()) + ")";
    }
}
