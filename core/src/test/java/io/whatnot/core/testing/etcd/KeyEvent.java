package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * A change as a watcher gets it.
 *
 * @param after null if the key was deleted
 * @param before null if the key was created, or the watch has not asked for it
 */
public record KeyEvent(
        long revision,
        Key key,
        @Nullable KeyRecord after,
        @Nullable KeyRecord before) {
    public KeyEvent withoutPrevious() {
        return new KeyEvent(revision, key, after, null);
    }
}
