package io.whatnot.core.state.lock;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds a deadlock: a cycle in which each request waits for a lease of the next request's owner.
 *
 * <p>Only held leases matter; queue order is never part of a cycle. A request does not queue behind a request that
 * waits for its owner, directly or indirectly (see {@link WaitSearch}). In a cycle, every request waits for every
 * owner.
 *
 * <p>A deadlock must be broken if the namespace of any of its requests has deadlock breaking on. So the search can
 * visit an owner twice: by a route without such a request, and by a route with one. A route of the second kind back to
 * the start is a single cycle, provided that no breakable deadlock existed before the request arrived.
 *
 * <p>The search finds the shortest cycle. It gives up when its {@link SearchBudget} is exceeded.
 */
final class DeadlockSearch {
    /**
     * A visited request, with the node and edge that led to it (null at the start). {@code isCut} is true if a cycle
     * along this route must be broken.
     */
    private record Node(WaitingRequest request, @Nullable Node from, Locks.@Nullable Wait edge, boolean isCut) {}

    private final Locks locks;
    private final WaitingRequest asked;
    private final Deque<Node> todo = new ArrayDeque<>();
    /** Requests that arrived after this are not looked at. */
    private final long latest;
    /** The holders reached by a route that does not require breaking a cycle. */
    private final Set<Owner> seen = new TreeSet<>();
    /** The holders reached by a route that requires breaking a cycle. */
    private final Set<Owner> seenCut = new TreeSet<>();

    private @Nullable Node last;
    private final SearchBudget budget;

    private DeadlockSearch(Locks locks, WaitingRequest asked, long latest, SearchBudget budget) {
        this.locks = locks;
        this.asked = asked;
        this.latest = latest;
        this.budget = budget;
    }

    /** Creates a search for a cycle of a waiting request and earlier requests. */
    static DeadlockSearch amongEarlier(Locks locks, long arrival, SearchBudget budget) {
        return new DeadlockSearch(locks, Objects.requireNonNull(locks.waitingAt(arrival)), arrival, budget);
    }

    /**
     * The cycle that a request closes, or would close if it waited; empty if there is none. The list starts with that
     * request. Each item has a request and its blocking lease, whose owner sent the next request.
     */
    static List<Locks.Wait> cycle(Locks locks, WaitingRequest asked) {
        return (asked.isClaim()
                        ? locks.holdsSomething(asked.owner())
                        : locks.rule().isPerhapsWaitedFor(asked.owner()))
                ? new DeadlockSearch(locks, asked, WaitingRequest.NOT_ARRIVED, new SearchBudget(locks)).search()
                : List.of();
    }

    /** The cycle of the youngest deadlocked request, starting with that request. Empty if there is none. */
    static List<Locks.Wait> youngest(Locks locks) {
        List<Long> arrivals = new ArrayList<>();
        locks.holdAndWait().forEach(entry -> arrivals.add(entry.key()));
        SearchBudget budget = new SearchBudget(locks);
        for (int i = arrivals.size() - 1; i >= 0 && !budget.isExceeded(); i--) {
            WaitingRequest request = Objects.requireNonNull(locks.waitingAt(arrivals.get(i)));
            budget.take(1);
            List<Locks.Wait> cycle = new DeadlockSearch(locks, request, WaitingRequest.NOT_ARRIVED, budget).search();
            if (!cycle.isEmpty()) {
                return cycle;
            }
        }
        return List.of();
    }

    List<Locks.Wait> search() {
        todo.add(new Node(asked, null, null, locks.cutsDeadlocksIn(asked.namespace())));
        while (last == null && !todo.isEmpty() && !budget.isExceeded()) {
            look(todo.remove());
        }
        List<Locks.Wait> cycle = new ArrayList<>();
        for (Node node = last; node != null && node.edge != null; node = node.from) {
            cycle.add(node.edge);
        }
        Collections.reverse(cycle);
        return cycle;
    }

    private void look(Node node) {
        WaitingRequest request = node.request;
        if (!budget.takeFor(request)) {
            return;
        }
        for (Target target : request.targets()) {
            // An owner that waits for a pool of size 1 while it holds a claim on it deadlocks with itself.
            locks.waitedFor(request.namespace(), target, budget, (id, owner) -> {
                boolean isOwn = owner.equals(request.owner()) && !target.isClaim();
                if (!isOwn && (node.isCut ? seenCut : seen).add(owner)) {
                    found(node, target, id, owner);
                }
                return last == null && budget.take(1);
            });
            if (last != null) {
                return;
            }
        }
    }

    private void found(Node node, Target target, LeaseId id, Owner owner) {
        boolean closes = owner.equals(asked.owner());
        WaitingRequest next = closes ? asked : locks.waitingOf(owner);
        if (next != null && next.arrival() <= latest) {
            Lease held = Objects.requireNonNull(locks.lease(id));
            Locks.Wait edge = new Locks.Wait(node.request, target, held);
            Node to = new Node(next, node, edge, node.isCut || locks.cutsDeadlocksIn(next.namespace()));
            if (!closes) {
                todo.add(to);
            } else if (node.isCut) {
                last = to;
            }
        }
    }

    /** See {@link Locks#waitsOf}. */
    static List<Locks.Wait> confirm(Locks locks, ClusterCommand.ResolveWaits.Cycle cycle) {
        List<Long> listed = cycle.requests();
        boolean isWhole = listed.size() == cycle.size();
        List<Locks.Wait> waits = new ArrayList<>();
        for (int i = 0; i < listed.size() - (isWhole ? 0 : 1); i++) {
            WaitingRequest request = locks.waitingAt(listed.get(i));
            WaitingRequest next = locks.waitingAt(listed.get((i + 1) % listed.size()));
            Locks.Wait wait = request == null || next == null ? null : waitFor(locks, request, next);
            if (wait == null) {
                return List.of();
            }
            waits.add(wait);
        }
        return !isWhole
                        || waits.stream()
                                .anyMatch(wait ->
                                        locks.cutsDeadlocksIn(wait.request().namespace()))
                ? waits
                : List.of();
    }

    /** The wait of a request for a lease of another request's owner, or null. */
    static Locks.@Nullable Wait waitFor(Locks locks, WaitingRequest request, WaitingRequest other) {
        for (Target target : request.targets()) {
            LeaseId held = target.isClaim()
                    ? locks.pools().of(request.namespace(), target).blockingClaimOf(other.owner())
                    : request.owner().equals(other.owner())
                            ? null
                            : locks.holdings().oneAgainst(other.owner(), request.namespace(), target);
            if (held != null) {
                return new Locks.Wait(request, target, locks.byId(held));
            }
        }
        return null;
    }
}
