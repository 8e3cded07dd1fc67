package io.whatnot.core.state.map;

import java.util.Arrays;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map with path copying. Nodes that were created under the current {@link Edit} are changed in place instead.
 *
 * <p>A published map (its edit is closed) is immutable, and any thread may read it. While its edit is open, only one
 * thread may use it. An iterator fails if the map changes during iteration.
 *
 * <p>Lookup, change and rank cost O(log n). The map is a B+ tree with up to 32 items per node. A node that loses items
 * is merged with a neighbour when both fit into one node.
 *
 * @param <K> keys; the order must tell different keys apart
 * @param <V> values
 */
public final class OrderedMap<K, V> implements Iterable<OrderedMap.Entry<K, V>> {
    private static final int ITEMS_MAX = 32;
    private static final int ITEMS_MIN = 8;
    private static final OrderedMap<?, ?> EMPTY = new OrderedMap<>(Comparator.<Integer>naturalOrder(), null, null);
    private static final Node EMPTY_LEAF = new Node(null, true);
    private static final Node[] NO_NODES = {};
    private static final int[] NO_POSITIONS = {};

    private final Comparator<? super K> order;
    private final @Nullable Edit edit;
    private @Nullable Node root;
    private int changes;

    private OrderedMap(Comparator<? super K> order, @Nullable Node root, @Nullable Edit edit) {
        this.order = order;
        this.root = root;
        this.edit = edit;
    }

    /**
     * A key and its value.
     *
     * @param <K> the key's type
     * @param <V> the value's type
     * @param key the key
     * @param value the value
     */
    public record Entry<K, V>(K key, V value) {}

    /** An empty map of keys in their natural order. */
    @SuppressWarnings("unchecked") // it is empty, and a change creates a new map
    public static <K extends Comparable<? super K>, V> OrderedMap<K, V> empty() {
        return (OrderedMap<K, V>) EMPTY;
    }

    /** An empty map of keys in that order. */
    public static <K, V> OrderedMap<K, V> empty(Comparator<? super K> order) {
        return new OrderedMap<>(order, null, null);
    }

    /** The number of keys. */
    public int size() {
        return root == null ? 0 : root.weight;
    }

    /** Whether the map has no keys. */
    public boolean isEmpty() {
        return root == null;
    }

    /** The value of that key, or null. */
    public @Nullable V get(K key) {
        Node node = root;
        if (node == null) {
            return null;
        }
        while (!node.leaf) {
            node = node.child(childOf(node, key));
        }
        int at = search(node, key);
        return at < 0 ? null : value(node, at);
    }

    /** Whether the key is there. */
    public boolean containsKey(K key) {
        return get(key) != null;
    }

    /** How many keys are less than that one. */
    public int rank(K key) {
        int rank = 0;
        Node node = root;
        if (node == null) {
            return 0;
        }
        while (!node.leaf) {
            int at = childOf(node, key);
            for (int i = 0; i < at; i++) {
                rank += node.child(i).weight;
            }
            node = node.child(at);
        }
        int at = search(node, key);
        return rank + (at < 0 ? -at - 1 : at);
    }

    /** How many keys pass a test that is true up to some place in the order, and false from there on. */
    public int rank(Predicate<? super K> isBefore) {
        int rank = 0;
        for (Node node = root; node != null; ) {
            int low = node.leaf ? 0 : 1; // the first key of an inner node is not kept up to date
            int high = node.count;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (isBefore.test(key(node, middle))) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            if (node.leaf) {
                return rank + low;
            }
            for (int i = 0; i < low - 1; i++) {
                rank += node.child(i).weight;
            }
            node = node.child(low - 1);
        }
        return 0;
    }

    /** The first entry, or null. */
    public @Nullable Entry<K, V> first() {
        return root == null ? null : entry(firstLeaf(root), 0);
    }

    /** The last entry, or null. */
    public @Nullable Entry<K, V> last() {
        Node node = root;
        while (node != null && !node.leaf) {
            node = node.child(node.count - 1);
        }
        return node == null ? null : entry(node, node.count - 1);
    }

    /** The first entry with a greater key, or null. The given key need not be in the map. */
    public @Nullable Entry<K, V> higher(K key) {
        Node node = root;
        if (node == null) {
            return null;
        }
        Node behind = null;
        while (!node.leaf) {
            int at = childOf(node, key);
            behind = at + 1 < node.count ? node.child(at + 1) : behind;
            node = node.child(at);
        }
        int found = search(node, key);
        int at = found < 0 ? -found - 1 : found + 1;
        if (at < node.count) {
            return entry(node, at);
        }
        return behind == null ? null : entry(firstLeaf(behind), 0);
    }

    @Override
    public Iterator<Entry<K, V>> iterator() {
        return new Walk(null, true);
    }

    /** Iterates from the given key if {@code inclusive}, otherwise from the next greater key. */
    public Iterator<Entry<K, V>> iterator(K from, boolean inclusive) {
        return new Walk(from, inclusive);
    }

    /** Returns the map with the key set. That is this instance if {@code edit} created it or nothing changes. */
    public OrderedMap<K, V> put(Edit edit, K key, V value) {
        return change(edit, key, value, null);
    }

    /** Returns the map without the key. That is this instance if {@code edit} created it or nothing changes. */
    public OrderedMap<K, V> remove(Edit edit, K key) {
        return change(edit, key, null, null);
    }

    /**
     * Returns the map with a key's value replaced by the function's result, using a single search. The function
     * receives null if the key is absent, and returns null to remove it. It must not change this map.
     */
    public OrderedMap<K, V> update(Edit edit, K key, UnaryOperator<@Nullable V> update) {
        return change(edit, key, null, update);
    }

    private OrderedMap<K, V> change(Edit edit, K key, @Nullable V value, @Nullable UnaryOperator<@Nullable V> update) {
        edit.requireOpen();
        Node top = change(edit, root == null ? EMPTY_LEAF : root, key, value, update);
        if (top == null) {
            return this;
        }
        if (top.count > ITEMS_MAX) {
            Node left = top;
            Node right = split(edit, left, key);
            top = new Node(edit, false);
            insertAt(top, 0, key(left, 0), left);
            insertAt(top, 1, key(right, 0), right);
            top.weight = left.weight + right.weight;
        }
        while (!top.leaf && top.count == 1) {
            top = top.child(0);
        }
        return with(edit, top.count == 0 ? null : top);
    }

    private OrderedMap<K, V> with(Edit edit, @Nullable Node root) {
        if (this.edit != edit) {
            return new OrderedMap<>(order, root, edit);
        }
        this.root = root;
        changes++;
        return this;
    }

    /**
     * Sets or updates a key below a node. If nothing changes, copies nothing and returns null. The returned node may
     * have one item too many or too few; its parent must rebalance it.
     */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Node change(
            Edit edit, Node node, K key, @Nullable V value, @Nullable UnaryOperator<@Nullable V> update) {
        if (node.leaf) {
            int at = search(node, key);
            V before = at < 0 ? null : value(node, at);
            V after = update == null ? value : update.apply(before);
            if (after == before) {
                return null;
            }
            Node own = node.own(edit);
            if (after == null) {
                removeAt(own, at);
            } else if (at < 0) {
                insertAt(own, -at - 1, key, after);
            } else {
                own.setItem(at, after);
            }
            own.weight = own.count;
            return own;
        }
        int at = childOf(node, key);
        int weight = node.child(at).weight;
        Node child = change(edit, node.child(at), key, value, update);
        if (child == null) {
            return null;
        }
        Node own = node.own(edit);
        own.setItem(at, child);
        own.weight += child.weight - weight;
        if (child.count > ITEMS_MAX) {
            Node right = split(edit, child, key);
            insertAt(own, at + 1, key(right, 0), right);
        } else if (child.count == 0) {
            removeAt(own, at);
        } else if (child.count < ITEMS_MIN && child.weight < weight) {
            if (at > 0 && own.child(at - 1).count + child.count <= ITEMS_MAX) {
                merge(edit, own, at - 1);
            } else if (at + 1 < own.count && own.child(at + 1).count + child.count <= ITEMS_MAX) {
                merge(edit, own, at);
            }
        }
        return own;
    }

    private void merge(Edit edit, Node parent, int at) {
        Node left = parent.child(at).own(edit);
        Node right = parent.child(at + 1);
        left.ensure(left.count + right.count);
        System.arraycopy(right.slots, 0, left.slots, 2 * left.count, 2 * right.count);
        if (!left.leaf) {
            // A node's first key is not kept up to date, so use the parent's separator.
            left.slots[2 * left.count] = parent.key(at + 1);
        }
        left.count += right.count;
        left.weight += right.weight;
        parent.setItem(at, left);
        removeAt(parent, at + 1);
    }

    /**
     * Splits off the upper half of a node that this edit owns. If the added key is the last, splits off only that key,
     * so that ascending inserts fill their nodes.
     */
    private Node split(Edit edit, Node left, Object added) {
        Node right = new Node(edit, left.leaf);
        boolean isAppended = left.leaf && added.equals(left.key(left.count - 1));
        int keep = isAppended ? left.count - 1 : left.count / 2;
        int moved = left.count - keep;
        right.ensure(moved);
        System.arraycopy(left.slots, 2 * keep, right.slots, 0, 2 * moved);
        Arrays.fill(left.slots, 2 * keep, 2 * left.count, null);
        left.count = keep;
        right.count = moved;
        right.weigh();
        left.weigh();
        return right;
    }

    private void insertAt(Node node, int at, K key, @Nullable Object item) {
        node.ensure(node.count + 1);
        System.arraycopy(node.slots, 2 * at, node.slots, 2 * at + 2, 2 * (node.count - at));
        node.slots[2 * at] = key;
        node.slots[2 * at + 1] = item;
        node.count++;
        if (node.leaf) {
            node.weight = node.count;
        }
    }

    private void removeAt(Node node, int at) {
        System.arraycopy(node.slots, 2 * at + 2, node.slots, 2 * at, 2 * (node.count - at - 1));
        node.count--;
        node.slots[2 * node.count] = null;
        node.slots[2 * node.count + 1] = null;
    }

    private static Node firstLeaf(Node top) {
        Node node = top;
        while (!node.leaf) {
            node = node.child(0);
        }
        return node;
    }

    /** Which child has the key: the last whose first key is not above it, else the first. */
    private int childOf(Node node, K key) {
        int at = search(node, key, 1);
        return at < 0 ? -at - 2 : at;
    }

    /** The index of the key in a leaf, or -1 minus its insertion point. */
    private int search(Node leaf, K key) {
        return search(leaf, key, 0);
    }

    @SuppressWarnings("ReferenceEquality")
    private int search(Node node, K key, int from) {
        if (key instanceof Long number && order == EMPTY.order) {
            return searchNumber(node, number, from);
        }
        // Calling the key directly saves a cast and a call in each step.
        @SuppressWarnings("unchecked") // empty() takes only such keys
        Comparable<K> natural = order == EMPTY.order ? (Comparable<K>) key : null;
        int low = from;
        int high = node.count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int compared =
                    natural != null ? natural.compareTo(key(node, middle)) : order.compare(key, key(node, middle));
            if (compared == 0) {
                return middle;
            }
            if (compared > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -low - 1;
    }

    /** Searches Long keys, which many maps use, without the comparator. This takes a third of the time. */
    @SuppressWarnings("NullAway") // below count, keys are there
    private static int searchNumber(Node node, long number, int from) {
        int low = from;
        int high = node.count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            long found = (Long) node.key(middle);
            if (found == number) {
                return middle;
            }
            if (found < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -low - 1;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // below count, keys are there, and are K
    private K key(Node node, int at) {
        return (K) node.key(at);
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // below count, a leaf's items are there, and are V
    private V value(Node leaf, int at) {
        return (V) leaf.slots[2 * at + 1];
    }

    private Entry<K, V> entry(Node leaf, int at) {
        return new Entry<>(key(leaf, at), value(leaf, at));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (Entry<K, V> entry : this) {
            text.append(text.length() > 1 ? ", " : "")
                    .append(entry.key())
                    .append('=')
                    .append(entry.value());
        }
        return text.append('}').toString();
    }

    /** A leaf's items are values. An inner node's items are nodes, each with a lower bound of its keys. */
    private static final class Node {
        private static final int SLOTS_MAX = 2 * (ITEMS_MAX + 1);

        final @Nullable Edit edit;
        final boolean leaf;

        /** Each key and, next to it, its item. */
        @Nullable
        Object[] slots;

        int count;
        /** How many keys there are in all the leaves below. */
        int weight;

        Node(@Nullable Edit edit, boolean leaf) {
            this(edit, leaf, new @Nullable Object[2]);
        }

        private Node(@Nullable Edit edit, boolean leaf, @Nullable Object[] slots) {
            this.edit = edit;
            this.leaf = leaf;
            this.slots = slots;
        }

        Node own(Edit edit) {
            if (this.edit == edit) {
                return this;
            }
            Node copy = new Node(edit, leaf, Arrays.copyOf(slots, Math.min(SLOTS_MAX, 2 * count + 2)));
            copy.count = count;
            copy.weight = weight;
            return copy;
        }

        @Nullable
        Object key(int at) {
            return slots[2 * at];
        }

        void setItem(int at, @Nullable Object item) {
            slots[2 * at + 1] = item;
        }

        @SuppressWarnings("NullAway") // below count, items are there
        Node child(int at) {
            return (Node) slots[2 * at + 1];
        }

        void ensure(int room) {
            if (slots.length < 2 * room) {
                slots = Arrays.copyOf(slots, Math.min(SLOTS_MAX, Math.max(2 * room, 2 * slots.length)));
            }
        }

        void weigh() {
            weight = count;
            if (!leaf) {
                weight = 0;
                for (int i = 0; i < count; i++) {
                    weight += child(i).weight;
                }
            }
        }
    }

    private final class Walk implements Iterator<Entry<K, V>> {
        /** The inner nodes on the way to the leaf, and which child the way goes through; none in a small map. */
        private Node[] nodes = NO_NODES;

        private int[] positions = NO_POSITIONS;
        private int depth;
        private final int changesAtStart = changes;
        private @Nullable Node leaf;
        private int at;

        Walk(@Nullable K from, boolean inclusive) {
            Node node = root;
            if (node == null) {
                return;
            }
            while (!node.leaf) {
                int child = from == null ? 0 : childOf(node, from);
                push(node, child);
                node = node.child(child);
            }
            leaf = node;
            if (from != null) {
                int found = search(node, from);
                at = found < 0 ? -found - 1 : inclusive ? found : found + 1;
            }
            settle();
        }

        private void push(Node node, int position) {
            if (depth == nodes.length) {
                nodes = Arrays.copyOf(nodes, depth + 4);
                positions = Arrays.copyOf(positions, depth + 4);
            }
            nodes[depth] = node;
            positions[depth++] = position;
        }

        /** Goes on to the next leaf when this one is done. */
        private void settle() {
            while (leaf != null && at == leaf.count) {
                leaf = null;
                at = 0;
                while (depth > 0 && leaf == null) {
                    Node parent = nodes[depth - 1];
                    int next = ++positions[depth - 1];
                    if (next == parent.count) {
                        depth--;
                        continue;
                    }
                    Node node = parent.child(next);
                    while (!node.leaf) {
                        push(node, 0);
                        node = node.child(0);
                    }
                    leaf = node;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return leaf != null;
        }

        @Override
        public Entry<K, V> next() {
            if (changes != changesAtStart) {
                throw new ConcurrentModificationException("the map was changed while it was walked through");
            }
            Node here = leaf;
            if (here == null) {
                throw new NoSuchElementException();
            }
            Entry<K, V> entry = entry(here, at++);
            settle();
            return entry;
        }
    }
}
