package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One put or delete of a key. A revision changes a key at most once.
 *
 * @param after the key after the change; null if it was deleted
 * @param before the key before the change; null if it was created
 */
@Internal
public record KeyChange(
        long revision, @Nullable KeyRecord after, @Nullable KeyRecord before) {
    public Key key() {
        return Objects.requireNonNull(after != null ? after : before).key();
    }

    public boolean isDelete() {
        return after == null;
    }
}
