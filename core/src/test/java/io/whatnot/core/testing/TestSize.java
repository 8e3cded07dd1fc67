package io.whatnot.core.testing;

/**
 * How much a random or exhaustive test does: a quick size in {@code ./mvnw verify}, and the full size with {@code
 * -Dtests.full}, as in {@code scripts/thorough}. The quick size always uses the same seeds.
 */
public final class TestSize {
    private static final boolean FULL = Boolean.getBoolean("tests.full");

    private TestSize() {}

    /** Whether this run has the full size. */
    public static boolean isFull() {
        return FULL;
    }

    /** The size for this run. */
    public static int of(int quick, int full) {
        return FULL ? full : quick;
    }

    /** The size for this run, unless a system property sets it. */
    public static int of(String property, int quick, int full) {
        return Integer.getInteger(property, of(quick, full));
    }

    /** The seed that a system property sets. Otherwise 1 at the quick size, and a new seed for each run at the full size. */
    public static long seed(String property) {
        return Long.getLong(property, FULL ? System.nanoTime() : 1);
    }
}
