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
 * Finds out which earlier requests wait, directly or through others, for the owner of a request.
 *
 * <p>A waiting request has two kinds of edges. Held edges lead to the owners of conflicting locks. Queue edges ({@code
 * line}) lead to earlier conflicting requests. A claim has edges only if its pool has size 1, and only to the holders,
 * because earlier claims wait for the same holders. A queue edge is dropped if the earlier request waits for the later
 * request's owner. That test uses the held edges, and the queue edges of requests before the later one. So queue edges
 * are settled in order of arrival.
 *
 * <p>A search caches its results, so it explores each conflicting request once. It tries held edges alone first, which
 * is cheap and nearly always enough.
 *
 * <p>The search is iterative, because stack limits differ between nodes. When its {@link SearchBudget} is exceeded, it
 * gives up and returns false.
 */
final class WaitSearch {
    private final Locks locks;
    private final WaitingRequest asked;
    private final Owner goal;
    private final long before;
    // Allocated lazily: most searches end at once and need none of these collections.
    private Map<Long, Node> nodes = Collections.emptyMap();
    /** For each owner, the requests that wait for its leases. */
    private Map<Owner, List<Node>> waitingForHeld = Collections.emptyMap();
    /** The nodes whose queue edges are found but not settled. */
    private List<Node> unsettled = List.of();
    /** The requests known so far to wait for the goal. */
    private Set<Long> waiters = Collections.emptySet();

    private final SearchBudget budget;
    /** Whether any request can be waiting for the goal; null before the first call. */
    private @Nullable Boolean isWorthwhile;

    /** Searches for requests that wait for this request's owner, over held edges and earlier requests' queue edges. */
    WaitSearch(Locks locks, WaitingRequest request, SearchBudget budget) {
        this.locks = locks;
        this.budget = budget;
        this.asked = request;
        this.goal = request.owner();
        this.before = request.arrival();
    }

    private static final class Node {
        final WaitingRequest request;
        final TreeSet<Owner> heldBy = new TreeSet<>();
        final TreeSet<Long> line = new TreeSet<>();
        /** The nodes that have a settled queue edge to this node. */
        final List<Node> behind = new ArrayList<>();

        boolean isExplored;

        Node(WaitingRequest request) {
            this.request = request;
        }

        long arrival() {
            return request.arrival();
        }
    }

    /** Whether the request waits for the goal, directly or indirectly. */
    boolean waits(WaitingRequest request) {
        if (isWorthwhile == null) {
            isWorthwhile = locks.rule().isPerhapsWaitedFor(asked);
        }
        if (isWorthwhile && nodes.isEmpty()) {
            nodes = new TreeMap<>();
            waitingForHeld = new TreeMap<>();
            unsettled = new ArrayList<>();
            waiters = new TreeSet<>();
        }
        if (!isWorthwhile) {
            return false;
        }
        Node from = node(request);
        if (waitsByWhatIsHeld(from)) {
            waiters.add(from.arrival());
            return true;
        }
        explore(from);
        if (!waitingForHeld.containsKey(goal) && !isFound(locks.waitingOf(goal))) {
            return false;
        }
        settle();
        return !budget.isExceeded() && waiters.contains(from.arrival());
    }

    private boolean isFound(@Nullable WaitingRequest request) {
        return request != null && nodes.containsKey(request.arrival());
    }

    private Node node(WaitingRequest request) {
        Node known = nodes.get(request.arrival());
        if (known != null) {
            return known;
        }
        Node node = new Node(request);
        nodes.put(request.arrival(), node);
        for (Target target : request.targets()) {
            locks.waitedFor(request.namespace(), target, budget, (id, owner) -> {
                if (!owner.equals(request.owner()) && node.heldBy.add(owner)) {
                    waitingForHeld
                            .computeIfAbsent(owner, unknown -> new ArrayList<>())
                            .add(node);
                }
                return budget.take(1);
            });
        }
        return node;
    }

    private boolean waitsByWhatIsHeld(Node from) {
        Set<Long> seen = new TreeSet<>();
        Deque<Node> todo = new ArrayDeque<>();
        todo.add(from);
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            if (node.heldBy.contains(goal) || waiters.contains(node.arrival())) {
                return true;
            }
            for (Owner owner : node.heldBy) {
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
            unsettled.add(node);
            for (Owner owner : node.heldBy) {
                WaitingRequest next = locks.waitingOf(owner);
                if (next != null) {
                    todo.add(node(next));
                }
            }
            if (node.arrival() < before) {
                findLine(node);
                for (long earlier : node.line) {
                    WaitingRequest next = locks.waitingAt(earlier);
                    if (next != null) {
                        todo.add(node(next));
                    }
                }
            }
        }
    }

    /** Records all possible queue edges of a node. */
    private void findLine(Node node) {
        WaitingRequest request = node.request;
        LockTree.Visitor<Long, Target> visitor = (places, mode) -> {
            Iterator<OrderedMap.Entry<Long, Target>> rest = places.iterator();
            while (rest.hasNext() && budget.take(1)) {
                long arrival = Queues.arrival(rest.next().key());
                if (arrival >= request.arrival()) {
                    break;
                }
                if (!locks.byArrival(arrival).owner().equals(request.owner())) {
                    node.line.add(arrival);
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

    /** Drops invalid queue edges in order of arrival, then records which requests wait for the goal. */
    private void settle() {
        unsettled.sort(Comparator.comparing(Node::arrival));
        for (Node node : unsettled) {
            Owner owner = node.request.owner();
            if (!node.line.isEmpty() && waitingForHeld.containsKey(owner)) {
                node.line.removeAll(waitersFor(owner, node.arrival()));
            }
            for (long earlier : node.line) {
                node(earlier).behind.add(node);
            }
        }
        Deque<Node> todo = new ArrayDeque<>();
        unsettled.stream().filter(this::waitsDirectly).forEach(todo::add);
        unsettled.clear();
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            if (waiters.add(node.arrival())) {
                todo.addAll(waitingForHeld.getOrDefault(node.request.owner(), List.of()));
                todo.addAll(node.behind);
                budget.take(todo.size());
            }
        }
    }

    /** Whether a settled node waits for the goal, or for a request known to wait for the goal. */
    private boolean waitsDirectly(Node node) {
        if (node.heldBy.contains(goal)) {
            return true;
        }
        for (Owner owner : node.heldBy) {
            budget.take(1);
            WaitingRequest next = locks.waitingOf(owner);
            if (next != null && waiters.contains(next.arrival())) {
                return true;
            }
        }
        for (long earlier : node.line) {
            budget.take(1);
            if (waiters.contains(earlier) || node(earlier).request.owner().equals(goal)) {
                return true;
            }
        }
        return false;
    }

    /** The requests that wait for an owner, over held edges and the settled queue edges of earlier requests. */
    private Set<Long> waitersFor(Owner owner, long arrivedBefore) {
        Set<Long> found = new TreeSet<>();
        Deque<Node> todo = new ArrayDeque<>(waitingForHeld.getOrDefault(owner, List.of()));
        while (!todo.isEmpty() && !budget.isExceeded()) {
            Node node = todo.remove();
            budget.take(1);
            if (found.add(node.arrival())) {
                todo.addAll(waitingForHeld.getOrDefault(node.request.owner(), List.of()));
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
