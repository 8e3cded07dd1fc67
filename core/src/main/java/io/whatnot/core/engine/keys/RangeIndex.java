package io.whatnot.core.engine.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ranges that contain some keys. It is an interval tree: an AVL tree in the order of the ranges' starts, in
 * which each node knows the range below it that reaches furthest. Adding, removing and each range found cost O(log n).
 * Not thread-safe.
 *
 * @param <T> what belongs to a range
 */
final class RangeIndex<T extends RangeIndex.Item> {
    /** A range in the index. */
    interface Item {
        /** Must not be empty. */
        KeyRange range();

        /** Tells items with equal ranges apart. */
        long serial();
    }

    private static final Comparator<Item> ORDER = Comparator.<Item, Key>comparing(
                    item -> item.range().from())
            .thenComparing(item -> item.range().until())
            .thenComparingLong(Item::serial);

    private static final class Node<T extends Item> {
        final T item;
        /** The first key above the item's range; null if it has no end. */
        final @Nullable Key end;

        /** The highest {@link #end} in this subtree. */
        @Nullable
        Key reach;

        @Nullable
        Node<T> left;

        @Nullable
        Node<T> right;

        int height = 1;

        Node(T item) {
            KeyRange range = item.range();
            this.item = item;
            this.end = range.isOneKey() ? range.from().next() : range.hasNoEnd() ? null : range.until();
            this.reach = end;
        }
    }

    private @Nullable Node<T> root;

    boolean isEmpty() {
        return root == null;
    }

    void add(T item) {
        root = add(root, item);
    }

    /** Removes an item that is in the index. */
    void remove(T item) {
        root = remove(Objects.requireNonNull(root), item);
    }

    /**
     * Visits each item whose range contains at least one of the keys, once. Items with equal ranges follow each other.
     *
     * @param keys in ascending order
     */
    void containing(List<Key> keys, Consumer<T> visitor) {
        if (!keys.isEmpty()) {
            containing(root, keys, 0, visitor);
        }
    }

    /** The keys before {@code first} are below all ranges of the subtree. */
    private void containing(@Nullable Node<T> node, List<Key> keys, int first, Consumer<T> visitor) {
        if (node == null || !isBelow(keys.get(first), node.reach)) {
            return;
        }
        containing(node.left, keys, first, visitor);
        int next = firstFrom(keys, first, node.item.range().from());
        if (next < keys.size()) {
            if (isBelow(keys.get(next), node.end)) {
                visitor.accept(node.item);
            }
            containing(node.right, keys, next, visitor);
        }
    }

    /** The index of the first of the ascending keys, from {@code start} on, that is not below {@code lowest}. */
    static int firstFrom(List<Key> keys, int start, Key lowest) {
        int low = start;
        int high = keys.size();
        int probe = start; // most often the answer
        while (low < high) {
            if (keys.get(probe).compareTo(lowest) < 0) {
                low = probe + 1;
            } else {
                high = probe;
            }
            probe = (low + high) >>> 1;
        }
        return low;
    }

    private static boolean isBelow(Key key, @Nullable Key end) {
        return end == null || key.compareTo(end) < 0;
    }

    private Node<T> add(@Nullable Node<T> node, T item) {
        if (node == null) {
            return new Node<>(item);
        }
        if (ORDER.compare(item, node.item) < 0) {
            node.left = add(node.left, item);
        } else {
            node.right = add(node.right, item);
        }
        return balanced(node);
    }

    private @Nullable Node<T> remove(Node<T> node, T item) {
        int order = ORDER.compare(item, node.item);
        if (order < 0) {
            node.left = remove(Objects.requireNonNull(node.left), item);
        } else if (order > 0) {
            node.right = remove(Objects.requireNonNull(node.right), item);
        } else if (node.right == null) {
            return node.left;
        } else {
            Node<T> successor = node.right;
            while (successor.left != null) {
                successor = successor.left;
            }
            successor.right = remove(node.right, successor.item);
            successor.left = node.left;
            return balanced(successor);
        }
        return balanced(node);
    }

    private Node<T> balanced(Node<T> node) {
        Node<T> left = node.left;
        Node<T> right = node.right;
        if (left != null && left.height > height(right) + 1) {
            node.left = height(left.right) > height(left.left) ? rotatedLeft(left) : left;
            return rotatedRight(node);
        }
        if (right != null && right.height > height(left) + 1) {
            node.right = height(right.left) > height(right.right) ? rotatedRight(right) : right;
            return rotatedLeft(node);
        }
        return updated(node);
    }

    private Node<T> rotatedLeft(Node<T> node) {
        Node<T> top = Objects.requireNonNull(node.right);
        node.right = top.left;
        top.left = updated(node);
        return updated(top);
    }

    private Node<T> rotatedRight(Node<T> node) {
        Node<T> top = Objects.requireNonNull(node.left);
        node.left = top.right;
        top.right = updated(node);
        return updated(top);
    }

    private Node<T> updated(Node<T> node) {
        node.height = 1 + Math.max(height(node.left), height(node.right));
        node.reach = further(further(node.end, node.left), node.right);
        return node;
    }

    private @Nullable Key further(@Nullable Key end, @Nullable Node<T> node) {
        return node != null && end != null && isBelow(end, node.reach) ? node.reach : end;
    }

    private int height(@Nullable Node<T> node) {
        return node == null ? 0 : node.height;
    }
}
