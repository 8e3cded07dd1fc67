package io.whatnot.core.state.tree;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the elements to prune: idle elements with no remaining children. It visits children before their parents, so an
 * idle subtree is pruned as a whole. Wherever the search stops, pruning its result leaves no orphan.
 *
 * <p>The search visits a limited number of elements, whatever the size of the tree, and remembers where it stopped.
 */
public final class IdleSearch {
    private final Rule rule;
    private final int looksMax;
    private final int foundMax;
    private final long bytesMax;
    private final List<Elements.Placed> found = new ArrayList<>();
    private @Nullable AbsolutePath last;
    private int looks;
    private long bytes;

    /** Decides which elements to prune. */
    public interface Rule {
        /** Whether another rule applies to the path and its subtree. */
        boolean isAnothers(AbsolutePath path);

        /** Whether to prune an element that has no remaining children and was last active at the given time. */
        boolean goes(Elements.Placed placed, long activeMillis);

        /** The estimated size in bytes of the event for pruning the element. */
        long bytes(Elements.Placed placed);
    }

    /**
     * Creates a search with the given limits.
     *
     * @param rule decides which elements to prune
     * @param looksMax how many elements it may look at
     * @param foundMax how many it may find
     * @param bytesMax the limit on the estimated bytes of the events; the last element may exceed it
     */
    public IdleSearch(Rule rule, int looksMax, int foundMax, long bytesMax) {
        this.rule = rule;
        this.looksMax = looksMax;
        this.foundMax = foundMax;
        this.bytesMax = bytesMax;
    }

    /** The elements to prune, children before their parents. */
    public List<Elements.Placed> found() {
        return found;
    }

    /** How many elements it has looked at. */
    public int looks() {
        return looks;
    }

    /** The last visited element, after which the next search resumes; null if there was none. */
    public @Nullable AbsolutePath last() {
        return last;
    }

    /** Visits a subtree from after {@code after}, its root last. Returns false if it reaches a limit. */
    boolean visit(ElementNode node, AbsolutePath path, @Nullable AbsolutePath after, long coveredMillis) {
        AbsolutePath within = after != null && after.depth() > path.depth() && after.startsWith(path) ? after : null;
        Iterator<OrderedMap.Entry<String, ElementNode>> children = within == null
                ? node.children().iterator()
                : node.children().iterator(within.section(path.depth()), within.depth() > path.depth() + 1);
        int gone = 0;
        while (children.hasNext()) {
            OrderedMap.Entry<String, ElementNode> child = children.next();
            AbsolutePath childPath = path.resolve(SubPath.of(child.key()));
            if (rule.isAnothers(childPath)) {
                continue;
            }
            long covered = Math.max(coveredMillis, child.value().coveredMillis());
            if (!visit(child.value(), childPath, within, covered)) {
                return false;
            }
            if (!found.isEmpty() && found.getLast().path().equals(childPath)) {
                gone++;
            }
        }
        if (looks >= looksMax || found.size() >= foundMax || bytes >= bytesMax) {
            return false;
        }
        looks++;
        last = path;
        Elements.Placed placed = new Elements.Placed(path, node.element());
        if (gone == node.children().size() && rule.goes(placed, Math.max(node.activeMillis(), coveredMillis))) {
            found.add(placed);
            bytes += rule.bytes(placed);
        }
        return true;
    }
}
