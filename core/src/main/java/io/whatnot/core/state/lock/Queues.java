package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Waiting requests for locks, by their paths. A request is in the queue of each of its targets. For the sake of prefixes,
 * it is also in one queue at each ancestor, which has all targets of its mode below that path.
 *
 * <p>So the requests that conflict with a target are exactly those in O(depth) queues. All methods cost that much, apart
 * from what a visitor looks at. A queue is sorted by <i>place</i>: the arrival number, and then the index of the target.
 */
final class Queues {
    /** Stands for no request; it is later than any that waits. */
    static final long NONE = WaitingRequest.NOT_ARRIVED;

    private static final int PLACES = LeaseCommand.TARGETS_MAX;

    final LockTree<Long, Target> tree;

    Queues(Edit edit) {
        this.tree = new LockTree<>(edit, true);
    }

    Queues(Queues from, Edit edit) {
        this.tree = new LockTree<>(from.tree, edit);
    }

    /** Names the queue for a target or, if {@code isBelow}, the queue for all targets of this mode below that prefix. */
    record Queue(String namespace, Target target, boolean isBelow) {}

    /** The queues that a request is in; none for a claim. */
    static Set<Queue> of(WaitingRequest request) {
        Set<Queue> queues = new LinkedHashSet<>();
        for (Target target : request.locks()) {
            queues.add(new Queue(request.namespace(), target, false));
            for (int depth = 0; depth < target.path().depth(); depth++) {
                Target above = new Target(target.path().ancestor(depth), Scope.PREFIX, target.mode());
                queues.add(new Queue(request.namespace(), above, true));
            }
        }
        return queues;
    }

    /** Adds or removes a request. Ignores a claim. */
    void note(WaitingRequest request, boolean ends) {
        List<Target> targets = request.locks();
        for (int i = 0; i < targets.size(); i++) {
            tree.set(request.namespace(), targets.get(i), request.arrival() * PLACES + i, ends ? null : targets.get(i));
        }
    }

    /** The queues that conflict with a target and are not empty, from the root down. */
    List<Queue> against(String namespace, Target target) {
        List<Queue> found = new ArrayList<>(2);
        tree.visitDownTo(
                namespace,
                target,
                true,
                (places, mode) -> found.add(new Queue(
                        namespace, Objects.requireNonNull(places.first()).value(), false)));
        visitBelow(
                namespace,
                target,
                (places, mode) -> found.add(new Queue(namespace, new Target(target.path(), Scope.PREFIX, mode), true)));
        return found;
    }

    /** The first arrival in a queue after the given one, or {@link #NONE}. */
    long next(Queue queue, long after) {
        Target target = queue.target();
        LockTree.Node<Long, Target> node = tree.node(queue.namespace(), target.mode(), target.path());
        return node == null ? NONE : next(queue.isBelow() ? node.below() : node.at(target.scope()), after);
    }

    private static long next(OrderedMap<Long, Target> places, long after) {
        OrderedMap.Entry<Long, Target> next = places.higher(after * PLACES + PLACES - 1);
        return next == null ? NONE : next.key() / PLACES;
    }

    /** The first arrival after the given one that conflicts with a target, or {@link #NONE}. */
    long nextAgainst(String namespace, Target target, long after) {
        Earliest earliest = new Earliest(after);
        visitQueues(namespace, target, earliest);
        return earliest.arrival;
    }

    /**
     * The first arrival that conflicts with every request in a queue, or {@link #NONE}. All later requests in that queue
     * wait behind it, unless they overtake.
     */
    long blocking(Queue queue) {
        if (!queue.isBelow()) {
            return nextAgainst(queue.namespace(), queue.target(), 0);
        }
        Earliest earliest = new Earliest(0);
        tree.visitDownTo(queue.namespace(), queue.target(), false, earliest);
        return earliest.arrival;
    }

    private static final class Earliest implements LockTree.Visitor<Long, Target> {
        private final long after;
        private long arrival = NONE;

        Earliest(long after) {
            this.after = after;
        }

        @Override
        public boolean visit(OrderedMap<Long, Target> places, Mode mode) {
            arrival = Math.min(arrival, next(places, after));
            return true;
        }
    }

    /** Visits the earlier arrivals that conflict with a target, some perhaps twice; returns false if the visitor stopped. */
    boolean visit(String namespace, Target target, long before, LongPredicate visitor) {
        return visitQueues(namespace, target, (places, mode) -> {
            for (OrderedMap.Entry<Long, Target> place : places) {
                if (arrival(place.key()) >= before) {
                    break;
                }
                if (!visitor.test(arrival(place.key()))) {
                    return false;
                }
            }
            return true;
        });
    }

    static long arrival(long place) {
        return place / PLACES;
    }

    /** How many targets of earlier requests conflict with a target. */
    long count(String namespace, Target target, long before) {
        long[] count = new long[1];
        visitQueues(namespace, target, (places, mode) -> {
            count[0] += places.rank(before * PLACES);
            return true;
        });
        return count[0];
    }

    /** How many requests wait at exactly this path, with any scope and mode. */
    int lengthAt(String namespace, AbsolutePath path) {
        int length = 0;
        for (Mode mode : Mode.values()) {
            LockTree.Node<Long, Target> node = tree.node(namespace, mode, path);
            length += node == null
                    ? 0
                    : node.at(Scope.ELEMENT).size() + node.at(Scope.PREFIX).size();
        }
        return length;
    }

    /** Visits the places of each queue that conflicts with a target. */
    boolean visitQueues(String namespace, Target target, LockTree.Visitor<Long, Target> visitor) {
        return tree.visitDownTo(namespace, target, true, visitor) && visitBelow(namespace, target, visitor);
    }

    private boolean visitBelow(String namespace, Target target, LockTree.Visitor<Long, Target> visitor) {
        return target.scope() == Scope.ELEMENT
                || (visitBelow(namespace, target.path(), Mode.EXCLUSIVE, visitor)
                        && (target.mode() == Mode.SHARED
                                || visitBelow(namespace, target.path(), Mode.SHARED, visitor)));
    }

    private boolean visitBelow(String namespace, AbsolutePath path, Mode mode, LockTree.Visitor<Long, Target> visitor) {
        LockTree.Node<Long, Target> node = tree.node(namespace, mode, path);
        return node == null || node.below().isEmpty() || visitor.visit(node.below(), mode);
    }
}
