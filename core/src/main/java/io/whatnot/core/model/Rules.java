package io.whatnot.core.model;

/** Checks shared by several commands. Each throws an IllegalArgumentException that names value, rule and remedy. */
final class Rules {
    private static final int NAMESPACE_CHARS_MAX = 64;

    private Rules() {}

    static String namespace(String name) {
        if (!isNamespace(name)) {
            throw new IllegalArgumentException("namespace \"" + cut(name, 100)
                    + "\": a name is 1 to 64 of a-z 0-9 . _ - and starts with a letter or digit");
        }
        return name;
    }

    private static boolean isNamespace(String name) {
        if (name.isEmpty() || name.length() > NAMESPACE_CHARS_MAX || !isLetterOrDigit(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!isLetterOrDigit(c) && c != '.' && c != '_' && c != '-') {
                return false;
            }
        }
        return true;
    }

    private static boolean isLetterOrDigit(char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    }

    static long between(String what, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + " is " + value + ", but must be from " + min + " to " + max);
        }
        return value;
    }

    static long notNegative(String what, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(what + " is " + value + ", but must not be negative");
        }
        return value;
    }

    /**
     * A cancel or release leaves a tombstone until the client acknowledges that sequence. A tombstone for a future
     * request could stay forever.
     */
    static void askedBefore(String verb, long earlier, long sequence) {
        if (earlier >= sequence) {
            throw new IllegalArgumentException(
                    "request " + sequence + " can't " + verb + " " + earlier + ": it is not an earlier request");
        }
    }

    /**
     * Checks a user-supplied name or note. It appears in logs, so it must be bounded and free of control characters.
     */
    static String text(String what, String value, int charsMax) {
        if (value.length() > charsMax) {
            throw new IllegalArgumentException(
                    what + " has " + value.length() + " characters, but may have at most " + charsMax);
        }
        for (int i = 0; i < value.length(); i++) {
            if (Character.isISOControl(value.charAt(i))) {
                throw new IllegalArgumentException(what + " has a control character; leave it out");
            }
        }
        return value;
    }

    private static String cut(String value, int charsMax) {
        return value.length() > charsMax ? value.substring(0, charsMax) + "…" : value;
    }
}
