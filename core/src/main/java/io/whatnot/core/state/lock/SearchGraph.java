package io.whatnot.core.state.lock;

import io.whatnot.core.model.ClusterCommand.ResolveWaits;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The whole wait-for graph of a published state.
 *
 * <p>A thousand requests that wait for a thousand holders would need a million edges. So edges go through nodes that
 * stand for many, and the graph is about as large as the state. Its nodes are, in this order:
 *
 * <ul>
 *   <li>The <b>requests</b>, in order of arrival.
 *   <li>A <b>group</b> for each queue or pool. Its requests lead there, and it leads to the requests of the owners that
 *       block it.
 *   <li>After {@link #addPlaces}, each <b>place</b> in a queue, which leads to its request and to the place before it. A
 *       request leads to the last earlier place of each conflicting queue.
 * </ul>
 */
final class SearchGraph {
    /** For each node, its neighbour on a shortest path from and to the root of its component. */
    @SuppressWarnings("ArrayRecordComponent")
    record Paths(int[] fromRoot, int[] toRoot) {}

    private record Edge(int group, int holder) {}

    private final Locks locks;
    private final Digraph graph = new Digraph();
    private final List<WaitingRequest> requests = new ArrayList<>();
    private final Map<Edge, LeaseId> leases = new LinkedHashMap<>();
    private final int firstPlace;

    SearchGraph(Locks locks) {
        this.locks = locks;
        for (OrderedMap.Entry<Long, WaitingRequest> request : locks.waiting()) {
            requests.add(request.value());
            graph.addNode();
        }
        addGroups();
        this.firstPlace = graph.size();
    }

    Digraph graph() {
        return graph;
    }

    int requestCount() {
        return requests.size();
    }

    int firstPlace() {
        return firstPlace;
    }

    WaitingRequest request(int node) {
        return requests.get(node);
    }

    boolean isRequest(int node) {
        return node < requests.size();
    }

    boolean isGroup(int node) {
        return !isRequest(node) && !isPlace(node);
    }

    boolean isPlace(int node) {
        return node >= firstPlace;
    }

    /** A lease that makes a group wait for the owner of a request. */
    ResolveWaits.Hold holdOf(int group, int holder) {
        LeaseId lease = Objects.requireNonNull(leases.get(new Edge(group, holder)));
        return new ResolveWaits.Hold(lease, requests.get(holder).arrival());
    }

    Paths paths(Collection<Integer> roots, int[] component) {
        return new Paths(graph.shortestPaths(roots, component), graph.reversed().shortestPaths(roots, component));
    }

    private void addGroups() {
        Map<Object, Integer> groups = new LinkedHashMap<>();
        for (int node = 0; node < requests.size(); node++) {
            int holder = node;
            locks.holdings().visit(requests.get(holder).owner(), (lease, namespace, held) -> {
                for (Object blocked : blockedBy(namespace, held)) {
                    int group = groups.computeIfAbsent(blocked, unknown -> graph.addNode());
                    if (leases.putIfAbsent(new Edge(group, holder), lease) == null) {
                        graph.addEdge(group, holder);
                    }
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

    void addPlaces() {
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
}
