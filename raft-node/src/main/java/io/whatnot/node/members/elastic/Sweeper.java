package io.whatnot.node.members.elastic;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A leader's duty if the instances keep the list themselves: it removes those that are silent, and reminds those that are
 * missing. One object serves one term.
 */
final class Sweeper {
    private static final long PAUSE_MILLIS = 10_000;

    private final Loop loop;
    private final OtherInstances others;
    private final CheckIns checkIns;
    private final String own;

    /** Those that stayed on the list at the last sweep, or were reminded since; null before the first sweep. */
    private @Nullable Set<String> known;

    private long sweptAt;
    private boolean isBusy;

    Sweeper(Loop loop, OtherInstances others, CheckIns checkIns, String ownEndpoint) {
        this.loop = loop;
        this.others = others;
        this.checkIns = checkIns;
        this.own = ownEndpoint;
        this.sweptAt = loop.longAgo();
    }

    /** A failure is not logged here, because the record is in the same place and fails too. */
    void sweepIfDue() {
        if (others.hasDirectory() && !isBusy && loop.now() - sweptAt >= PAUSE_MILLIS) {
            isBusy = true;
            var unused = others.list().thenCompose(this::sweep).whenComplete((done, failure) -> {
                isBusy = false;
                sweptAt = loop.now();
            });
        }
    }

    /** Whether an instance that checks in should enter itself. The answer is yes at most once for each sweep. */
    boolean reminds(String endpoint) {
        return known != null && known.add(endpoint);
    }

    /** An instance that was not known at the last sweep may have had no time to check in. */
    private CompletableFuture<?> sweep(Set<String> listed) {
        Set<String> before = known == null ? Set.of() : known;
        List<String> silent = listed.stream()
                .filter(endpoint -> before.contains(endpoint) && !endpoint.equals(own))
                .filter(endpoint -> checkIns.at(endpoint)
                        .filter(entry -> entry.wasHeardWithin(PAUSE_MILLIS))
                        .isEmpty())
                .toList();
        Set<String> staying = new HashSet<>(listed);
        known = staying;
        // A reminder must follow the removal, which may also have happened if it seems to fail.
        return silent.isEmpty()
                ? CompletableFuture.completedFuture(silent)
                : others.unlist(silent).whenComplete((done, failure) -> silent.forEach(staying::remove));
    }
}
