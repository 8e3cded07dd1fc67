package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * The locks and waiting requests at a path, with a summary of those below it. With the counts, a conflict check costs
 * the depth of the path, not the size of the subtree. They are counted intention locks, as in Gray's multi-granularity
 * locking (1976). A node exists while there is a lock or request at or below it.
 *
 * <p>The edit that created a node changes it in place; any other edit copies it.
 *
 * <p>Another owner holds a lock below a prefix if there are more conflicting locks than the requesting owner holds.
 */
final class LockNode {
    private static final OrderedMap<String, LockNode> NO_CHILDREN = OrderedMap.empty(SubPath::compareNames);

    private final Edit edit;
    private ByKind<LeaseId, Owner> held = ByKind.empty();
    private ByKind<Long, Target> queue = ByKind.empty();
    private int exclusiveBelow;
    private int sharedBelow;
    private OrderedMap<Place, Target> exclusiveQueueBelow = OrderedMap.empty();
    private OrderedMap<Place, Target> sharedQueueBelow = OrderedMap.empty();
    private OrderedMap<String, LockNode> children = NO_CHILDREN;

    private LockNode(Edit edit) {
        this.edit = edit;
    }

    private LockNode own(Edit edit) {
        if (this.edit == edit) {
            return this;
        }
        LockNode copy = new LockNode(edit);
        copy.held = held;
        copy.queue = queue;
        copy.exclusiveBelow = exclusiveBelow;
        copy.sharedBelow = sharedBelow;
        copy.exclusiveQueueBelow = exclusiveQueueBelow;
        copy.sharedQueueBelow = sharedQueueBelow;
        copy.children = children;
        return copy;
    }

    /** Identifies a target of a waiting request, by the request's arrival and the target's index. */
    record Place(long arrival, int target) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int byArrival = Long.compare(arrival, other.arrival);
            return byArrival != 0 ? byArrival : Integer.compare(target, other.target);
        }
    }

    /** Adds or removes a held or awaited target, at its node and at that node's ancestors. */
    sealed interface Step {
        /** The target to add or remove. */
        Target target();

        /** Changes the node at the target's own path. */
        void changeAt(LockNode node);

        /** Changes an ancestor, whose children are already updated. */
        void changeAbove(LockNode node);

        /** Adds or removes a target of a lease. */
        record Hold(Target target, LeaseId lease, Owner owner, boolean ends) implements Step {
            @Override
            public void changeAt(LockNode node) {
                node.held = ends
                        ? node.held.without(node.edit, target.scope(), target.mode(), lease)
                        : node.held.with(node.edit, target.scope(), target.mode(), lease, owner);
            }

            @Override
            public void changeAbove(LockNode node) {
                int more = ends ? -1 : 1;
                if (target.mode() == Mode.EXCLUSIVE) {
                    node.exclusiveBelow += more;
                } else {
                    node.sharedBelow += more;
                }
            }
        }

        /** Adds or removes a target of a waiting request. */
        record Wait(Target target, Place place, boolean ends) implements Step {
            @Override
            public void changeAt(LockNode node) {
                node.queue = ends
                        ? node.queue.without(node.edit, target.scope(), target.mode(), place.arrival)
                        : node.queue.with(node.edit, target.scope(), target.mode(), place.arrival, target);
            }

            @Override
            public void changeAbove(LockNode node) {
                if (target.mode() == Mode.EXCLUSIVE) {
                    node.exclusiveQueueBelow = changed(node.edit, node.exclusiveQueueBelow);
                } else {
                    node.sharedQueueBelow = changed(node.edit, node.sharedQueueBelow);
                }
            }

            private OrderedMap<Place, Target> changed(Edit edit, OrderedMap<Place, Target> line) {
                return ends ? line.remove(edit, place) : line.put(edit, place, target);
            }
        }
    }

    /** Applies the step and returns the new tree; null if it is empty. */
    static @Nullable LockNode apply(Edit edit, @Nullable LockNode node, Step step) {
        return apply(edit, node, step, 0);
    }

    private static @Nullable LockNode apply(Edit edit, @Nullable LockNode node, Step step, int depth) {
        LockNode own = node == null ? new LockNode(edit) : node.own(edit);
        AbsolutePath path = step.target().path();
        if (depth == path.depth()) {
            step.changeAt(own);
        } else {
            own.children = own.children.update(edit, path.section(depth), child -> apply(edit, child, step, depth + 1));
            step.changeAbove(own);
        }
        return own.isEmpty() ? null : own;
    }

    private boolean isEmpty() {
        return children.isEmpty() && held.size() == 0 && queue.size() == 0;
    }

    /** The leases that hold a target here; the EXCLUSIVE ones all have the same owner. */
    ByKind<LeaseId, Owner> held() {
        return held;
    }

    /** The waiting requests that ask for a target here, in order of arrival. */
    ByKind<Long, Target> queue() {
        return queue;
    }

    /** How many EXCLUSIVE targets are held below, at any depth. */
    int exclusiveBelow() {
        return exclusiveBelow;
    }

    /** How many SHARED targets are held below, at any depth. */
    int sharedBelow() {
        return sharedBelow;
    }

    /** The EXCLUSIVE targets that are waited for below, at any depth, in order of arrival. */
    OrderedMap<Place, Target> exclusiveQueueBelow() {
        return exclusiveQueueBelow;
    }

    /** The SHARED targets that are waited for below, at any depth, in order of arrival. */
    OrderedMap<Place, Target> sharedQueueBelow() {
        return sharedQueueBelow;
    }

    /** The nodes below, by section. */
    OrderedMap<String, LockNode> children() {
        return children;
    }

    /** How many targets are held below that conflict with the mode. */
    int heldBelow(Mode mode) {
        return mode == Mode.EXCLUSIVE ? exclusiveBelow + sharedBelow : exclusiveBelow;
    }
}
