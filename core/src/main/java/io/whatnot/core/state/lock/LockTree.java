package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of targets by path, which finds the conflicts of a target at a cost of O(depth). Each namespace has a tree
 * for EXCLUSIVE targets and one for SHARED ones, so a search never walks through targets that it can't conflict with.
 *
 * <p>Each node sums up the targets below it, like the intention locks of Gray's multi-granularity locking (1976). A node
 * exists while there is a target at or below it.
 *
 * @param <K> identifies a target among the others
 * @param <V> what is kept with it
 */
final class LockTree<K extends Comparable<? super K>, V> {
    private final Edit edit;
    private final boolean listsBelow;
    private OrderedMap<String, Node<K, V>> exclusive = OrderedMap.empty();
    private OrderedMap<String, Node<K, V>> shared = OrderedMap.empty();

    /** Creates an empty index. Its nodes count the targets below them, and list them too if {@code listsBelow}. */
    LockTree(Edit edit, boolean listsBelow) {
        this.edit = edit;
        this.listsBelow = listsBelow;
    }

    LockTree(LockTree<K, V> from, Edit edit) {
        this(edit, from.listsBelow);
        this.exclusive = from.exclusive;
        this.shared = from.shared;
    }

    /** Visits the targets that have one path, scope and mode; returns false to stop. */
    interface Visitor<K, V> {
        boolean visit(OrderedMap<K, V> group, Mode mode);
    }

    /** Adds a target, or removes it if the value is null. */
    void set(String namespace, Target target, K key, @Nullable V value) {
        if (target.mode() == Mode.EXCLUSIVE) {
            exclusive = exclusive.update(edit, namespace, root -> set(root, 0, target, key, value));
        } else {
            shared = shared.update(edit, namespace, root -> set(root, 0, target, key, value));
        }
    }

    private @Nullable Node<K, V> set(@Nullable Node<K, V> node, int depth, Target target, K key, @Nullable V value) {
        Node<K, V> own = node == null ? new Node<>(edit) : node.ownedBy(edit);
        if (depth < target.path().depth()) {
            own.children = own.children.update(
                    edit, target.path().section(depth), child -> set(child, depth + 1, target, key, value));
            own.countBelow += value == null ? -1 : 1;
            own.below = listsBelow ? with(own.below, key, value) : own.below;
        } else if (target.scope() == Scope.PREFIX) {
            own.prefixes = with(own.prefixes, key, value);
        } else {
            own.elements = with(own.elements, key, value);
        }
        return own.countBelow == 0 && own.prefixes.isEmpty() && own.elements.isEmpty() ? null : own;
    }

    private OrderedMap<K, V> with(OrderedMap<K, V> map, K key, @Nullable V value) {
        return value == null ? map.remove(edit, key) : map.put(edit, key, value);
    }

    /** The node at a path in the tree of a mode, or null. */
    @Nullable
    Node<K, V> node(String namespace, Mode mode, AbsolutePath path) {
        Node<K, V> node = root(namespace, mode);
        for (int depth = 0; node != null && depth < path.depth(); depth++) {
            node = node.children.get(path.section(depth));
        }
        return node;
    }

    private @Nullable Node<K, V> root(String namespace, Mode mode) {
        return (mode == Mode.EXCLUSIVE ? exclusive : shared).get(namespace);
    }

    /** How many targets conflict with this one. */
    int count(String namespace, Target target) {
        int count = count(root(namespace, Mode.EXCLUSIVE), target);
        return target.mode() == Mode.SHARED ? count : count + count(root(namespace, Mode.SHARED), target);
    }

    private int count(@Nullable Node<K, V> root, Target target) {
        int count = 0;
        Node<K, V> node = root;
        for (int depth = 0; node != null; depth++) {
            count += node.prefixes.size();
            if (depth == target.path().depth()) {
                return count + node.elements.size() + (target.scope() == Scope.PREFIX ? node.countBelow : 0);
            }
            node = node.children.get(target.path().section(depth));
        }
        return count;
    }

    /**
     * Visits the prefixes at and above a target's path that conflict with it, from the root down, and then, if {@code
     * elementsToo}, the conflicting elements at that path. EXCLUSIVE groups come before SHARED ones.
     */
    boolean visitDownTo(String namespace, Target target, boolean elementsToo, Visitor<K, V> visitor) {
        Node<K, V> exclusives = root(namespace, Mode.EXCLUSIVE);
        Node<K, V> shareds = target.mode() == Mode.SHARED ? null : root(namespace, Mode.SHARED);
        for (int depth = 0; exclusives != null || shareds != null; depth++) {
            if (!visit(exclusives, shareds, Scope.PREFIX, visitor)) {
                return false;
            }
            if (depth == target.path().depth()) {
                return !elementsToo || visit(exclusives, shareds, Scope.ELEMENT, visitor);
            }
            String section = target.path().section(depth);
            exclusives = exclusives == null ? null : exclusives.children.get(section);
            shareds = shareds == null ? null : shareds.children.get(section);
        }
        return true;
    }

    /** Visits the groups below a prefix that conflict with it, in the order of their paths. */
    boolean visitBelow(String namespace, Target prefix, Visitor<K, V> visitor) {
        return visitChildren(
                node(namespace, Mode.EXCLUSIVE, prefix.path()),
                prefix.mode() == Mode.SHARED ? null : node(namespace, Mode.SHARED, prefix.path()),
                visitor);
    }

    private boolean visitChildren(
            @Nullable Node<K, V> exclusives, @Nullable Node<K, V> shareds, Visitor<K, V> visitor) {
        OrderedMap.Entry<String, Node<K, V>> left = exclusives == null ? null : exclusives.children.first();
        OrderedMap.Entry<String, Node<K, V>> right = shareds == null ? null : shareds.children.first();
        while (left != null || right != null) {
            int order = left == null ? 1 : right == null ? -1 : SubPath.compareNames(left.key(), right.key());
            Node<K, V> exclusiveChild = null;
            Node<K, V> sharedChild = null;
            if (exclusives != null && left != null && order <= 0) {
                exclusiveChild = left.value();
                left = exclusives.children.higher(left.key());
            }
            if (shareds != null && right != null && order >= 0) {
                sharedChild = right.value();
                right = shareds.children.higher(right.key());
            }
            if (!visit(exclusiveChild, sharedChild, Scope.PREFIX, visitor)
                    || !visit(exclusiveChild, sharedChild, Scope.ELEMENT, visitor)
                    || !visitChildren(exclusiveChild, sharedChild, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visit(
            @Nullable Node<K, V> exclusives, @Nullable Node<K, V> shareds, Scope scope, Visitor<K, V> visitor) {
        return (exclusives == null
                        || exclusives.at(scope).isEmpty()
                        || visitor.visit(exclusives.at(scope), Mode.EXCLUSIVE))
                && (shareds == null || shareds.at(scope).isEmpty() || visitor.visit(shareds.at(scope), Mode.SHARED));
    }

    /** The targets of one mode at a path. The edit that created a node changes it in place; any other edit copies it. */
    static final class Node<K extends Comparable<? super K>, V> {
        private static final OrderedMap<String, ?> NO_CHILDREN = OrderedMap.empty(SubPath::compareNames);

        private final Edit edit;
        private OrderedMap<K, V> elements = OrderedMap.empty();
        private OrderedMap<K, V> prefixes = OrderedMap.empty();
        private OrderedMap<K, V> below = OrderedMap.empty();
        private int countBelow;

        @SuppressWarnings("unchecked") // it is empty, and a change creates a new map
        private OrderedMap<String, Node<K, V>> children = (OrderedMap<String, Node<K, V>>) NO_CHILDREN;

        private Node(Edit edit) {
            this.edit = edit;
        }

        @SuppressWarnings("ReferenceEquality") // an edit is its identity
        private Node<K, V> ownedBy(Edit other) {
            if (edit == other) {
                return this;
            }
            Node<K, V> copy = new Node<>(other);
            copy.elements = elements;
            copy.prefixes = prefixes;
            copy.below = below;
            copy.countBelow = countBelow;
            copy.children = children;
            return copy;
        }

        OrderedMap<K, V> at(Scope scope) {
            return scope == Scope.PREFIX ? prefixes : elements;
        }

        /** The targets below, at any depth; empty unless the tree lists them. */
        OrderedMap<K, V> below() {
            return below;
        }

        int countBelow() {
            return countBelow;
        }

        OrderedMap<String, Node<K, V>> children() {
            return children;
        }
    }
}
