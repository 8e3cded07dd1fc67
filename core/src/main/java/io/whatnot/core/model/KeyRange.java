package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.Arrays;

/**
 * One key, or all keys from one key up to another.
 *
 * @param from the lowest key
 * @param until the first key that is not in the range. {@link Key#EMPTY} stands for {@code from} alone, and {@link
 *     Key#FIRST} for no end
 */
@Internal
public record KeyRange(Key from, Key until) {
    public static final KeyRange ALL = new KeyRange(Key.FIRST, Key.FIRST);

    public static KeyRange of(Key key) {
        return new KeyRange(key, Key.EMPTY);
    }

    /** All keys that start with the prefix. */
    public static KeyRange withPrefix(Key prefix) {
        byte[] bytes = prefix.array();
        for (int last = bytes.length - 1; last >= 0; last--) {
            if (bytes[last] != (byte) 0xff) {
                byte[] until = Arrays.copyOf(bytes, last + 1);
                until[last]++;
                return new KeyRange(prefix, Key.wrap(until));
            }
        }
        return prefix.isEmpty() ? ALL : new KeyRange(prefix, Key.FIRST);
    }

    public boolean isOneKey() {
        return until.isEmpty();
    }

    public boolean hasNoEnd() {
        return until.equals(Key.FIRST);
    }

    /** Whether the range ends at or before its start, so that it can contain no key. */
    public boolean isEmpty() {
        return !isOneKey() && !hasNoEnd() && until.compareTo(from) <= 0;
    }

    public boolean contains(Key key) {
        return isOneKey() ? from.equals(key) : from.compareTo(key) <= 0 && (hasNoEnd() || key.compareTo(until) < 0);
    }

    /** Whether this range has all keys of another. Neither may be a single key. */
    public boolean encloses(KeyRange other) {
        return contains(other.from) && (hasNoEnd() || (!other.hasNoEnd() && other.until.compareTo(until) <= 0));
    }

    @Override
    public String toString() {
        if (isOneKey()) {
            return "key " + from;
        }
        return "the keys from " + from + (hasNoEnd() ? " on" : " up to " + until);
    }
}
