package io.whatnot.core.state.tree;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.TopicPaths;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registered elements of all namespaces. An element's ancestors are registered too; the root always is.
 *
 * <p>A lookup costs O(depth), and a listing adds the size of its result. Changes copy the path from the root once per
 * log entry.
 *
 * <p>A missing namespace is treated like an empty one, and created only when a command will succeed.
 */
public final class Elements {
    /** The estimated size of a namespace, without its name and elements. */
    public static final long NAMESPACE_BYTES = 300;

    /** The estimated size of an element, without its path and value. */
    private static final long ELEMENT_BYTES = 300;

    private static final long DEADLINE_BYTES = 150;
    private static final long EPHEMERAL_BYTES = 150;

    private static final Tree UNBORN =
            new Tree(new Edit(), "", 0, new Element(Value.NONE, 1, 0, 0, Actor.CLUSTER, 0, 0, 0));

    private final Edit edit;
    private OrderedMap<String, Tree> trees;
    private long bytes;

    /** One namespace's tree: changed in place under its own edit, copied under any other. */
    private static final class Tree {
        final Edit edit;
        final String name;
        final long createRevision;
        /** About how much memory it takes. */
        long bytes;

        ElementNode root;

        Tree(Edit edit, String name, long createRevision, Element root) {
            this.edit = edit;
            this.name = name;
            this.createRevision = createRevision;
            this.root = new ElementNode(edit, root);
        }

        private Tree(Tree from, Edit edit) {
            this.edit = edit;
            this.name = from.name;
            this.createRevision = from.createRevision;
            this.bytes = from.bytes;
            this.root = from.root.own(edit);
        }
    }

    /**
     * An element and where it is.
     *
     * @param path the element's path
     * @param element the element
     */
    public record Placed(AbsolutePath path, Element element) {}

    /** Creates an instance without namespaces. */
    public Elements(Edit edit) {
        this.edit = edit;
        this.trees = OrderedMap.empty();
    }

    /** The same elements, to be changed under another edit. */
    public Elements(Elements from, Edit edit) {
        this.edit = edit;
        this.trees = from.trees;
        this.bytes = from.bytes;
    }

    // ---- namespaces

    /** Whether there is a namespace of that name. */
    public boolean hasNamespace(String namespace) {
        return trees.containsKey(namespace);
    }

    /** Returns the stored instance of the name if the namespace exists, so that its objects share one string. */
    public String sharedName(String namespace) {
        Tree tree = trees.get(namespace);
        return tree == null ? namespace : tree.name;
    }

    /** How many namespaces there are. */
    public int namespaceCount() {
        return trees.size();
    }

    /** The names of all namespaces, in order. */
    public List<String> namespaces() {
        List<String> names = new ArrayList<>(trees.size());
        trees.forEach(tree -> names.add(tree.key()));
        return names;
    }

    /** The revision a namespace was made at. */
    public long createRevision(String namespace) {
        return tree(namespace).createRevision;
    }

    /** About how much memory all of them take. */
    public long bytes() {
        return bytes;
    }

    /** About how much memory an element takes at a path; the same on all nodes. */
    public static long bytes(AbsolutePath path, Element element) {
        return ELEMENT_BYTES
                + path.length()
                + element.value().size()
                + element.value().contentType().length()
                + (element.ttlMillis() == 0 ? 0 : DEADLINE_BYTES)
                + (element.ephemeralSession() == 0 ? 0 : EPHEMERAL_BYTES);
    }

    /** How many elements a namespace has, the root among them. */
    public int count(String namespace) {
        return tree(namespace).root.weight();
    }

    /** Adds a namespace in which only the root is registered. */
    public void createNamespace(String namespace, Element root) {
        Tree tree = new Tree(edit, namespace, root.createRevision(), root);
        trees = trees.put(edit, namespace, tree);
        count(tree, NAMESPACE_BYTES + namespace.length() + bytes(AbsolutePath.ROOT, root));
    }

    /** Removes a namespace. */
    public void dropNamespace(String namespace) {
        Tree gone = trees.get(namespace);
        bytes -= gone == null ? 0 : gone.bytes;
        trees = trees.remove(edit, namespace);
    }

    // ---- queries

    /** Whether an element outlasts its session, and is no mere parent, no message and no part of a coherent cache. May look at all. */
    public boolean hasData() {
        for (String namespace : namespaces()) {
            for (Iterator<Placed> all = below(namespace, AbsolutePath.ROOT, true, AbsolutePath.ROOT); all.hasNext(); ) {
                Placed each = all.next();
                boolean isMereParent = each.element.value().equals(Value.NONE) && countBelow(namespace, each.path) > 0;
                if (!isMereParent
                        && !each.element.isTemporaryParent()
                        && !TopicPaths.isMessage(each.path, each.element.ttlMillis())
                        && each.element.ephemeralSession() == 0
                        && CachePaths.around(namespace, each.path) == null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** What is registered at a path of a namespace, or null. A namespace that isn't there is like an empty one. */
    public @Nullable Element get(String namespace, AbsolutePath path) {
        ElementNode node = node(namespace, path);
        return node == null ? null : node.element();
    }

    /** The deepest registered element at or above a path. */
    public Placed closest(String namespace, AbsolutePath path) {
        ElementNode node = tree(namespace).root;
        for (int depth = 0; depth < path.depth(); depth++) {
            ElementNode child = node.children().get(path.section(depth));
            if (child == null) {
                return new Placed(path.ancestor(depth), node.element());
            }
            node = child;
        }
        return new Placed(path, node.element());
    }

    /** How many elements are registered below a registered path. */
    public int countBelow(String namespace, AbsolutePath path) {
        ElementNode node = node(namespace, path);
        return node == null ? 0 : node.below();
    }

    /**
     * The elements below a path, in path order, starting after {@code after}.
     *
     * @param recursive everything below, or only the children
     */
    public Iterator<Placed> below(String namespace, AbsolutePath path, boolean recursive, AbsolutePath after) {
        return new TreeWalk(tree(namespace).root, path, recursive, after);
    }

    /**
     * The paths that registering {@code path} would create: its missing ancestors from the top, then itself if missing.
     *
     * @param closest the deepest registered path at or above it
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    public static List<AbsolutePath> missing(AbsolutePath closest, AbsolutePath path) {
        if (closest.depth() == path.depth()) {
            return List.of();
        }
        List<AbsolutePath> missing = new ArrayList<>(path.depth() - closest.depth());
        for (int depth = closest.depth() + 1; depth <= path.depth(); depth++) {
            missing.add(path.ancestor(depth));
        }
        return missing;
    }

    // ---- rules

    /** The refusal of a command that requires the parent of this path, which is not the root. */
    public static Refused noParent(AbsolutePath path) {
        return new Refused(
                ErrorCode.NO_SUCH_ELEMENT,
                path.ancestor(path.depth() - 1)
                        + " is not registered, but the request for its child requires that it is present");
    }

    /** Refuses to register a path below an element that has a ttl or is ephemeral. */
    public static @Nullable Refused refuseBelowPassing(Placed closest, AbsolutePath path) {
        if (!closest.path.equals(path) && closest.element.isPassing()) {
            return new Refused(
                    ErrorCode.HAS_CHILDREN,
                    path + " can't be registered: " + closest.path
                            + " has a ttl or is ephemeral, and such elements can't have children");
        }
        return null;
    }

    /** Refuses to give a ttl to the root or to an element with children, or to make it ephemeral. */
    public @Nullable Refused refusePassing(String namespace, AbsolutePath path, boolean passing) {
        if (!passing) {
            return null;
        }
        if (path.isRoot()) {
            return new Refused(ErrorCode.INVALID_ARGUMENT, "the root can't have a ttl or be ephemeral");
        }
        int below = countBelow(namespace, path);
        if (below > 0) {
            return new Refused(
                    ErrorCode.HAS_CHILDREN,
                    path + " has " + below + " elements below it, so it can't have a ttl or be ephemeral");
        }
        return null;
    }

    /** Refuses if what is at the path does not meet the condition. */
    public @Nullable Refused refuseUnless(Condition condition, String namespace, AbsolutePath path) {
        return condition.equals(Condition.NONE) ? null : refuseUnless(condition, path, get(namespace, path));
    }

    /** Refuses unless {@code present}, which is at the path, meets the condition. */
    public static @Nullable Refused refuseUnless(Condition condition, AbsolutePath path, @Nullable Element present) {
        if (condition.ifAbsent() && present != null) {
            return new Refused(
                    ErrorCode.ELEMENT_EXISTS,
                    path + " is already registered with version " + present.version()
                            + ", but the request requires that it is absent",
                    present(present));
        }
        if (condition.ifPresent() && present == null) {
            return new Refused(
                    ErrorCode.NO_SUCH_ELEMENT,
                    path + " is not registered, but the request requires that it is present");
        }
        if (condition.ifVersion() != 0 && (present == null || present.version() != condition.ifVersion())) {
            return new Refused(
                    ErrorCode.CONDITION_FAILED,
                    path + (present == null ? " is not registered" : " has version " + present.version())
                            + ", but the request requires version " + condition.ifVersion(),
                    present(present));
        }
        if (condition.ifModRevision() != 0 && (present == null || present.modRevision() != condition.ifModRevision())) {
            return new Refused(
                    ErrorCode.CONDITION_FAILED,
                    path + (present == null ? " is not registered" : " changed at revision " + present.modRevision())
                            + ", but the request requires revision " + condition.ifModRevision(),
                    present(present));
        }
        return null;
    }

    private static Detail present(@Nullable Element element) {
        return element == null
                ? new Detail.Present(0, Revision.NONE)
                : new Detail.Present(element.version(), new Revision(element.modRevision()));
    }

    // ---- changes

    /** Registers an element whose parent is registered, or replaces what is registered there. */
    public void put(String namespace, AbsolutePath path, Element element) {
        Tree tree = editable(namespace);
        put(tree, tree.root, path, 0, element);
    }

    /** Returns true if the element is new. */
    private boolean put(Tree tree, ElementNode node, AbsolutePath path, int depth, Element element) {
        if (depth == path.depth()) {
            count(tree, bytes(path, element) - bytes(path, node.element));
            node.element = element;
            return false;
        }
        boolean isNew = depth + 1 == path.depth() && node.children.get(path.section(depth)) == null;
        if (isNew) {
            count(tree, bytes(path, element));
            node.children = node.children.put(edit, path.section(depth), new ElementNode(edit, element));
        } else {
            isNew = put(tree, node.ownChild(path.section(depth)), path, depth + 1, element);
        }
        node.below += isNew ? 1 : 0;
        return isNew;
    }

    /**
     * Removes an element and its subtree. For the root, removes only the descendants.
     *
     * @return the removed elements, deepest first, then in path order
     */
    public List<Placed> remove(String namespace, AbsolutePath path) {
        ElementNode node = node(namespace, path);
        if (node == null) {
            throw new IllegalStateException(path + " is not registered");
        }
        List<Placed> removed = new ArrayList<>(node.weight());
        if (!path.isRoot()) {
            removed.add(new Placed(path, node.element()));
        }
        below(namespace, path, true, path).forEachRemaining(removed::add);
        removed.sort(
                Comparator.comparingInt((Placed placed) -> placed.path.depth()).reversed());

        Tree tree = editable(namespace);
        if (path.isRoot()) {
            tree.root.children = ElementNode.NO_CHILDREN;
            tree.root.below = 0;
        } else {
            int weight = node.weight();
            ElementNode above = tree.root;
            for (int depth = 0; depth < path.depth() - 1; depth++) {
                above.below -= weight;
                above = above.ownChild(path.section(depth));
            }
            above.below -= weight;
            above.children = above.children.remove(edit, path.name());
        }
        for (Placed gone : removed) {
            count(tree, -bytes(gone.path, gone.element));
        }
        return removed;
    }

    // ---- activity

    /**
     * Records activity at a path and at its ancestors, as far as they are registered. O(depth).
     *
     * @param below whether the activity also covers the whole subtree
     */
    public void noteActivity(String namespace, AbsolutePath path, boolean below, long nowMillis) {
        if (!trees.containsKey(namespace)) {
            return;
        }
        ElementNode node = editable(namespace).root;
        for (int depth = 0; depth < path.depth(); depth++) {
            node.noteActivity(nowMillis, node.coveredMillis());
            if (!node.children.containsKey(path.section(depth))) {
                return;
            }
            node = node.ownChild(path.section(depth));
        }
        node.noteActivity(nowMillis, below ? nowMillis : node.coveredMillis());
    }

    /** The time of the last recorded activity at or below a registered path. O(depth). */
    public long activeMillis(String namespace, AbsolutePath path) {
        ElementNode node = tree(namespace).root;
        long covered = node.coveredMillis();
        for (int depth = 0; depth < path.depth(); depth++) {
            node = node.children().get(path.section(depth));
            if (node == null) {
                throw new IllegalStateException(path + " is not registered");
            }
            covered = Math.max(covered, node.coveredMillis());
        }
        return Math.max(node.activeMillis(), covered);
    }

    /** The activity times of a registered path, for an image: {@code activeMillis} and {@code coveredMillis}. */
    public long[] noted(String namespace, AbsolutePath path) {
        ElementNode root = tree(namespace).root;
        // If the root has no recorded activity, no element has.
        ElementNode node = root.activeMillis() == 0 ? null : TreeWalk.find(root, path);
        return node == null ? new long[2] : new long[] {node.activeMillis(), node.coveredMillis()};
    }

    /** Restores the activity times of a registered path from an image. */
    public void restoreActivity(String namespace, AbsolutePath path, long activeMillis, long coveredMillis) {
        ElementNode node = editable(namespace).root;
        for (int depth = 0; depth < path.depth(); depth++) {
            node = node.ownChild(path.section(depth));
        }
        node.noteActivity(activeMillis, coveredMillis);
    }

    /**
     * Searches for idle elements at and below a path. Resumes after {@code after}, unless it is null. Changes nothing.
     *
     * @return whether it got to the end
     */
    public boolean findIdle(String namespace, AbsolutePath path, @Nullable AbsolutePath after, IdleSearch search) {
        ElementNode node = tree(namespace).root;
        long covered = node.coveredMillis();
        for (int depth = 0; depth < path.depth(); depth++) {
            node = node.children().get(path.section(depth));
            if (node == null) {
                return true;
            }
            covered = Math.max(covered, node.coveredMillis());
        }
        return search.visit(node, path, after, covered);
    }

    private void count(Tree tree, long more) {
        tree.bytes += more;
        bytes += more;
    }

    /** A namespace's tree; a tree with only the root if the namespace does not exist yet. */
    private Tree tree(String namespace) {
        Tree tree = trees.get(namespace);
        return tree == null ? UNBORN : tree;
    }

    /** The tree of an existing namespace, for in-place changes. */
    private Tree editable(String namespace) {
        edit.requireOpen();
        Tree tree = trees.get(namespace);
        if (tree == null) {
            throw new IllegalStateException("no namespace " + namespace);
        }
        if (tree.edit == edit) {
            return tree;
        }
        Tree own = new Tree(tree, edit);
        trees = trees.put(edit, namespace, own);
        return own;
    }

    private @Nullable ElementNode node(String namespace, AbsolutePath path) {
        return TreeWalk.find(tree(namespace).root, path);
    }
}
