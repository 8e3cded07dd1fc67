package io.whatnot.core.state.lock;

import io.whatnot.core.model.ClusterCommand.ResolveWaits;
import io.whatnot.core.model.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Collects the overtakers of one component of a {@link SearchGraph}, with the waits that justify them.
 *
 * <p>Each earlier request has a path to the root of the component, and the root has one to the overtaker's owner. An edge
 * lasts as long as its two requests wait and its lease is held. The earlier request itself needs no mention: if it stops
 * waiting, nobody overtakes it. So the proof stays short, however many requests are queued behind the same one.
 */
final class OvertakingProof {
    private final SearchGraph waits;
    private final SearchGraph.Paths paths;

    private final List<Long> overtakers = new ArrayList<>();
    private final Set<Long> requests = new LinkedHashSet<>();
    private final Set<ResolveWaits.Hold> holds = new LinkedHashSet<>();

    private final Set<Integer> provenFromRoot = new LinkedHashSet<>();
    private final Set<Integer> provenToRoot = new LinkedHashSet<>();
    private final Set<Integer> places = new LinkedHashSet<>();

    /** The sizes of {@link #requests} and {@link #holds} after the last overtaker that has fitted. */
    private int requestCount;

    private int holdCount;
    private int overtakersWeight;

    OvertakingProof(SearchGraph waits, SearchGraph.Paths paths) {
        this.waits = waits;
        this.paths = paths;
    }

    /**
     * Adds an overtaker if it fits into the command. If not, add no other.
     *
     * @param group waits for a lease of the overtaker's owner
     */
    boolean add(int overtaker, int group) {
        if (overtakersWeight >= ResolveWaits.REQUESTS_MAX) {
            return false;
        }
        holds.add(waits.holdOf(group, overtaker));
        proveFromRoot(group);
        proveEarlierRequests(overtaker);
        if (requests.size() + holds.size() > ResolveWaits.PROOF_MAX) {
            return false;
        }
        overtakers.add(waits.request(overtaker).arrival());
        overtakersWeight += waits.request(overtaker).weight();
        requestCount = requests.size();
        holdCount = holds.size();
        return true;
    }

    private void proveFromRoot(int end) {
        int[] before = paths.fromRoot();
        for (int node = end; before[node] != node && provenFromRoot.add(node); node = before[node]) {
            relyOn(before[node]);
            relyOnEdge(before[node], node);
        }
    }

    private void proveEarlierRequests(int overtaker) {
        Deque<Integer> todo = new ArrayDeque<>(List.of(overtaker));
        while (!todo.isEmpty()) {
            waits.graph().forEachSuccessor(todo.remove(), next -> {
                if (waits.isRequest(next)) {
                    proveToRoot(next);
                } else if (waits.isPlace(next) && places.add(next)) {
                    todo.add(next);
                }
            });
        }
    }

    private void proveToRoot(int start) {
        int[] after = paths.toRoot();
        for (int node = start; after[node] != node && provenToRoot.add(node); node = after[node]) {
            relyOnEdge(node, after[node]);
            relyOn(after[node]);
        }
    }

    private void relyOn(int node) {
        if (waits.isRequest(node)) {
            requests.add(waits.request(node).arrival());
        }
    }

    private void relyOnEdge(int from, int to) {
        if (waits.isGroup(from)) {
            holds.add(waits.holdOf(from, to));
        }
    }

    /** How many nodes it has visited. */
    int work() {
        return provenFromRoot.size() + provenToRoot.size() + places.size();
    }

    ResolveWaits command() {
        return new ResolveWaits(
                List.of(),
                overtakers,
                requests.stream().limit(requestCount).toList(),
                holds.stream().limit(holdCount).toList());
    }

    /** Checks the proof of a command against a later state. */
    static void forEachProven(Locks locks, ResolveWaits found, Consumer<WaitingRequest> grant) {
        if (!found.stillWaiting().stream().allMatch(arrival -> locks.waitingAt(arrival) != null)
                || !found.stillHeld().stream().allMatch(hold -> stillBlocks(locks, hold))) {
            return;
        }
        Set<Long> reliedOn = new LinkedHashSet<>(found.stillWaiting());
        for (long arrival : found.overtakers()) {
            WaitingRequest request = locks.waitingAt(arrival);
            if (request != null
                    && !request.isClaim()
                    && !locks.isHeldAgainst(request.namespace(), request.targets(), request.owner())) {
                grant.accept(request);
                if (reliedOn.contains(arrival)) {
                    return;
                }
            }
        }
    }

    private static boolean stillBlocks(Locks locks, ResolveWaits.Hold hold) {
        Lease lease = locks.lease(hold.lease());
        WaitingRequest request = locks.waitingAt(hold.request());
        if (lease == null || request == null || !lease.owner().equals(request.owner())) {
            return false;
        }
        Target held = lease.targets().get(0);
        return !held.isClaim() || locks.pools().of(lease.namespace(), held).isOfOne();
    }
}
