package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches that match a path, in time proportional to the path's depth plus the number of matches. Used by one
 * thread; other threads may call {@link #hasMatching}.
 *
 * @param <W> watches
 */
final class WatchIndex<W> {
    private static final class Node<W> {
        final Set<W> exact = new LinkedHashSet<>();
        final Set<W> recursive = new LinkedHashSet<>();
        final Map<String, Node<W>> children = new ConcurrentHashMap<>();
        /** For other threads: the changes that {@link #exact} and {@link #recursive} want, and perhaps more after a removal. Never changed, only replaced. */
        volatile Set<Change> exactChanges = Set.of();

        volatile Set<Change> recursiveChanges = Set.of();

        boolean isEmpty() {
            return exact.isEmpty() && recursive.isEmpty() && children.isEmpty();
        }
    }

    private final Map<String, Node<W>> namespaces = new ConcurrentHashMap<>();
    private final Function<W, Set<Change>> changes;

    /**
     * Creates an empty index.
     *
     * @param changes returns the kinds of change that a watch wants
     */
    WatchIndex(Function<W, Set<Change>> changes) {
        this.changes = changes;
    }

    void add(String namespace, AbsolutePath path, boolean recursive, W watch) {
        Node<W> node = namespaces.computeIfAbsent(namespace, n -> new Node<>());
        for (String section : path.sections()) {
            node = node.children.computeIfAbsent(section, s -> new Node<>());
        }
        if (recursive) {
            node.recursive.add(watch);
            node.recursiveChanges = union(node.recursiveChanges, changes.apply(watch));
        } else {
            node.exact.add(watch);
            node.exactChanges = union(node.exactChanges, changes.apply(watch));
        }
    }

    private static Set<Change> union(Set<Change> some, Set<Change> more) {
        if (some.containsAll(more)) {
            return some;
        }
        Set<Change> all = EnumSet.copyOf(more);
        all.addAll(some);
        return all;
    }

    void remove(String namespace, AbsolutePath path, boolean recursive, W watch) {
        Node<W> root = namespaces.get(namespace);
        if (root != null && remove(root, path, 0, recursive, watch)) {
            namespaces.remove(namespace);
        }
    }

    /** Removes the watch; returns true if the node is now empty. */
    private boolean remove(Node<W> node, AbsolutePath path, int depth, boolean recursive, W watch) {
        if (depth == path.depth()) {
            (recursive ? node.recursive : node.exact).remove(watch);
            if (node.exact.isEmpty()) {
                node.exactChanges = Set.of();
            }
            if (node.recursive.isEmpty()) {
                node.recursiveChanges = Set.of();
            }
        } else {
            String section = path.section(depth);
            Node<W> child = node.children.get(section);
            if (child != null && remove(child, path, depth + 1, recursive, watch)) {
                node.children.remove(section);
            }
        }
        return node.isEmpty();
    }

    /** Visits the watches of the path itself and the recursive watches at or above it. */
    void matching(String namespace, AbsolutePath path, Consumer<W> visitor) {
        Node<W> node = namespaces.get(namespace);
        for (int depth = 0; node != null; depth++) {
            node.recursive.forEach(visitor);
            if (depth == path.depth()) {
                node.exact.forEach(visitor);
                return;
            }
            node = node.children.get(path.section(depth));
        }
    }

    /** Whether {@link #matching} may find a watch for this change. Has no false negatives. Thread-safe. */
    boolean hasMatching(String namespace, AbsolutePath path, Change change) {
        Node<W> node = namespaces.get(namespace);
        for (int depth = 0; node != null; depth++) {
            if (node.recursiveChanges.contains(change)) {
                return true;
            }
            if (depth == path.depth()) {
                return node.exactChanges.contains(change);
            }
            node = node.children.get(path.section(depth));
        }
        return false;
    }

    /** Whether a namespace has a watch. Thread-safe. */
    boolean hasAny(String namespace) {
        return namespaces.containsKey(namespace);
    }

    /** Whether there are no watches. Thread-safe. */
    boolean isEmpty() {
        return namespaces.isEmpty();
    }

    /** Visits all watches in a namespace. */
    void all(String namespace, Consumer<W> visitor) {
        all(namespaces.get(namespace), visitor);
    }

    private void all(@Nullable Node<W> node, Consumer<W> visitor) {
        if (node != null) {
            node.recursive.forEach(visitor);
            node.exact.forEach(visitor);
            node.children.values().forEach(child -> all(child, visitor));
        }
    }
}
