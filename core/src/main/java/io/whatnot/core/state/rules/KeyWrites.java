package io.whatnot.core.state.rules;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeySpace;
import org.jspecify.annotations.Nullable;

/**
 * Changes single keys at the revision of a step. Every change of a key goes through here. The caller has checked rights,
 * locks and limits, and changes each key at most once in a step.
 */
public final class KeyWrites {
    private KeyWrites() {}

    /**
     * Stores a key in a key namespace that exists.
     *
     * @param lease a key lease that exists, or 0
     */
    public static KeyChange put(Step step, String namespace, Key key, Value value, long lease) {
        return step.key(namespace, step.state.editKeys(namespace).put(key, value, lease, step.revision()));
    }

    /** Deletes a key in a key namespace that exists. If the key is missing, takes no revision and returns null. */
    public static @Nullable KeyChange delete(Step step, String namespace, Key key) {
        KeySpace space = step.state.editKeys(namespace);
        KeyRecord record = space.get(key);
        return record == null ? null : step.key(namespace, space.delete(record, step.revision()));
    }
}
