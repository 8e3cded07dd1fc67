package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Reads any namespace as a tree of elements, also a key namespace. */
public final class Trees {
    private Trees() {}

    /** The element or key at a path; null if there is none. A namespace that does not exist has not even a root. */
    public static @Nullable Element get(State state, String namespace, AbsolutePath path) {
        KeySpace space = state.keys.space(namespace);
        if (space != null && !path.isRoot()) {
            return KeyTree.get(space, path);
        }
        return state.elements.hasNamespace(namespace) ? state.elements.get(namespace, path) : null;
    }

    /** The deepest element or key at or above a path. */
    public static Elements.Placed closest(State state, String namespace, AbsolutePath path) {
        KeySpace space = state.keys.space(namespace);
        for (int depth = path.depth(); space != null && depth > 0; depth--) {
            Element element = KeyTree.get(space, path.ancestor(depth));
            if (element != null) {
                return new Elements.Placed(path.ancestor(depth), element);
            }
        }
        return state.elements.closest(namespace, path);
    }

    /**
     * The elements below a path, parents first, starting after {@code after}.
     *
     * @param recursive everything below, or only the children. Only children include the implied parents of keys
     */
    public static Iterator<Elements.Placed> below(
            State state, String namespace, AbsolutePath path, boolean recursive, AbsolutePath after) {
        KeySpace space = state.keys.space(namespace);
        return space == null
                ? state.elements.below(namespace, path, recursive, after)
                : new KeyTreeWalk(space, path, recursive, after);
    }

    /** How many elements or keys a namespace has, with its root. */
    public static int count(State state, String namespace) {
        KeySpace space = state.keys.space(namespace);
        return state.elements.count(namespace) + (space == null ? 0 : space.size());
    }
}
