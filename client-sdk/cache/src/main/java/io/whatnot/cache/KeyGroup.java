package io.whatnot.cache;

import java.util.Objects;

/**
 * Stands for all keys of a {@linkplain CoherentCache.Builder#groupBy group}, where only a key can be named: in Spring's
 * {@code @CacheEvict}, for example.
 *
 * @param name what the cache's function returns for these keys
 */
public record KeyGroup(Object name) {
    /** Refuses a name without a {@linkplain KeyText text} with an {@link IllegalArgumentException}. */
    public KeyGroup {
        KeyHasher.textOfGroup(Objects.requireNonNull(name, "the group is null"));
    }

    /** The group of that name. */
    public static KeyGroup of(Object name) {
        return new KeyGroup(name);
    }
}
