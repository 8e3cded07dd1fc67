package io.whatnot.node.members.elastic;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A leader's duty if the instances keep the list themselves: it removes those that have crashed. One object serves one term. */
final class Sweeper {
    private static final long PAUSE_MILLIS = 10_000;

    private final Loop loop;
    private final OtherInstances others;
    private final CheckIns checkIns;
    private final String own;
    private Set<String> listedBefore = Set.of();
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

    /** An instance that was not listed at the last sweep may have had no time to check in. */
    private CompletableFuture<?> sweep(Set<String> listed) {
        List<String> silent = listed.stream()
                .filter(endpoint -> listedBefore.contains(endpoint) && !endpoint.equals(own))
                .filter(endpoint -> checkIns.at(endpoint)
                        .filter(entry -> entry.wasHeardWithin(PAUSE_MILLIS))
                        .isEmpty())
                .toList();
        listedBefore = listed;
        return silent.isEmpty() ? CompletableFuture.completedFuture(silent) : others.unlist(silent);
    }
}
