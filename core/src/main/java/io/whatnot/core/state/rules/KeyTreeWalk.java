package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys below a path as over a tree: parents first, siblings in the order of their unescaped bytes, and
 * {@link KeyPaths#UNROOTED} as the root's last child. It skips through the flat map, with a few searches for each child.
 */
final class KeyTreeWalk implements Iterator<Elements.Placed> {
    private final KeySpace space;
    private final boolean recursive;
    private final Deque<Level> levels = new ArrayDeque<>();
    /** Whether the walk goes on to {@link KeyPaths#UNROOTED} after the last level. */
    private boolean unrootedIsLeft;

    private Elements.@Nullable Placed next;

    /** A parent whose children are being visited. */
    private static final class Level {
        /** What the keys below it begin with. */
        final Key prefix;
        /** The prefix and the name of the last child; null before the first. */
        @Nullable
        Key last;

        Level(Key prefix) {
            this.prefix = prefix;
            this.last = prefix.isEmpty() ? Key.EMPTY : null; // an empty first name would be a leading slash
        }
    }

    /**
     * Starts after the path {@code after}, which need not exist.
     *
     * @param recursive whether to visit all keys below, or else the children, including implied parents
     */
    KeyTreeWalk(KeySpace space, AbsolutePath path, boolean recursive, AbsolutePath after) {
        this.space = space;
        this.recursive = recursive;
        boolean isInUnrooted = path.isRoot() && after.startsWith(KeyPaths.UNROOTED);
        unrootedIsLeft = path.isRoot() && !isInUnrooted;
        if (isInUnrooted && !recursive) {
            return;
        }
        AbsolutePath top = isInUnrooted ? KeyPaths.UNROOTED : path;
        Key prefix = KeyTree.prefixBelow(top);
        for (int depth = top.depth(); prefix != null; depth++) {
            Level level = new Level(prefix);
            levels.push(level);
            if (depth == after.depth()) {
                return;
            }
            level.last = join(prefix, KeyPaths.unescape(after.section(depth)));
            prefix = recursive ? KeyTree.prefixBelow(after.ancestor(depth + 1)) : null;
        }
    }

    @Override
    public boolean hasNext() {
        while (next == null && (!levels.isEmpty() || unrootedIsLeft)) {
            next = levels.isEmpty() ? visitUnrooted() : visitChild(levels.element());
        }
        return next != null;
    }

    @Override
    public Elements.Placed next() {
        Elements.Placed found = hasNext() ? next : null;
        if (found == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return found;
    }

    private Elements.@Nullable Placed visitUnrooted() {
        unrootedIsLeft = false;
        if (recursive) {
            levels.push(new Level(Key.EMPTY));
            return null;
        }
        return KeyTree.count(space, KeyPaths.UNROOTED) == 0
                ? null
                : new Elements.Placed(KeyPaths.UNROOTED, KeyTree.IMPLIED);
    }

    /** Goes to the next child, and returns it if it is shown. */
    private Elements.@Nullable Placed visitChild(Level level) {
        Key child = nextChild(level);
        if (child == null) {
            levels.pop();
            return null;
        }
        level.last = child;
        AbsolutePath path = KeyPaths.pathOf(child);
        if (path == null) {
            return null;
        }
        if (recursive) {
            levels.push(new Level(KeyTree.withSlash(child)));
        }
        KeyRecord record = space.get(child);
        if (record != null) {
            return new Elements.Placed(path, KeyTree.element(space, record));
        }
        return recursive ? null : new Elements.Placed(path, KeyTree.IMPLIED);
    }

    /**
     * The lowest child after the last one, as the key that it has or would have. Byte order is not the order of names:
     * {@code a-b} lies between {@code a} and {@code a/x}, because a dash is below the slash.
     */
    private @Nullable Key nextChild(Level level) {
        Key last = level.last;
        Key from = last == null ? level.prefix : last.next();
        while (true) {
            Key first = firstKey(from, level.prefix);
            if (first == null) {
                return null;
            }
            Key child = upToSlash(first, level.prefix.size());
            if (last == null || child.compareTo(last) > 0) {
                return lowestParent(child, level);
            }
            from = KeyRange.withPrefix(KeyTree.withSlash(child)).until(); // past the subtree of an earlier child
        }
    }

    /** The lowest unvisited child whose name begins that of {@code child}, and whose keys come later; else {@code child}. */
    private Key lowestParent(Key child, Level level) {
        byte[] bytes = child.array();
        Key last = level.last;
        int endMax = Math.min(bytes.length - 1, level.prefix.size() + SubPath.BYTES_MAX);
        for (int end = level.prefix.size(); end <= endMax; end++) {
            if (Byte.toUnsignedInt(bytes[end]) < '/') {
                Key shorter = Key.wrap(Arrays.copyOf(bytes, end));
                Key below = KeyTree.withSlash(shorter);
                if ((last == null || shorter.compareTo(last) > 0) && firstKey(below, below) != null) {
                    return shorter;
                }
            }
        }
        return child;
    }

    /** The first key from {@code from} on, if it has the prefix. */
    private @Nullable Key firstKey(Key from, Key prefix) {
        Key first = space.firstKeyFrom(from);
        return first != null && first.startsWith(prefix) ? first : null;
    }

    private static Key upToSlash(Key key, int from) {
        byte[] bytes = key.array();
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] == '/') {
                return Key.wrap(Arrays.copyOf(bytes, i));
            }
        }
        return key;
    }

    private static Key join(Key prefix, byte[] name) {
        byte[] bytes = Arrays.copyOf(prefix.array(), prefix.size() + name.length);
        System.arraycopy(name, 0, bytes, prefix.size(), name.length);
        return Key.wrap(bytes);
    }
}
