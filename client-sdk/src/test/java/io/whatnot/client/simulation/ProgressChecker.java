package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.state.lock.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that in a quiet time nobody waits for an idle lease (C2), or in a circle (C3). Who waits for whom follows from the
 * application's calls alone.
 */
final class ProgressChecker {
    private static final String GRANTED = "C2 an idle lease keeps nobody waiting";
    private static final String ANSWERED = "C2 a holder answers a recall";
    private static final String BROKEN = "C3 a deadlock is broken";
    /** Many round trips. */
    private static final long LATE_NANOS = 1_000 * MILLI;

    /** A state that must not last. */
    private record Passing(String guarantee, Object subject) {}

    private final CachingWorld world;
    private final List<Attempt> waiting = new ArrayList<>();
    private Map<Passing, Long> sinceNanos = Map.of();

    private long repeatsUntilNanos;

    ProgressChecker(CachingWorld world) {
        this.world = world;
    }

    List<Attempt> waiting() {
        return waiting;
    }

    /** A full session has refused a request. Its client repeats it a few times, which can take longer than a recall. */
    void sessionIsFull() {
        repeatsUntilNanos = world.nanos() + 200 * MILLI;
    }

    /** To be called often, and whenever a use has begun. */
    void look() {
        Map<Passing, Long> before = sinceNanos;
        sinceNanos = new HashMap<>();
        if (!world.isQuietSince(world.nanos())) {
            return;
        }
        for (Passing passing : passing()) {
            long since = before.getOrDefault(passing, world.nanos());
            sinceNanos.put(passing, since);
            world.violations.require(
                    world.nanos() - since < LATE_NANOS,
                    passing.guarantee,
                    () -> passing.subject + " since " + since / MILLI + " ms; open: " + world.exclusion.open()
                            + ", waiting: " + waiting);
        }
    }

    private List<Passing> passing() {
        List<Attempt> uses =
                world.exclusion.open().stream().filter(Attempt::isTrusted).toList();
        Set<Attempt> blocked = blocked(uses);
        List<Passing> passing = new ArrayList<>();
        Set<Attempt> lackingCapacity = waiting.stream()
                .filter(request -> world.refusals.mayFillTheSession(request, world.nanos()))
                .collect(Collectors.toSet());
        List<Attempt> inTheCluster = waiting.stream()
                .filter(request -> !lackingCapacity.contains(request))
                .toList();
        for (Attempt request : inTheCluster) {
            if (!blocked.contains(request)) {
                if (world.nanos() >= repeatsUntilNanos) {
                    passing.add(new Passing(GRANTED, request));
                }
            } else if (isInACircle(request, inTheCluster, uses)) {
                passing.add(new Passing(BROKEN, request));
            }
        }
        for (Lease lease : world.leases()) {
            if (lease.caching() == Caching.RECALLED || lease.release() == ReleaseMode.RECALLED) {
                passing.add(new Passing(ANSWERED, lease.id()));
            }
        }
        return passing;
    }

    /** The requests that wait for a use, or may be queued behind one that does. */
    private Set<Attempt> blocked(List<Attempt> uses) {
        Set<Attempt> blocked = new LinkedHashSet<>();
        for (int size = -1; size != blocked.size(); ) {
            size = blocked.size();
            for (Attempt request : waiting) {
                if (uses.stream().anyMatch(use -> use.excludes(request.owner, request.targets))
                        || blocked.stream().anyMatch(other -> mayBeBehind(request, other, uses))) {
                    blocked.add(request);
                }
            }
        }
        return blocked;
    }

    /** No request waits behind one that waits for its owner. */
    private static boolean mayBeBehind(Attempt request, Attempt other, List<Attempt> uses) {
        return other.excludes(request.owner, request.targets)
                && uses.stream()
                        .noneMatch(use -> use.owner.equals(request.owner) && use.excludes(other.owner, other.targets));
    }

    /** Whether a request waits for its own owner, through the uses and the requests of others. */
    static boolean isInACircle(Attempt request, List<Attempt> requests, List<Attempt> uses) {
        List<Attempt> reached = new ArrayList<>(List.of(request));
        for (int i = 0; i < reached.size(); i++) {
            Attempt waiter = reached.get(i);
            for (Attempt use : uses) {
                if (!use.excludes(waiter.owner, waiter.targets)) {
                    continue;
                }
                if (use.owner.equals(request.owner) && use != request) {
                    return true;
                }
                requests.stream()
                        .filter(next -> next != use && next.owner.equals(use.owner) && !reached.contains(next))
                        .forEach(reached::add);
            }
        }
        return false;
    }
}
