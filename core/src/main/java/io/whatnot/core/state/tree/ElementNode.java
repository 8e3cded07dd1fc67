package io.whatnot.core.state.tree;

import io.whatnot.core.model.SubPath;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;

/**
 * A registered element and its subtree. The edit that created a node changes it in place; any other edit copies it.
 */
final class ElementNode {
    static final OrderedMap<String, ElementNode> NO_CHILDREN = OrderedMap.empty(SubPath::compareNames);

    private final Edit edit;
    Element element;
    OrderedMap<String, ElementNode> children;
    int below;
    private Activity activity = Activity.NONE;

    /** A separate object, because most elements are in namespaces that don't record activity. */
    private record Activity(long activeMillis, long coveredMillis) {
        static final Activity NONE = new Activity(0, 0);
    }

    ElementNode(Edit edit, Element element) {
        this.edit = edit;
        this.element = element;
        this.children = NO_CHILDREN;
    }

    /** Returns this node if the edit owns it, otherwise a copy that the edit owns. */
    ElementNode own(Edit edit) {
        if (this.edit == edit) {
            return this;
        }
        ElementNode copy = new ElementNode(edit, element);
        copy.children = children;
        copy.below = below;
        copy.activity = activity;
        return copy;
    }

    /** Returns the named child for in-place changes. The current edit must own this node. */
    ElementNode ownChild(String section) {
        ElementNode child = children.get(section);
        if (child == null) {
            throw new IllegalStateException("no element " + section + " is registered");
        }
        ElementNode own = child.own(edit);
        if (own != child) {
            children = children.put(edit, section, own);
        }
        return own;
    }

    /** The element itself. */
    Element element() {
        return element;
    }

    /** The nodes below, by section, in the order of paths. */
    OrderedMap<String, ElementNode> children() {
        return children;
    }

    /** How many elements are below it, at any depth. */
    int below() {
        return below;
    }

    /** The time of the last recorded activity at or below this element. */
    long activeMillis() {
        return activity.activeMillis;
    }

    /** The time of the last activity that covered the whole subtree, through a prefix lock. */
    long coveredMillis() {
        return activity.coveredMillis;
    }

    /** Sets both activity times. */
    void noteActivity(long activeMillis, long coveredMillis) {
        activity = new Activity(activeMillis, coveredMillis);
    }

    /** The number of elements in the subtree, including this element. */
    int weight() {
        return below + 1;
    }
}
