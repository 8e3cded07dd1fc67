package io.whatnot.cache;

import io.whatnot.cache.internal.Collations;
import io.whatnot.cache.internal.TenantKey;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.core.model.CacheKeys;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the keys and groups of one cache into hashes, on which all processes agree. A database may take several spellings for one key, so
 * each also has the hash of its {@linkplain Collations#folded folded} text. The exact hash is needed too, because folding follows the
 * JVM's version of Unicode, so two processes may fold the same text differently.
 */
final class KeyHasher {
    /** No writer has it, so a write of any group drops the entries that depend on it. */
    private static final long NO_GROUPING = KeyHash.of("").asGrouping();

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

    /** Also refuses a wrong key. */
    String textOf(Object key) {
        String text = keyText.apply(TenantKey.plain(Objects.requireNonNull(key, "the key is null")));
        return Objects.requireNonNull(text, "keyText has returned null, but must give each key a text");
    }

    /** The items of a key's text, the exact one first. */
    static long[] itemsOf(String text) {
        return text.equals(KeyText.UNKNOWN)
                ? new long[] {KeyHash.UNKNOWN.asKey()}
                : spellingsOf(text).mapToLong(KeyHash::asKey).toArray();
    }

    private static Stream<KeyHash> spellingsOf(String text) {
        String folded = Collations.folded(text);
        return folded.equals(text) ? Stream.of(KeyHash.of(text)) : Stream.of(KeyHash.of(text), KeyHash.of(folded));
    }

    /**
     * The other items whose write drops the entry of a key. Null stands for any group: the cache has none here, but another process may.
     *
     * @param items those of the key
     */
    long @Nullable [] dependenciesOf(Object key, long[] items) {
        if (groupings.isEmpty()) {
            return items.length == 1 ? null : new long[] {NO_GROUPING, items[1]};
        }
        LongStream.Builder all = LongStream.builder().add(grouping);
        Arrays.stream(items, 1, items.length).forEach(all);
        for (Function<Object, ? extends @Nullable Object> function : groupings) {
            Object group = function.apply(TenantKey.plain(key));
            if (group != null) {
                itemsOfGroup(group).forEach(all);
            }
        }
        return all.build().toArray();
    }

    /** The items of a key or a {@link KeyGroup}. */
    LongStream itemsOfAny(Object key) {
        return key instanceof KeyGroup ? itemsOfGroup(key) : Arrays.stream(itemsOf(textOf(key)));
    }

    CacheKeys items(Collection<?> keys) {
        Objects.requireNonNull(keys, "the keys are null; to drop all, call invalidateAll()");
        return keys.size() > CacheKeys.ITEMS_MAX
                ? CacheKeys.ALL
                : list(keys.stream().flatMapToLong(this::itemsOfAny).toArray());
    }

    /** A list with a group also tells by which rules that was named. */
    CacheKeys list(long... items) {
        CacheKeys keys = CacheKeys.of(items);
        return keys.has(CacheKeys.Kind.GROUP) ? keys.and(CacheKeys.of(grouping)) : keys;
    }

    private static LongStream itemsOfGroup(Object name) {
        return spellingsOf(textOfGroup(name)).mapToLong(KeyHash::asGroup);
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
