package io.whatnot.core.state.lock;

import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the earlier requests that a lock request may overtake: those that wait for its owner, the <i>requester</i>.
 *
 * <p>Suppose that owner A holds /x, and B's request for /x and /y waits. Now A requests /y. In strict order of arrival, A would
 * wait behind B, which waits for A. So A may overtake B. The same is true if B waits for A only through other requests.
 *
 * <p>This class searches the wait-for graph. Its nodes are waiting requests, with two kinds of edges:
 *
 * <ul>
 *   <li>A <i>holder edge</i> leads to another owner with a conflicting lock, and on to that owner's waiting request. A claim has
 *       only holder edges, and only if its pool has size 1. Earlier claims wait for the same holders.
 *   <li>A <i>queue edge</i> leads to an earlier conflicting request of another owner. Only requests that arrived before the
 *       requester's have them. The edge is dropped if the later request may itself overtake the earlier one. That test uses
 *       the holder edges, and the queue edges of requests before the later one. So queue edges are resolved in order of arrival.
 * </ul>
 *
 * <p>{@link #waits} tries holder edges alone first, which is cheap and nearly always enough. Otherwise it collects the reachable
 * nodes, resolves their queue edges, and walks backwards from the requester. Later calls reuse the nodes and the results.
 *
 * <p>The search is iterative, because stack limits differ between replicas. When its {@link SearchBudget} is exceeded, it gives up
 * and returns false. So the order and the number of its steps decide grants, and must stay the same for a stored log.
 */
final class WaitSearch {
    private final Locks locks;
    private final WaitingRequest overtaking;
    private final Owner requester;
    private final long overtakingArrival;
    // Allocated lazily: most searches end at once and need none of these collections.
    private Map<Long, Node> nodes = Collections.emptyMap();
    /** The holder edges in reverse: for each owner, the requests that wait for its leases. */
    private Map<Owner, List<Node>> blockedByOwner = Collections.emptyMap();
    /** The explored nodes whose queue edges are not resolved yet. */
    private List<Node> unresolved = List.of();
    /** The arrival numbers of the requests known so far to wait for the requester. */
    private Set<Long> waiters = Collections.emptySet();

    private final SearchBudget budget;
    /** Whether any request can be waiting for the requester; null before the first call. */
    private @Nullable Boolean mayHaveWaiters;

    /** @param request the request that wants to overtake */
    WaitSearch(Locks locks, WaitingRequest request, SearchBudget budget) {
        this.locks = locks;
        this.budget = budget;
        this.overtaking = request;
        this.requester = request.owner();
        this.overtakingArrival = request.arrival();
    }

    private static final class Node {
        final WaitingRequest request;
        final TreeSet<Owner> holders = new TreeSet<>();
        /** Its queue edges, as arrival numbers. */
        final TreeSet<Long> ahead = new TreeSet<>();
        /** The nodes that have a resolved queue edge to this node. */
        final List<Node> behind = new ArrayList<>();

        boolean isExplored;

        Node(WaitingRequest request) {
            this.request = request;
        }

        long arrival() {
            return request.arrival();
        }
    }

    /** Whether the request waits for the requester, directly or indirectly. */
    boolean waits(WaitingRequest request) {
        if (mayHaveWaiters == null) {
            mayHaveWaiters = locks.rule().isPerhapsWaitedFor(overtaking);
        }
        if (mayHaveWaiters && nodes.isEmpty()) {
            nodes = new TreeMap<>();
            blockedByOwner = new TreeMap<>();
            unresolved = new ArrayList<>();
            waiters = new TreeSet<>();
        }
        if (!mayHaveWaiters) {
            return false;
        }
        Node from = node(request);
        if (waitsByHolderEdges(from)) {
            waiters.add(from.arrival());
            return true;
        }
        explore(from);
        if (!blockedByOwner.containsKey(requester) && !hasNode(locks.waitingOf(requester))) {
            return false; // no edge leads to the requester
        }
        resolveQueueEdges();
        return !budget.isExceeded() && waiters.contains(from.arrival());
    }

    private boolean hasNode(@Nullable WaitingRequest request) {
        return request != null && nodes.containsKey(request.arrival());
    }

    /** Returns the node of a request. A new node gets its holder edges here. */
    private Node node(WaitingRequest request) {
        Node known = nodes.get(request.arrival());
        if (known != null) {
            return known;
        }
        Node node = new Node(request);
        nodes.put(request.arrival(), node);
        if (!budget.takeFor(request)) {
            return node;
        }
        for (Target target : request.targets()) {
            locks.waitedFor(request.namespace(), target, budget, (id, owner) -> {
                if (!owner.equals(request.owner()) && node.holders.add(owner)) {
                    blockedByOwner
                            .computeIfAbsent(owner, unknown -> new ArrayList<>())
                            .add(node);
                }
                return budget.take(1);
            });
        }
        return node;
    }

    private boolean waitsByHolderEdges(Node from) {
        Set<Long> seen = new TreeSet<>();
        Deque<Node> todo = new ArrayDeque<>();
        todo.add(from);
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            if (node.holders.contains(requester) || waiters.contains(node.arrival())) {
                return true;
            }
            for (Owner owner : node.holders) {
                budget.take(1);
                WaitingRequest next = locks.waitingOf(owner);
                if (next != null && seen.add(next.arrival())) {
                    todo.add(node(next));
                }
            }
        }
        return false;
    }

    /** Finds all nodes that are reachable if no queue edge is dropped. */
    private void explore(Node from) {
        Deque<Node> todo = new ArrayDeque<>();
        todo.add(from);
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            if (node.isExplored) {
                continue;
            }
            node.isExplored = true;
            unresolved.add(node);
            for (Owner owner : node.holders) {
                WaitingRequest next = locks.waitingOf(owner);
                if (next != null) {
                    todo.add(node(next));
                }
            }
            if (node.arrival() < overtakingArrival) {
                findQueueEdges(node);
                for (long earlier : node.ahead) {
                    WaitingRequest next = locks.waitingAt(earlier);
                    if (next != null) {
                        todo.add(node(next));
                    }
                }
            }
        }
    }

    /** Records all possible queue edges of a node. */
    private void findQueueEdges(Node node) {
        WaitingRequest request = node.request;
        LockTree.Visitor<Long, Target> visitor = (places, mode) -> {
            Iterator<OrderedMap.Entry<Long, Target>> rest = places.iterator();
            while (rest.hasNext() && budget.take(1)) {
                long arrival = Queues.arrival(rest.next().key());
                if (arrival >= request.arrival()) {
                    break;
                }
                if (!locks.byArrival(arrival).owner().equals(request.owner())) {
                    node.ahead.add(arrival);
                }
            }
            return !budget.isExceeded();
        };
        for (Target target : request.locks()) {
            if (budget.allows(locks.queues().count(request.namespace(), target, request.arrival()))) {
                locks.queues().visitQueues(request.namespace(), target, visitor);
            }
        }
    }

    /** Drops the queue edges of requests that may overtake, then records which requests wait for the requester. */
    private void resolveQueueEdges() {
        unresolved.sort(Comparator.comparingLong(Node::arrival));
        for (Node node : unresolved) {
            Owner owner = node.request.owner();
            if (!node.ahead.isEmpty() && blockedByOwner.containsKey(owner)) {
                node.ahead.removeAll(waitersFor(owner, node.arrival()));
            }
            for (long earlier : node.ahead) {
                node(earlier).behind.add(node);
            }
        }
        Deque<Node> todo = new ArrayDeque<>();
        unresolved.stream().filter(this::waitsDirectly).forEach(todo::add);
        unresolved.clear();
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            if (waiters.add(node.arrival())) {
                todo.addAll(blockedByOwner.getOrDefault(node.request.owner(), List.of()));
                todo.addAll(node.behind);
                budget.take(todo.size());
            }
        }
    }

    /** Whether one edge of a resolved node leads to the requester, or to a request known to wait for the requester. */
    private boolean waitsDirectly(Node node) {
        if (node.holders.contains(requester)) {
            return true;
        }
        for (Owner owner : node.holders) {
            budget.take(1);
            WaitingRequest next = locks.waitingOf(owner);
            if (next != null && waiters.contains(next.arrival())) {
                return true;
            }
        }
        for (long earlier : node.ahead) {
            budget.take(1);
            if (waiters.contains(earlier) || node(earlier).request.owner().equals(requester)) {
                return true;
            }
        }
        return false;
    }

    /** The requests that wait for an owner, over holder edges and the resolved queue edges of earlier requests. */
    private Set<Long> waitersFor(Owner owner, long arrivedBefore) {
        Set<Long> found = new TreeSet<>();
        Deque<Node> todo = new ArrayDeque<>(blockedByOwner.getOrDefault(owner, List.of()));
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            budget.take(1);
            if (found.add(node.arrival())) {
                todo.addAll(blockedByOwner.getOrDefault(node.request.owner(), List.of()));
                for (Node behind : node.behind) {
                    if (behind.arrival() < arrivedBefore) {
                        todo.add(behind);
                    }
                }
            }
        }
        return found;
    }

    private Node node(long arrival) {
        Node node = nodes.get(arrival);
        if (node == null) {
            throw new IllegalStateException("request " + arrival + " was not looked at");
        }
        return node;
    }
}
