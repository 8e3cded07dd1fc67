package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks the platform whether absent voters have ended. One object serves one attempt at a takeover. */
final class Proofs {
    private final ThisInstance self;
    private final OtherInstances others;
    private final Map<MemberId, Platform.Fate> fates = new HashMap<>();

    Proofs(ThisInstance self, OtherInstances others) {
        this.self = self;
        this.others = others;
    }

    Map<MemberId, Platform.Fate> fates() {
        return Map.copyOf(fates);
    }

    /** With a fence, only the proofs of a table count. */
    CompletableFuture<?> inquire(List<MemberProcess> voters, ReachedInstances reached, boolean hasFence) {
        if (hasFence && others.directory().isEmpty()) {
            return CompletableFuture.completedFuture(reached);
        }
        return CompletableFuture.allOf(voters.stream()
                .filter(voter -> reached.of(voter.id()).isEmpty() && !fates.containsKey(voter.id()))
                .map(voter -> (hasFence ? others.fateOf(voter) : fateOf(voter, reached))
                        .thenAccept(fate -> fates.put(voter.id(), fate)))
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
        return fate.hasEnded() || !WaitReasons.givesAdvice(self.millisWithoutLeader())
                ? CompletableFuture.completedFuture(fate)
                : others.remedyFor(voter)
                        .thenApply(remedy ->
                                remedy.isEmpty() ? fate : Platform.Fate.unknown(fate.reason() + ". " + remedy));
    }
}
