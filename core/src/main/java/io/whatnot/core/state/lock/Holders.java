package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Held locks by their paths. Visitors also see the locks of the owner that asks, unless a method says otherwise. */
final class Holders {
    final LockTree<LeaseId, Owner> tree;

    Holders(Edit edit) {
        this.tree = new LockTree<>(edit, false);
    }

    Holders(Holders from, Edit edit) {
        this.tree = new LockTree<>(from.tree, edit);
    }

    /** Visits held targets; returns false to stop. */
    interface Visitor {
        boolean visit(LeaseId lease, Owner owner);
    }

    /** Adds or removes a target of a lease. */
    void note(Lease lease, Target target, boolean ends) {
        tree.set(lease.namespace(), target, lease.id(), ends ? null : lease.owner());
    }

    /** How many held targets conflict with this one. O(depth). */
    int count(String namespace, Target target) {
        return tree.count(namespace, target);
    }

    /** Visits the held targets that conflict with this one, from the root down; returns false if the visitor stopped. */
    boolean visit(String namespace, Target target, Visitor visitor) {
        return visitGroups(namespace, target, (group, mode) -> visit(group, visitor));
    }

    /** The same without the targets of one owner. */
    boolean visitOthers(String namespace, Target target, Owner except, Visitor visitor) {
        return visitOthers(namespace, target, except, Integer.MAX_VALUE, visitor);
    }

    /** The same, but it stops when it has passed so many targets of that owner. */
    boolean visitOthers(String namespace, Target target, Owner except, int passedMax, Visitor visitor) {
        int[] passed = new int[1];
        Visitor others = (lease, owner) -> owner.equals(except) ? passed[0]++ < passedMax : visitor.visit(lease, owner);
        // The EXCLUSIVE targets of a group have one owner.
        return visitGroups(
                namespace,
                target,
                (group, mode) -> (mode == Mode.EXCLUSIVE && firstOwner(group).equals(except))
                        ? passed[0]++ < passedMax
                        : visit(group, others));
    }

    private boolean visitGroups(String namespace, Target target, LockTree.Visitor<LeaseId, Owner> visitor) {
        return tree.visitDownTo(namespace, target, true, visitor)
                && (target.scope() == Scope.ELEMENT || tree.visitBelow(namespace, target, visitor));
    }

    private static boolean visit(OrderedMap<LeaseId, Owner> group, Visitor visitor) {
        for (OrderedMap.Entry<LeaseId, Owner> lease : group) {
            if (!visitor.visit(lease.key(), lease.value())) {
                return false;
            }
        }
        return true;
    }

    /**
     * The owner of the first lock that conflicts with every request in a queue, or null. No other owner's request in that
     * queue can be granted. O(depth).
     *
     * @param belowToo whether locks below the path of a queue for a prefix count
     */
    @Nullable
    Owner blocking(Queues.Queue queue, boolean belowToo) {
        @Nullable Owner[] first = new Owner[1];
        LockTree.Visitor<LeaseId, Owner> note = (group, mode) -> {
            first[0] = firstOwner(group);
            return false;
        };
        if (belowToo && !queue.isBelow()) {
            visitGroups(queue.namespace(), queue.target(), note);
        } else {
            tree.visitDownTo(queue.namespace(), queue.target(), !queue.isBelow(), note);
        }
        return first[0];
    }

    private static Owner firstOwner(OrderedMap<LeaseId, Owner> group) {
        return Objects.requireNonNull(group.first()).value();
    }
}
