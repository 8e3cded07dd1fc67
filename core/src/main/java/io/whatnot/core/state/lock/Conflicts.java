package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.lock.LockNode.Place;
import io.whatnot.core.state.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds conflicts with a target in a namespace's lock tree: from the root down to the target's path and, for a PREFIX,
 * below it. Visitors also see the requesting owner's locks; the caller must filter them.
 */
final class Conflicts {
    private Conflicts() {}

    /** Visits held targets; returns false to stop. */
    interface HeldVisitor {
        boolean visit(LeaseId lease, Owner owner);
    }

    /** Visits waiting requests, possibly more than once; returns false to stop. */
    interface WaitingVisitor {
        boolean visit(long arrival);
    }

    /**
     * Whether another owner's lock on the path, or on a prefix at or above it, conflicts with locking the element in
     * the given mode.
     */
    static boolean isHeldByAnother(@Nullable LockNode root, AbsolutePath path, Mode mode, Owner owner) {
        LockNode node = root;
        for (int depth = 0; node != null; depth++) {
            if (isHeldByAnother(node, Scope.PREFIX, mode, owner)) {
                return true;
            }
            if (depth == path.depth()) {
                return isHeldByAnother(node, Scope.ELEMENT, mode, owner);
            }
            node = node.children().get(path.section(depth));
        }
        return false;
    }

    private static boolean isHeldByAnother(LockNode node, Scope scope, Mode asked, Owner owner) {
        return isAnothers(node.held().of(scope, Mode.EXCLUSIVE), owner)
                || (asked == Mode.EXCLUSIVE && isAnothers(node.held().of(scope, Mode.SHARED), owner));
    }

    private static boolean isAnothers(OrderedMap<LeaseId, Owner> leases, Owner owner) {
        if (!leases.isEmpty()) { // an iterator for each empty map would be most of the cost
            for (OrderedMap.Entry<LeaseId, Owner> lease : leases) {
                if (!lease.value().equals(owner)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Visits all held targets that conflict with {@code asked}, from the root down. */
    static boolean held(@Nullable LockNode root, Target asked, HeldVisitor visitor) {
        LockNode node = root;
        int depth = 0;
        for (; node != null && depth < asked.path().depth(); depth++) {
            if (!held(node, Scope.PREFIX, asked.mode(), visitor)) {
                return false;
            }
            node = node.children().get(asked.path().section(depth));
        }
        return node == null
                || (held(node, Scope.PREFIX, asked.mode(), visitor)
                        && held(node, Scope.ELEMENT, asked.mode(), visitor)
                        && (asked.scope() == Scope.ELEMENT || heldBelow(node, asked.mode(), visitor)));
    }

    private static boolean held(LockNode node, Scope scope, Mode asked, HeldVisitor visitor) {
        return all(node.held().of(scope, Mode.EXCLUSIVE), visitor)
                && (asked == Mode.SHARED || all(node.held().of(scope, Mode.SHARED), visitor));
    }

    private static boolean heldBelow(LockNode node, Mode asked, HeldVisitor visitor) {
        if (node.heldBelow(asked) == 0) {
            return true;
        }
        for (OrderedMap.Entry<String, LockNode> child : node.children()) {
            if (!held(child.value(), Scope.PREFIX, asked, visitor)
                    || !held(child.value(), Scope.ELEMENT, asked, visitor)
                    || !heldBelow(child.value(), asked, visitor)) {
                return false;
            }
        }
        return true;
    }

    private static boolean all(OrderedMap<LeaseId, Owner> leases, HeldVisitor visitor) {
        if (leases.isEmpty()) {
            return true;
        }
        for (OrderedMap.Entry<LeaseId, Owner> lease : leases) {
            if (!visitor.visit(lease.key(), lease.value())) {
                return false;
            }
        }
        return true;
    }

    /** Visits all earlier waiting requests that conflict with {@code asked}. */
    static boolean waiting(@Nullable LockNode root, Target asked, long before, WaitingVisitor visitor) {
        return lines(root, asked, new LineVisitor() {
            @Override
            public boolean visit(OrderedMap<Long, Target> line) {
                for (OrderedMap.Entry<Long, Target> request : line) {
                    if (request.key() >= before) {
                        break;
                    }
                    if (!visitor.visit(request.key())) {
                        return false;
                    }
                }
                return true;
            }

            @Override
            public boolean visitBelow(OrderedMap<Place, Target> line) {
                for (OrderedMap.Entry<Place, Target> request : line) {
                    if (request.key().arrival() >= before) {
                        break;
                    }
                    if (!visitor.visit(request.key().arrival())) {
                        return false;
                    }
                }
                return true;
            }
        });
    }

    /** Whether a later request waits for a conflicting target. */
    static boolean isAwaitedAfter(@Nullable LockNode root, Target target, long arrival) {
        return !lines(root, target, new LineVisitor() {
            @Override
            public boolean visit(OrderedMap<Long, Target> line) {
                return line.higher(arrival) == null;
            }

            @Override
            public boolean visitBelow(OrderedMap<Place, Target> line) {
                return line.higher(new Place(arrival, Integer.MAX_VALUE)) == null;
            }
        });
    }

    /** Counts the targets of earlier waiting requests that conflict with {@code asked}. */
    static long countWaiting(@Nullable LockNode root, Target asked, long before) {
        long[] count = new long[1];
        lines(root, asked, new LineVisitor() {
            @Override
            public boolean visit(OrderedMap<Long, Target> line) {
                count[0] += line.rank(before);
                return true;
            }

            @Override
            public boolean visitBelow(OrderedMap<Place, Target> line) {
                count[0] += line.rank(new Place(before, 0));
                return true;
            }
        });
        return count[0];
    }

    /** Visits whole queues, each in order of arrival; returns false to stop. */
    interface LineVisitor {
        boolean visit(OrderedMap<Long, Target> line);

        boolean visitBelow(OrderedMap<Place, Target> line);
    }

    /** Visits all queues whose targets conflict with {@code asked}. */
    static boolean lines(@Nullable LockNode root, Target asked, LineVisitor visitor) {
        LockNode node = root;
        for (int depth = 0; node != null && depth < asked.path().depth(); depth++) {
            if (!lines(node, Scope.PREFIX, asked.mode(), visitor)) {
                return false;
            }
            node = node.children().get(asked.path().section(depth));
        }
        if (node == null) {
            return true;
        }
        if (!lines(node, Scope.PREFIX, asked.mode(), visitor) || !lines(node, Scope.ELEMENT, asked.mode(), visitor)) {
            return false;
        }
        return asked.scope() == Scope.ELEMENT
                || ((node.exclusiveQueueBelow().isEmpty() || visitor.visitBelow(node.exclusiveQueueBelow()))
                        && (asked.mode() == Mode.SHARED
                                || node.sharedQueueBelow().isEmpty()
                                || visitor.visitBelow(node.sharedQueueBelow())));
    }

    private static boolean lines(LockNode node, Scope scope, Mode asked, LineVisitor visitor) {
        OrderedMap<Long, Target> exclusive = node.queue().of(scope, Mode.EXCLUSIVE);
        OrderedMap<Long, Target> shared = node.queue().of(scope, Mode.SHARED);
        return (exclusive.isEmpty() || visitor.visit(exclusive))
                && (asked == Mode.SHARED || shared.isEmpty() || visitor.visit(shared));
    }

    /**
     * The owner of a lock that blocks all other owners from locking the path in the given mode, or null. That lock is
     * at the path, or is a PREFIX above it.
     */
    static @Nullable Owner barrier(@Nullable LockNode root, AbsolutePath path, Mode mode, boolean below) {
        LockNode node = root;
        for (int depth = 0; node != null; depth++) {
            boolean atPath = depth == path.depth();
            Owner owner = firstOwner(node, Scope.PREFIX, mode);
            if (owner == null && atPath && !below) {
                owner = firstOwner(node, Scope.ELEMENT, mode);
            }
            if (owner != null || atPath) {
                return owner;
            }
            node = node.children().get(path.section(depth));
        }
        return null;
    }

    private static @Nullable Owner firstOwner(LockNode node, Scope scope, Mode asked) {
        OrderedMap.Entry<LeaseId, Owner> first =
                node.held().of(scope, Mode.EXCLUSIVE).first();
        if (first == null && asked == Mode.EXCLUSIVE) {
            first = node.held().of(scope, Mode.SHARED).first();
        }
        return first == null ? null : first.value();
    }

    static @Nullable LockNode find(@Nullable LockNode root, AbsolutePath path) {
        LockNode node = root;
        for (int depth = 0; node != null && depth < path.depth(); depth++) {
            node = node.children().get(path.section(depth));
        }
        return node;
    }
}
