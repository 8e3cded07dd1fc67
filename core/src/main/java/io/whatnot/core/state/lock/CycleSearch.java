package io.whatnot.core.state.lock;

import io.whatnot.core.model.ClusterCommand.ResolveWaits;
import io.whatnot.core.model.ClusterCommand.ResolveWaits.Cycle;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Searches the whole wait-for graph of a published state. It finds the deadlocks, and the requests that may overtake, for which a
 * command had no {@link SearchBudget} left. The leader runs it away from the log's thread, and appends what it finds.
 * So nothing here is part of the rules of a feature level. PostgreSQL divides the work similarly, with a quick rule in
 * the queue and a later search of the graph.
 *
 * <p>A cycle without places in the {@link SearchGraph} is a deadlock. With places, a request may overtake if all requests
 * before it are in its strongly connected component, and that component waits for a lease of its owner.
 */
public final class CycleSearch {
    private final Locks locks;
    private final SearchGraph waits;
    private final Digraph graph;

    private CycleSearch(Locks locks) {
        this.locks = locks;
        this.waits = new SearchGraph(locks);
        this.graph = waits.graph();
    }

    /** The commands that resolve what it finds, each small enough for an entry. Unless there is none, search again after them. */
    public static List<ResolveWaits> search(Locks locks) {
        for (OrderedMap.Entry<Long, Boolean> each : locks.holdAndWait()) {
            WaitingRequest request = locks.byArrival(each.key());
            if (request.isClaim()
                    || locks.rule().isPerhapsWaitedFor(request.owner())) { // every cycle has such a request
                return new CycleSearch(locks).search();
            }
        }
        return List.of();
    }

    private List<ResolveWaits> search() {
        List<Cycle> deadlocks = deadlocks();
        return deadlocks.isEmpty() ? overtakers() : commands(deadlocks);
    }

    // ---- deadlocks

    private List<ResolveWaits> commands(List<Cycle> found) {
        List<ResolveWaits> commands = new ArrayList<>();
        for (int from = 0, to = 0; from < found.size(); from = to) {
            for (int named = 0; to < found.size() && named < ResolveWaits.REQUESTS_MAX; to++) {
                named += found.get(to).requests().stream()
                        .mapToInt(arrival -> locks.byArrival(arrival).weight())
                        .sum();
            }
            commands.add(new ResolveWaits(found.subList(from, to), List.of()));
        }
        return commands;
    }

    /** In each component, looks for the cycles between the oldest request that wants them broken and the others. */
    private List<Cycle> deadlocks() {
        int[] component = graph.components();
        Map<Integer, Integer> roots = new LinkedHashMap<>();
        for (int node = 0; node < waits.requestCount(); node++) {
            if (isCut(node)) {
                roots.putIfAbsent(component[node], node);
            }
        }
        SearchGraph.Paths paths = waits.paths(roots.values(), component);
        int[] fromRoot = paths.fromRoot();
        int[] toRoot = paths.toRoot();
        List<Cycle> found = new ArrayList<>();
        int room = 4 * waits.requestCount(); // cycles can overlap, and all of them together could take quadratic time
        BitSet skipped = new BitSet();
        for (int node = waits.requestCount() - 1; node >= 0 && room > 0; node--) {
            WaitingRequest request = waits.request(node);
            boolean isOwnDeadlock = request.isClaim() && DeadlockSearch.waitFor(locks, request, request) != null;
            if (!isOwnDeadlock && (fromRoot[node] == node || fromRoot[node] == Digraph.NONE || skipped.get(node))) {
                continue;
            }
            List<Integer> cycle = isOwnDeadlock ? List.of(node) : cycleThrough(node, fromRoot, toRoot);
            if (cycle.stream().anyMatch(this::isCut)) {
                cycle.forEach(skipped::set); // one failure may free them all
                found.add(listed(cycle));
                room -= cycle.size();
            }
        }
        return found;
    }

    private boolean isCut(int node) {
        return locks.cutsDeadlocksIn(waits.request(node).namespace());
    }

    /** Goes from a node towards its root, up to the path from that root to the node. Returns only the requests. */
    private List<Integer> cycleThrough(int start, int[] fromRoot, int[] toRoot) {
        List<Integer> back = new ArrayList<>();
        for (int node = start; fromRoot[node] != node; node = fromRoot[node]) {
            back.add(fromRoot[node]);
        }
        Set<Integer> onTheWay = new TreeSet<>(back);
        List<Integer> cycle = new ArrayList<>();
        int node = start;
        for (; !waits.isRequest(node) || !onTheWay.contains(node); node = toRoot[node]) {
            cycle.add(node);
        }
        for (int i = back.indexOf(node); i >= 0; i--) {
            cycle.add(back.get(i));
        }
        cycle.removeIf(each -> !waits.isRequest(each));
        return cycle;
    }

    private Cycle listed(List<Integer> cycle) {
        int youngest = cycle.indexOf(Collections.max(cycle));
        List<Long> listed = new ArrayList<>();
        for (int named = 0; listed.size() < cycle.size() && named < ResolveWaits.REQUESTS_MAX; ) {
            WaitingRequest request = waits.request(cycle.get((youngest + listed.size()) % cycle.size()));
            listed.add(request.arrival());
            named += request.weight();
        }
        return new Cycle(cycle.size(), listed);
    }

    // ---- overtakers

    private List<ResolveWaits> overtakers() {
        waits.addPlaces();
        int[] component = graph.components();
        Map<Integer, Integer> blockedGroups = groupsThatWaitWithin(component);
        BitSet leadsOut = leadingOut(component, blockedGroups.keySet());
        Map<Integer, List<Integer>> byComponent = new LinkedHashMap<>();
        for (int node : blockedGroups.keySet()) {
            if (!leadsOut.get(node) && isGrantableOrUndecided(waits.request(node))) {
                byComponent
                        .computeIfAbsent(component[node], _ -> new ArrayList<>())
                        .add(node);
            }
        }
        if (byComponent.isEmpty()) {
            return List.of();
        }
        Map<Integer, Integer> roots = new LinkedHashMap<>();
        for (int node = 0; node < waits.requestCount(); node++) {
            roots.putIfAbsent(component[node], node);
        }
        return prove(byComponent.values(), blockedGroups, waits.paths(roots.values(), component));
    }

    /** For each request whose owner a group of its own component waits for, such a group. */
    private Map<Integer, Integer> groupsThatWaitWithin(int[] component) {
        Map<Integer, Integer> groups = new TreeMap<>();
        for (int node = waits.requestCount(); node < waits.firstPlace(); node++) {
            int group = node;
            graph.forEachSuccessor(group, holder -> {
                if (component[holder] == component[group]) {
                    groups.putIfAbsent(holder, group);
                }
            });
        }
        return groups;
    }

    /** The places, and those of the requests, that have an earlier request outside their component. */
    private BitSet leadingOut(int[] component, Set<Integer> requests) {
        BitSet leadsOut = new BitSet();
        // A place leads only to earlier nodes.
        IntStream.concat(
                        IntStream.range(waits.firstPlace(), graph.size()),
                        requests.stream().mapToInt(node -> node))
                .forEach(node -> graph.forEachSuccessor(node, next -> {
                    if (!waits.isGroup(next)
                            && (component[next] != component[node] || (waits.isPlace(next) && leadsOut.get(next)))) {
                        leadsOut.set(node);
                    }
                }));
        return leadsOut;
    }

    /** Each component gets its own commands, so that a change in one does not void the result for another. */
    private List<ResolveWaits> prove(
            Collection<List<Integer>> components, Map<Integer, Integer> blockedGroups, SearchGraph.Paths paths) {
        List<ResolveWaits> commands = new ArrayList<>();
        long room = 4L * graph.size(); // the proofs of a component overlap, and could take quadratic time
        for (List<Integer> overtakers : components) {
            int next = 0;
            do {
                OvertakingProof proof = new OvertakingProof(waits, paths);
                int first = next;
                while (next < overtakers.size()
                        && proof.add(
                                overtakers.get(next),
                                Objects.requireNonNull(blockedGroups.get(overtakers.get(next))))) {
                    next++;
                }
                room -= proof.work();
                if (next == first) {
                    next++; // its proof is too long, so it keeps its place
                } else {
                    commands.add(proof.command());
                }
            } while (next < overtakers.size() && room > 0);
        }
        return commands;
    }

    /** This graph has the edges of requests that overtake too. So where {@link WaitSearch} can decide, it does. */
    private boolean isGrantableOrUndecided(WaitingRequest request) {
        SearchBudget budget = new SearchBudget(locks);
        return !request.isClaim() && (!locks.rule().mustWait(request, budget) || budget.isExceeded());
    }
}
