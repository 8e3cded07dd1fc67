package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * JavaScript and many JSON tools round a number above 2^53, such as each id and token of an elastic cluster. Where a key
 * has to stay a number, such a number gets a twin: a second key with its digits as a string.
 */
@Internal
public final class JsonTwins {
    private static final long EXACT_MAX = (1L << 53) - 1;

    private JsonTwins() {}

    /** Whether a reader may round the number. */
    public static boolean isNeededFor(long number) {
        return number > EXACT_MAX;
    }

    /** The key of the twin. */
    public static String keyOf(String key) {
        return key + "Text";
    }
}
