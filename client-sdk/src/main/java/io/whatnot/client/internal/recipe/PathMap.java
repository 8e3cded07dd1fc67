package io.whatnot.client.internal.recipe;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map keyed by path (Bagwell's hash array mapped trie). A change returns a new map that shares all but a
 * few nodes with this one. A lookup visits one node per 5 hash bits needed to distinguish the path: 3 or 4 nodes for
 * 100,000 paths.
 *
 * @param <T> values
 */
final class PathMap<T> {
    private static final int BITS = 5;
    private static final PathMap<?> EMPTY = new PathMap<>(null);

    private sealed interface Node<T> {}

    /** A path with its value, and other paths of the same hash. */
    private record Leaf<T>(String path, T value, @Nullable Leaf<T> next) implements Node<T> {
        /** Returns this chain without the given path. */
        @Nullable
        Leaf<T> without(String other) {
            return path.equals(other) ? next : new Leaf<>(path, value, next == null ? null : next.without(other));
        }
    }

    /** Up to 32 children, indexed by the next bits of the hash. Absent children use no memory. */
    private static final class Branch<T> implements Node<T> {
        private final int present;
        private final Node<T>[] nodes;

        Branch(int present, Node<T>[] nodes) {
            this.present = present;
            this.nodes = nodes;
        }

        private static int bit(int hash, int shift) {
            return 1 << (hash >>> shift & 31);
        }

        private int index(int bit) {
            return Integer.bitCount(present & (bit - 1));
        }

        @Nullable
        Node<T> at(int hash, int shift) {
            int bit = bit(hash, shift);
            return (present & bit) == 0 ? null : nodes[index(bit)];
        }

        /** Returns a copy with the child for this hash replaced, or removed if {@code node} is null. */
        Branch<T> with(int hash, int shift, @Nullable Node<T> node) {
            int bit = bit(hash, shift);
            int index = index(bit);
            boolean wasThere = (present & bit) != 0;
            int behind = wasThere ? index + 1 : index;
            Node<T>[] changed = Arrays.copyOf(nodes, nodes.length + (node == null ? 0 : 1) - (wasThere ? 1 : 0));
            if (node != null) {
                changed[index] = node;
            }
            int next = node == null ? index : index + 1;
            System.arraycopy(nodes, behind, changed, next, nodes.length - behind);
            return new Branch<>(node == null ? present & ~bit : present | bit, changed);
        }
    }

    private final @Nullable Node<T> root;

    private PathMap(@Nullable Node<T> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked") // it has no values
    static <T> PathMap<T> empty() {
        return (PathMap<T>) EMPTY;
    }

    /** Orders paths section by section, so that a subtree is in one piece: a slash comes before all other characters. */
    static int compare(String a, String b) {
        int common = Math.min(a.length(), b.length());
        for (int i = 0; i < common; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                return x == '/' ? -1 : y == '/' ? 1 : Character.compare(x, y);
            }
        }
        return Integer.compare(a.length(), b.length());
    }

    /** Paths that differ in their last characters have hashes that differ in few bits; this spreads them. */
    private static int hash(String path) {
        int hash = path.hashCode() * 0x9E3779B9;
        return hash ^ (hash >>> 16);
    }

    @Nullable
    T get(String path) {
        int hash = hash(path);
        Node<T> node = root;
        for (int shift = 0; node instanceof Branch<T> branch; shift += BITS) {
            node = branch.at(hash, shift);
        }
        for (Leaf<T> leaf = (Leaf<T>) node; leaf != null; leaf = leaf.next) {
            if (leaf.path.equals(path)) {
                return leaf.value;
            }
        }
        return null;
    }

    PathMap<T> put(String path, T value) {
        return new PathMap<>(put(root, hash(path), 0, path, value));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    private static <T> Node<T> put(@Nullable Node<T> node, int hash, int shift, String path, T value) {
        if (node instanceof Branch<T> branch) {
            return branch.with(hash, shift, put(branch.at(hash, shift), hash, shift + BITS, path, value));
        }
        Leaf<T> leaf = (Leaf<T>) node;
        if (leaf == null) {
            return new Leaf<>(path, value, null);
        }
        int other = hash(leaf.path);
        if (other == hash) {
            return new Leaf<>(path, value, leaf.without(path));
        }
        Branch<T> branch = new Branch<T>(0, new Node[0]).with(other, shift, leaf);
        return put(branch, hash, shift, path, value);
    }

    PathMap<T> remove(String path) {
        return get(path) == null ? this : new PathMap<>(remove(root, hash(path), 0, path));
    }

    private static <T> @Nullable Node<T> remove(@Nullable Node<T> node, int hash, int shift, String path) {
        if (node instanceof Branch<T> branch) {
            Branch<T> rest = branch.with(hash, shift, remove(branch.at(hash, shift), hash, shift + BITS, path));
            if (rest.nodes.length == 0) {
                return null;
            }
            return rest.nodes.length == 1 && rest.nodes[0] instanceof Leaf<T> last ? last : rest;
        }
        Leaf<T> leaf = (Leaf<T>) node;
        return leaf == null ? null : leaf.without(path);
    }

    /** Visits all paths and values in no particular order. */
    void forEach(BiConsumer<String, T> action) {
        forEach(root, action);
    }

    private static <T> void forEach(@Nullable Node<T> node, BiConsumer<String, T> action) {
        if (node instanceof Branch<T> branch) {
            for (Node<T> each : branch.nodes) {
                forEach(each, action);
            }
            return;
        }
        for (Leaf<T> leaf = (Leaf<T>) node; leaf != null; leaf = leaf.next) {
            action.accept(leaf.path, leaf.value);
        }
    }
}
