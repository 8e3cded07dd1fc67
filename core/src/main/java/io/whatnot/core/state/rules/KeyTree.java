package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.tree.Element;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Shows keys as elements, and finds the keys of a subtree. */
public final class KeyTree {
    /** A key does not remember who changed it. */
    private static final Actor UNKNOWN = new Actor("unknown", 0);

    /** Stands for a path that is no key, but has keys below it. */
    static final Element IMPLIED = new Element(Value.NONE, 0, 0, 0, Actor.CLUSTER, 0, 0, 0);

    private static final Key SLASH = Key.of("/");

    private KeyTree() {}

    public static @Nullable Element get(KeySpace space, AbsolutePath path) {
        Key key = KeyPaths.keyOf(path);
        KeyRecord record = key == null ? null : space.get(key);
        return record == null ? null : element(space, record);
    }

    /** A key with a key lease shows the ttl of that lease. */
    static Element element(KeySpace space, KeyRecord record) {
        KeyLease lease = record.lease() == 0 ? null : space.lease(record.lease());
        return new Element(
                record.value(),
                record.version(),
                record.createRevision(),
                record.modRevision(),
                UNKNOWN,
                lease == null ? 0 : lease.ttlSeconds() * 1_000,
                lease == null ? 0 : lease.deadlineMillis(),
                0);
    }

    /** What the keys below a path begin with, up to the name of the child; null if no key can be below it. */
    static @Nullable Key prefixBelow(AbsolutePath path) {
        if (path.isRoot()) {
            return SLASH; // apart from the keys below KeyPaths.UNROOTED
        }
        if (path.equals(KeyPaths.UNROOTED)) {
            return Key.EMPTY;
        }
        Key key = KeyPaths.keyOf(path);
        return key == null ? null : withSlash(key);
    }

    static Key withSlash(Key key) {
        byte[] bytes = Arrays.copyOf(key.array(), key.size() + 1);
        bytes[key.size()] = '/';
        return Key.wrap(bytes);
    }

    /** The ranges of the keys at and below a path, in byte order; none if no key can be there. */
    public static List<KeyRange> subtree(AbsolutePath path) {
        if (path.isRoot()) {
            return List.of(KeyRange.ALL);
        }
        if (path.equals(KeyPaths.UNROOTED)) {
            return List.of(
                    new KeyRange(Key.FIRST, SLASH),
                    new KeyRange(KeyRange.withPrefix(SLASH).until(), Key.FIRST));
        }
        Key key = KeyPaths.keyOf(path);
        return key == null ? List.of() : List.of(KeyRange.of(key), KeyRange.withPrefix(withSlash(key)));
    }

    /** The number of keys at and below a path, also those without a path. O(log n). */
    static int count(KeySpace space, AbsolutePath path) {
        return subtree(path).stream().mapToInt(space::count).sum();
    }
}
