package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches that a revision may concern. That costs the depth of each event's path, plus the number of groups that are found.
 * Used by one thread, unless a method says otherwise.
 */
final class WatchIndex {
    /** Names the watches of one connection that have the same selection. */
    record Group(WatchConnection connection, Selection selection) {}

    /** A chain of lists of events. Each list is in order, and many groups share it. */
    record Candidates(List<SharedEvent> events, @Nullable Candidates more, int size) {
        private static Candidates of(List<SharedEvent> events, @Nullable Candidates more) {
            return new Candidates(events, more, events.size() + (more == null ? 0 : more.size));
        }
    }

    /** A group, and the events that may match its selection. {@code watches} is the index's own set. */
    record Match(Group group, Set<Watch> watches, Candidates candidates) {}

    private static class Node {
        Map<Group, Set<Watch>> exact = Map.of();
        Map<Group, Set<Watch>> recursive = Map.of();
        volatile Map<String, Node> children = Map.of();

        /** The changes that {@link #exact} and {@link #recursive} want, and perhaps more after a removal. Only replaced. */
        volatile Set<Change> exactChanges = Set.of();

        volatile Set<Change> recursiveChanges = Set.of();

        /** How many of its watches want the events of locks. */
        int lockWatches;

        boolean isEmpty() {
            return exact.isEmpty() && recursive.isEmpty() && children.isEmpty();
        }
    }

    private static final class Root extends Node {
        /** The nodes with such watches. Those of a subtree are adjacent. */
        final NavigableMap<AbsolutePath, Node> wantingLocks = new TreeMap<>();
    }

    /** The events of one revision that concern a node. */
    private static final class Hit {
        final List<SharedEvent> atPath = new ArrayList<>();
        final List<SharedEvent> inSubtree = new ArrayList<>();

        @Nullable
        Candidates locksAbove;
    }

    private final Map<String, Root> namespaces = new ConcurrentHashMap<>();

    void add(Watch watch) {
        Selection selection = watch.selection;
        Root root = namespaces.computeIfAbsent(selection.namespace(), _ -> new Root());
        Node node = root;
        for (int depth = 0; depth < selection.path().depth(); depth++) {
            if (node.children.isEmpty()) {
                node.children = new ConcurrentHashMap<>(1);
            }
            node = node.children.computeIfAbsent(selection.path().section(depth), _ -> new Node());
        }
        if (selection.wantsLocks() && node.lockWatches++ == 0) {
            root.wantingLocks.put(selection.path(), node);
        }
        if (selection.recursive()) {
            node.recursive = with(node.recursive, watch);
            node.recursiveChanges = union(node.recursiveChanges, selection.changes());
        } else {
            node.exact = with(node.exact, watch);
            node.exactChanges = union(node.exactChanges, selection.changes());
        }
    }

    private static Map<Group, Set<Watch>> with(Map<Group, Set<Watch>> groups, Watch watch) {
        Map<Group, Set<Watch>> own = groups.isEmpty() ? LinkedHashMap.newLinkedHashMap(1) : groups;
        own.computeIfAbsent(new Group(watch.connection, watch.selection), _ -> LinkedHashSet.newLinkedHashSet(1))
                .add(watch);
        return own;
    }

    private static Set<Change> union(Set<Change> some, Set<Change> more) {
        if (some.isEmpty() || some.containsAll(more)) {
            return some.isEmpty() ? more : some;
        }
        Set<Change> all = EnumSet.copyOf(more);
        all.addAll(some);
        return all;
    }

    /** Removes a watch, and returns whether it was in the index. */
    boolean remove(Watch watch) {
        Root root = namespaces.get(watch.namespace());
        if (root == null || !remove(root, root, 0, watch)) {
            return false;
        }
        if (root.isEmpty()) {
            namespaces.remove(watch.namespace());
        }
        return true;
    }

    private static boolean remove(Root root, Node node, int depth, Watch watch) {
        Selection selection = watch.selection;
        if (depth == selection.path().depth()) {
            return removeAt(root, node, watch);
        }
        String section = selection.path().section(depth);
        Node child = node.children.get(section);
        if (child == null || !remove(root, child, depth + 1, watch)) {
            return false;
        }
        if (child.isEmpty()) {
            node.children.remove(section);
        }
        return true;
    }

    private static boolean removeAt(Root root, Node node, Watch watch) {
        Map<Group, Set<Watch>> groups = watch.selection.recursive() ? node.recursive : node.exact;
        Group group = new Group(watch.connection, watch.selection);
        Set<Watch> watches = groups.get(group);
        if (watches == null || !watches.remove(watch)) {
            return false;
        }
        if (watches.isEmpty()) {
            groups.remove(group);
        }
        if (watch.selection.wantsLocks() && --node.lockWatches == 0) {
            root.wantingLocks.remove(watch.selection.path());
        }
        if (node.exact.isEmpty()) {
            node.exactChanges = Set.of();
        }
        if (node.recursive.isEmpty()) {
            node.recursiveChanges = Set.of();
        }
        return true;
    }

    /** Returns the groups at the events' paths, the recursive ones above them, and those below a prefix lock. */
    List<Match> matching(String namespace, List<SharedEvent> events) {
        Root root = namespaces.get(namespace);
        List<Match> matches = new ArrayList<>();
        if (root == null) {
            return matches;
        }
        Map<Node, Hit> hits = new LinkedHashMap<>();
        Map<AbsolutePath, List<SharedEvent>> prefixLocks = new LinkedHashMap<>();
        for (SharedEvent shared : events) {
            addAlong(root, shared, hits);
            if (Selection.isOfPrefixLock(shared.event)) {
                prefixLocks
                        .computeIfAbsent(shared.event.path(), _ -> new ArrayList<>())
                        .add(shared);
            }
        }
        prefixLocks.forEach((path, locks) -> addBelow(root, path, locks, hits));
        hits.forEach((node, hit) -> {
            addMatches(node.recursive, Candidates.of(hit.inSubtree, hit.locksAbove), matches);
            addMatches(node.exact, Candidates.of(hit.atPath, hit.locksAbove), matches);
        });
        return matches;
    }

    /** Adds an event to the nodes along its path that want it. */
    private static void addAlong(Root root, SharedEvent shared, Map<Node, Hit> hits) {
        AbsolutePath path = shared.event.path();
        Node node = root;
        for (int depth = 0; node != null; depth++) {
            if (node.recursiveChanges.contains(shared.event.change())) {
                hits.computeIfAbsent(node, _ -> new Hit()).inSubtree.add(shared);
            }
            if (depth == path.depth() && node.exactChanges.contains(shared.event.change())) {
                hits.computeIfAbsent(node, _ -> new Hit()).atPath.add(shared);
            }
            node = depth < path.depth() ? node.children.get(path.section(depth)) : null;
        }
    }

    private static void addBelow(Root root, AbsolutePath path, List<SharedEvent> locks, Map<Node, Hit> hits) {
        for (Map.Entry<AbsolutePath, Node> below :
                root.wantingLocks.tailMap(path, false).entrySet()) {
            if (!below.getKey().startsWith(path)) {
                return;
            }
            Hit hit = hits.computeIfAbsent(below.getValue(), _ -> new Hit());
            hit.locksAbove = Candidates.of(locks, hit.locksAbove);
        }
    }

    private static void addMatches(Map<Group, Set<Watch>> groups, Candidates candidates, List<Match> matches) {
        if (candidates.size > 0) {
            groups.forEach((group, watches) -> matches.add(new Match(group, watches, candidates)));
        }
    }

    /** Whether {@link #matching} may find a watch for this event. Has no false negatives. Thread-safe. */
    boolean hasMatching(WatchEvent event) {
        Node node = namespaces.get(event.namespace());
        for (int depth = 0; node != null; depth++) {
            if (node.recursiveChanges.contains(event.change())) {
                return true;
            }
            if (depth == event.path().depth()) {
                return node.exactChanges.contains(event.change())
                        || (!node.children.isEmpty() && Selection.isOfPrefixLock(event));
            }
            node = node.children.get(event.path().section(depth));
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

    List<String> namespaces() {
        return List.copyOf(namespaces.keySet());
    }

    /** Returns a copy of all watches in a namespace. */
    List<Watch> all(String namespace) {
        List<Watch> all = new ArrayList<>();
        addAll(namespaces.get(namespace), all);
        return all;
    }

    private static void addAll(@Nullable Node node, List<Watch> all) {
        if (node != null) {
            node.recursive.values().forEach(all::addAll);
            node.exact.values().forEach(all::addAll);
            node.children.values().forEach(child -> addAll(child, all));
        }
    }
}
