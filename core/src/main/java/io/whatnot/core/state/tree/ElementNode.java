package io.whatnot.core.state.tree;

import io.whatnot.core.model.SubPath;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;

/**
 * A registered element and what is registered below it. It is changed in place under the edit that it was made under, and
 * copied under any other.
 */
final class ElementNode {
    static final OrderedMap<String, ElementNode> NO_CHILDREN = OrderedMap.empty(SubPath::compareNames);

    private final Edit edit;
    Element element;
    OrderedMap<String, ElementNode> children;
    int below;
    private Activity activity = Activity.NONE;

    /** Kept apart, for most elements are in namespaces where it is not noted. */
    private record Activity(long activeMillis, long coveredMillis) {
        static final Activity NONE = new Activity(0, 0);
    }

    ElementNode(Edit edit, Element element) {
        this.edit = edit;
        this.element = element;
        this.children = NO_CHILDREN;
    }

    /** This node if it may be changed in place under that edit, or else a copy that may be. */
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

    /** The child of that name, to be changed, of a node that may be changed in place itself. */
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

    /** When somebody last had to do with it or anything below, as far as that was noted. */
    long activeMillis() {
        return activity.activeMillis;
    }

    /** When somebody last had to do with all of that at once, by a lock on the prefix. */
    long coveredMillis() {
        return activity.coveredMillis;
    }

    /** Notes both. */
    void noteActivity(long activeMillis, long coveredMillis) {
        activity = new Activity(activeMillis, coveredMillis);
    }

    /** Itself and all below. */
    int weight() {
        return below + 1;
    }
}
