package io.whatnot.cache;

import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.core.model.CacheKeys;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the keys and groups of one cache into hashes, on which all processes agree. */
final class KeyHasher {
    private final Function<Object, String> keyText;
    private final List<Function<Object, ? extends @Nullable Object>> groupings;
    /** Functions can't be compared, so processes compare their names. */
    private final long grouping;

    KeyHasher(Settings settings) {
        this.keyText = settings.keyText;
        this.groupings = List.copyOf(settings.groupings.values());
        this.grouping =
                KeyHash.of(KeyText.of(List.copyOf(settings.groupings.keySet()))).asGrouping();
    }

    KeyHash hash(Object key) {
        String text = keyText.apply(Objects.requireNonNull(key, "the key is null"));
        Objects.requireNonNull(text, "keyText has returned null, but must give each key a text");
        return text.equals(KeyText.UNKNOWN) ? KeyHash.UNKNOWN : KeyHash.of(text);
    }

    /** Returns null if the cache has no groups here. Another process may have some, and the key may be in any of them. */
    long @Nullable [] groupsOf(Object key) {
        if (groupings.isEmpty()) {
            return null;
        }
        long[] groups = new long[1 + groupings.size()];
        groups[0] = grouping;
        int count = 1;
        for (Function<Object, ? extends @Nullable Object> function : groupings) {
            Object group = function.apply(key);
            if (group != null) {
                groups[count++] = group(group);
            }
        }
        return count == groups.length ? groups : Arrays.copyOf(groups, count);
    }

    /** The item of a key or a {@link KeyGroup}. */
    long item(Object key) {
        return key instanceof KeyGroup ? group(key) : hash(key).asKey();
    }

    CacheKeys items(Collection<?> keys) {
        return Objects.requireNonNull(keys, "the keys are null; to drop all, call invalidateAll()")
                                .size()
                        > CacheKeys.ITEMS_MAX
                ? CacheKeys.ALL
                : list(keys.stream().mapToLong(this::item).toArray());
    }

    /** A list with a group also tells by which rules that was named. */
    CacheKeys list(long... items) {
        CacheKeys keys = CacheKeys.of(items);
        return keys.has(CacheKeys.Kind.GROUP) ? keys.and(CacheKeys.of(grouping)) : keys;
    }

    private static long group(Object name) {
        return KeyHash.of(textOfGroup(name)).asGroup();
    }

    static String textOfGroup(Object name) {
        try {
            return name instanceof KeyGroup group ? textOfGroup(group.name()) : KeyText.of(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "a " + name.getClass().getTypeName()
                            + " can't name a group of a coherent cache, because it has no text that is certainly the same in all processes. Use a string, number, UUID or enum, or a record or list of these",
                    e);
        }
    }
}
