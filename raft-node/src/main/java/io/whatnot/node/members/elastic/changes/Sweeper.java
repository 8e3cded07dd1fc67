package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.embedded.Directory;
import io.whatnot.node.members.elastic.base.DirectoryView;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's duty if the instances keep the list themselves: it removes those that are silent, reminds those that are missing, and
 * names those that reach the list but not the cluster. One object serves one term.
 */
final class Sweeper {
    private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

    private static final long PAUSE_MILLIS = 10_000;

    private final Loop loop;
    private final OtherInstances others;
    private final CheckIns checkIns;
    private final String own;

    /** Those that stayed on the list at the last sweep, or were reminded since; null before the first sweep. */
    private @Nullable Set<String> known;

    private Map<String, Directory.Entry> entries = Map.of();
    /** Those that keep entering themselves, and don't check in. */
    private final Set<String> cutOff = new HashSet<>();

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
        DirectoryView directory = others.directory().orElse(null);
        if (directory != null && !isBusy && loop.now() - sweptAt >= PAUSE_MILLIS) {
            isBusy = true;
            var _ = directory
                    .enter()
                    .thenCompose(listed -> sweep(directory, listed))
                    .whenComplete((done, failure) -> {
                        isBusy = false;
                        sweptAt = loop.now();
                    });
        }
    }

    /** Whether an instance that checks in should enter itself. The answer is yes at most once for each sweep. */
    boolean reminds(String endpoint) {
        return known != null && known.add(endpoint);
    }

    /** An instance that can't reach this leader, and has not failed to reach an earlier one. */
    Optional<String> lockedOut() {
        return cutOff.stream()
                .filter(endpoint ->
                        !Objects.requireNonNull(entries.get(endpoint)).isOutsider())
                .findAny();
    }

    /** An instance that was not listed at the last sweep may have had no time to check in. */
    private CompletableFuture<?> sweep(DirectoryView directory, Map<String, Directory.Entry> listed) {
        Map<String, Directory.Entry> before = entries;
        entries = listed;
        List<String> unheard = listed.keySet().stream()
                .filter(endpoint -> before.containsKey(endpoint) && !endpoint.equals(own))
                .filter(endpoint -> checkIns.at(endpoint)
                        .filter(entry -> entry.wasHeardWithin(PAUSE_MILLIS))
                        .isEmpty())
                .toList();
        List<String> silent = unheard.stream()
                .filter(endpoint -> Objects.equals(before.get(endpoint), listed.get(endpoint)))
                .toList();
        name(unheard.stream()
                .filter(endpoint ->
                        !silent.contains(endpoint) && checkIns.at(endpoint).isEmpty())
                .toList());

        Set<String> staying = new HashSet<>(listed.keySet());
        known = staying;
        // A reminder must follow the removal, which may also have happened if it seems to fail.
        return silent.isEmpty()
                ? CompletableFuture.completedFuture(silent)
                : directory.remove(silent).whenComplete((done, failure) -> silent.forEach(staying::remove));
    }

    private void name(List<String> writing) {
        cutOff.retainAll(writing);
        for (String endpoint : writing) {
            if (cutOff.add(endpoint)) {
                LOG.warn(
                        "The instance {} is listed among this cluster's peers, but does not reach its leader. If it belongs to the service, check the network, its address and its secret. Otherwise give it another cluster name, database or directory.",
                        endpoint);
            }
        }
    }
}
