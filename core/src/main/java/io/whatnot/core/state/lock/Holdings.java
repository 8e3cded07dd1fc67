package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locks and claims of each owner that has a label. An owner without one sends a single request, so it never holds
 * something while it asks.
 */
final class Holdings {
    private static final LeaseId NO_LEASE = new LeaseId(0, 0);

    private final Edit edit;
    private OrderedMap<Key, Target> targets = OrderedMap.empty();

    Holdings(Edit edit) {
        this.edit = edit;
    }

    Holdings(Holdings from, Edit edit) {
        this.edit = edit;
        this.targets = from.targets;
    }

    /** Each kind has a range of keys, so that the targets in a subtree can be counted without looking at them. */
    private enum Kind {
        EXCLUSIVE_PREFIX,
        SHARED_PREFIX,
        EXCLUSIVE_ELEMENT,
        SHARED_ELEMENT,
        CLAIM;

        static Kind of(Scope scope, Mode mode) {
            if (scope == Scope.PREFIX) {
                return mode == Mode.EXCLUSIVE ? EXCLUSIVE_PREFIX : SHARED_PREFIX;
            }
            return mode == Mode.EXCLUSIVE ? EXCLUSIVE_ELEMENT : SHARED_ELEMENT;
        }
    }

    /** At the same path, the highest token sorts first. */
    private record Key(Owner owner, String namespace, Kind kind, AbsolutePath path, long token, LeaseId lease)
            implements Comparable<Key> {
        /** A key that sorts before all targets of a kind at a path, and below it. */
        static Key before(Owner owner, String namespace, Kind kind, AbsolutePath path) {
            return new Key(owner, namespace, kind, path, Long.MAX_VALUE, NO_LEASE);
        }

        static Key before(Owner owner) {
            return before(owner, "", Kind.EXCLUSIVE_PREFIX, AbsolutePath.ROOT);
        }

        /** Whether this key is of the same owner and kind as another, and at its path or, if {@code orBelow}, below it. */
        boolean isAt(Key other, boolean orBelow) {
            return kind == other.kind
                    && owner.equals(other.owner)
                    && namespace.equals(other.namespace)
                    && (orBelow ? path.startsWith(other.path) : path.equals(other.path));
        }

        @Override
        public int compareTo(Key other) {
            int order = owner.compareTo(other.owner);
            order = order != 0 ? order : namespace.compareTo(other.namespace);
            order = order != 0 ? order : kind.compareTo(other.kind);
            order = order != 0 ? order : path.compareTo(other.path);
            order = order != 0 ? order : Long.compare(other.token, token);
            return order != 0 ? order : lease.compareTo(other.lease);
        }
    }

    /** Visits held targets; returns false to stop. */
    interface Visitor {
        boolean visit(LeaseId lease, String namespace, Target target);
    }

    /** Adds or removes a target of a lease. */
    void note(Lease lease, Target target, boolean ends) {
        if (lease.owner().hasLabel()) {
            Kind kind = target.isClaim() ? Kind.CLAIM : Kind.of(target.scope(), target.mode());
            Key key = new Key(lease.owner(), lease.namespace(), kind, target.path(), lease.token(), lease.id());
            targets = ends ? targets.remove(edit, key) : targets.put(edit, key, target);
        }
    }

    boolean hasAny(Owner owner) {
        OrderedMap.Entry<Key, Target> first = owner.hasLabel() ? targets.higher(Key.before(owner)) : null;
        return first != null && first.key().owner.equals(owner);
    }

    /** Visits all that an owner holds; returns false if the visitor stopped. */
    boolean visit(Owner owner, Visitor visitor) {
        for (Iterator<OrderedMap.Entry<Key, Target>> all = targets.iterator(Key.before(owner), true); all.hasNext(); ) {
            OrderedMap.Entry<Key, Target> held = all.next();
            if (!held.key().owner.equals(owner)) {
                break;
            }
            if (!visitor.visit(held.key().lease, held.key().namespace, held.value())) {
                return false;
            }
        }
        return true;
    }

    /** How many of an owner's targets would keep another owner from this one. O(depth). */
    int countAgainst(Owner owner, String namespace, Target target) {
        int[] count = new int[1];
        visitRanges(owner, namespace, target, (first, orBelow) -> {
            count[0] += count(first, orBelow);
            return true;
        });
        return count[0];
    }

    /** A lease of an owner that would keep another owner from this target, or null. O(depth). */
    @Nullable
    LeaseId oneAgainst(Owner owner, String namespace, Target target) {
        @Nullable LeaseId[] found = new LeaseId[1];
        visitRanges(owner, namespace, target, (first, orBelow) -> {
            OrderedMap.Entry<Key, Target> next = targets.higher(first);
            found[0] = next != null && next.key().isAt(first, orBelow) ? next.key().lease : null;
            return found[0] == null;
        });
        return found[0];
    }

    private interface RangeVisitor {
        boolean visit(Key first, boolean orBelow);
    }

    private static void visitRanges(Owner owner, String namespace, Target target, RangeVisitor visitor) {
        AbsolutePath path = target.path();
        for (Mode mode : Mode.values()) {
            if (!mode.conflictsWith(target.mode())) {
                continue;
            }
            for (int depth = 0; depth < path.depth(); depth++) {
                if (!visitor.visit(
                        Key.before(owner, namespace, Kind.of(Scope.PREFIX, mode), path.ancestor(depth)), false)) {
                    return;
                }
            }
            for (Scope scope : Scope.values()) {
                if (!visitor.visit(
                        Key.before(owner, namespace, Kind.of(scope, mode), path), target.scope() == Scope.PREFIX)) {
                    return;
                }
            }
        }
    }

    /** The highest token among an owner's leases that cover a target and pass a test, or 0. */
    long highestToken(Owner owner, String namespace, Target target, Predicate<LeaseId> test) {
        long token = 0;
        for (Key first : covering(owner, namespace, target)) {
            token = highestToken(first, token, test);
        }
        return token;
    }

    /** How many of an owner's targets cover this one. O(depth). */
    int countCovering(Owner owner, String namespace, Target target) {
        return covering(owner, namespace, target).stream()
                .mapToInt(first -> count(first, false))
                .sum();
    }

    private int count(Key first, boolean orBelow) {
        return targets.rank(key -> key.compareTo(first) < 0 || key.isAt(first, orBelow)) - targets.rank(first);
    }

    /** The starts of the ranges whose targets cover this one. */
    private static List<Key> covering(Owner owner, String namespace, Target target) {
        AbsolutePath path = target.path();
        List<Key> starts = new ArrayList<>();
        for (Mode mode : Mode.values()) {
            if (!mode.covers(target.mode())) {
                continue;
            }
            for (int depth = 0; depth <= path.depth(); depth++) {
                starts.add(Key.before(owner, namespace, Kind.of(Scope.PREFIX, mode), path.ancestor(depth)));
            }
            if (target.scope() == Scope.ELEMENT) {
                starts.add(Key.before(owner, namespace, Kind.of(Scope.ELEMENT, mode), path));
            }
        }
        return starts;
    }

    private long highestToken(Key first, long atLeast, Predicate<LeaseId> test) {
        for (OrderedMap.Entry<Key, Target> next = targets.higher(first);
                next != null && next.key().isAt(first, false) && next.key().token > atLeast;
                next = targets.higher(next.key())) {
            if (test.test(next.key().lease)) {
                return next.key().token;
            }
        }
        return atLeast;
    }
}
