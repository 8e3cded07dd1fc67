package io.whatnot.core.state.lock;

import io.whatnot.core.model.ClusterCommand.ResolveWaits;
import io.whatnot.core.model.ClusterCommand.ResolveWaits.Cycle;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Searches the whole wait-for graph of a published state. It finds the deadlocks, and the requests that may overtake, for which a
 * command had no {@link SearchBudget} left. The leader runs it away from the log's thread, and appends what it finds.
 * So nothing here is part of the rules of a feature level. PostgreSQL divides the work similarly, with a quick rule in
 * the queue and a later search of the graph.
 *
 * <p>A thousand requests that wait for a thousand holders would need a million edges. So edges go through nodes that
 * stand for groups, and the graph is about as large as the state:
 *
 * <ul>
 *   <li>A queue or pool has a node. Its requests lead there, and it leads to the requests of the owners that block it.
 *   <li>Each place in a queue has a node, which leads to its request and to the place before it. A request leads to the
 *       last earlier place of each conflicting queue.
 * </ul>
 *
 * <p>A cycle of the first kind of edges is a deadlock. With both kinds, a request may overtake if all requests before it
 * are in its strongly connected component, and that component waits for a lease of its owner.
 */
public final class CycleSearch {
    private final Locks locks;
    private final Digraph graph = new Digraph();

    /** In order of arrival. These are the first nodes. */
    private final List<WaitingRequest> requests = new ArrayList<>();

    private CycleSearch(Locks locks) {
        this.locks = locks;
        for (OrderedMap.Entry<Long, WaitingRequest> request : locks.waiting()) {
            requests.add(request.value());
            graph.addNode();
        }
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
        addEdgesToHolders();
        List<Cycle> deadlocks = deadlocks();
        return deadlocks.isEmpty()
                ? commands(overtakers(), arrival -> 1, part -> new ResolveWaits(List.of(), part))
                : commands(deadlocks, cycle -> cycle.requests().size(), part -> new ResolveWaits(part, List.of()));
    }

    private static <T> List<ResolveWaits> commands(
            List<T> found, ToIntFunction<T> requests, Function<List<T>, ResolveWaits> command) {
        List<ResolveWaits> commands = new ArrayList<>();
        for (int from = 0, to = 0; from < found.size(); from = to) {
            for (int named = 0; to < found.size() && named < ResolveWaits.REQUESTS_MAX; to++) {
                named += requests.applyAsInt(found.get(to));
            }
            commands.add(command.apply(found.subList(from, to)));
        }
        return commands;
    }

    private void addEdgesToHolders() {
        Map<Object, Integer> groups = new LinkedHashMap<>();
        for (int node = 0; node < requests.size(); node++) {
            int holder = node;
            locks.holdings().visit(requests.get(holder).owner(), (lease, namespace, held) -> {
                for (Object blocked : blockedBy(namespace, held)) {
                    graph.addEdge(groups.computeIfAbsent(blocked, unknown -> graph.addNode()), holder);
                }
                return true;
            });
        }
        for (int node = 0; node < requests.size(); node++) {
            WaitingRequest request = requests.get(node);
            for (Object joined : request.isClaim() ? List.of(poolOf(request)) : Queues.of(request)) {
                Integer group = groups.get(joined);
                if (group != null) {
                    graph.addEdge(node, group);
                }
            }
        }
    }

    /** The queues, or the pool, whose requests all wait for a held target. */
    private List<?> blockedBy(String namespace, Target held) {
        if (!held.isClaim()) {
            return locks.queues().against(namespace, held);
        }
        return locks.pools().of(namespace, held).isOfOne() ? List.of(Pools.placeOf(namespace, held)) : List.of();
    }

    private static Pools.Place poolOf(WaitingRequest claim) {
        return Pools.placeOf(claim.namespace(), claim.targets().get(0));
    }

    // ---- deadlocks

    /** In each component, looks for the cycles between the oldest request that wants them broken and the others. */
    private List<Cycle> deadlocks() {
        int[] component = graph.components();
        Map<Integer, Integer> roots = new LinkedHashMap<>();
        for (int node = 0; node < requests.size(); node++) {
            if (isCut(node)) {
                roots.putIfAbsent(component[node], node);
            }
        }
        int[] fromRoot = graph.shortestPaths(roots.values(), component);
        int[] toRoot = graph.reversed().shortestPaths(roots.values(), component);
        List<Cycle> found = new ArrayList<>();
        int room = 4 * requests.size(); // cycles can overlap, and all of them together could take quadratic time
        BitSet skipped = new BitSet();
        for (int node = requests.size() - 1; node >= 0 && room > 0; node--) {
            WaitingRequest request = requests.get(node);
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
        return locks.cutsDeadlocksIn(requests.get(node).namespace());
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
        for (; node >= requests.size() || !onTheWay.contains(node); node = toRoot[node]) {
            cycle.add(node);
        }
        for (int i = back.indexOf(node); i >= 0; i--) {
            cycle.add(back.get(i));
        }
        cycle.removeIf(each -> each >= requests.size());
        return cycle;
    }

    private Cycle listed(List<Integer> cycle) {
        int youngest = cycle.indexOf(Collections.max(cycle));
        return new Cycle(
                cycle.size(),
                IntStream.range(0, Math.min(cycle.size(), ResolveWaits.REQUESTS_MAX))
                        .mapToObj(i -> requests.get(cycle.get((youngest + i) % cycle.size()))
                                .arrival())
                        .toList());
    }

    // ---- overtakers

    private List<Long> overtakers() {
        int firstPlace = graph.size();
        addEdgesToEarlierRequests();
        int[] component = graph.components();
        BitSet waitedFor = new BitSet();
        for (int node = requests.size(); node < firstPlace; node++) {
            int group = node;
            graph.forEachSuccessor(group, holder -> {
                if (component[holder] == component[group]) {
                    waitedFor.set(holder);
                }
            });
        }
        // The requests and places that lead out of their component. A place leads only to earlier nodes.
        BitSet leadsOut = new BitSet();
        IntStream.concat(IntStream.range(firstPlace, graph.size()), waitedFor.stream())
                .forEach(node -> graph.forEachSuccessor(node, next -> {
                    boolean isGroup = next >= requests.size() && next < firstPlace;
                    if (!isGroup
                            && (component[next] != component[node] || (next >= firstPlace && leadsOut.get(next)))) {
                        leadsOut.set(node);
                    }
                }));
        waitedFor.andNot(leadsOut);
        return waitedFor.stream()
                .mapToObj(requests::get)
                .filter(this::isGrantableOrUndecided)
                .map(WaitingRequest::arrival)
                .toList();
    }

    private void addEdgesToEarlierRequests() {
        // Only queues that conflict with some request need places.
        Map<Queues.Queue, Integer> lastPlaces = new LinkedHashMap<>();
        requests.forEach(request -> against(request).forEach(queue -> lastPlaces.put(queue, Digraph.NONE)));
        for (int node = 0; node < requests.size(); node++) {
            for (Queues.Queue queue : against(requests.get(node))) {
                int last = lastPlaces.getOrDefault(queue, Digraph.NONE);
                if (last != Digraph.NONE) {
                    graph.addEdge(node, last);
                }
            }
            for (Queues.Queue queue : Queues.of(requests.get(node))) {
                Integer last = lastPlaces.get(queue);
                if (last != null) {
                    int place = graph.addNode();
                    graph.addEdge(place, node);
                    if (last != Digraph.NONE) {
                        graph.addEdge(place, last);
                    }
                    lastPlaces.put(queue, place);
                }
            }
        }
    }

    private List<Queues.Queue> against(WaitingRequest request) {
        List<Queues.Queue> queues = new ArrayList<>();
        request.locks().forEach(target -> queues.addAll(locks.queues().against(request.namespace(), target)));
        return queues;
    }

    /** This graph has the edges of requests that overtake too. So where {@link WaitSearch} can decide, it does. */
    private boolean isGrantableOrUndecided(WaitingRequest request) {
        SearchBudget budget = new SearchBudget(locks);
        return !request.isClaim() && (!locks.rule().mustWait(request, budget) || budget.isExceeded());
    }
}
