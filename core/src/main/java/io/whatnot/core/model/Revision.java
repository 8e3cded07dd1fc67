package io.whatnot.core.model;

/**
 * A point in the history of a cluster: one counter for everything that reads and watches show. The top 20 bits are the
 * epoch, so revisions increase even after all nodes lose their state. JSON represents a revision as a string.
 *
 * @param value the number
 */
public record Revision(long value) implements Comparable<Revision> {
    /** Before the first change. */
    public static final Revision NONE = new Revision(0);

    private static final int EPOCH_SHIFT = 44;

    /** The highest epoch. Revisions of a higher epoch would be negative. */
    public static final long EPOCH_MAX = (1L << (63 - EPOCH_SHIFT)) - 1;

    /** The highest epoch to which a cluster can be raised. The rest is left for its elections. */
    public static final long RAISED_EPOCH_MAX = 500_000;

    /** The number just before the first revision of an epoch. */
    public static long startOf(long epoch) {
        return epoch << EPOCH_SHIFT;
    }

    /** The epoch that a revision's number belongs to. */
    public static long epochOf(long revision) {
        return revision >>> EPOCH_SHIFT;
    }

    /** The epoch of this revision. It rises when the cluster re-forms, and is never 0 in an elastic cluster. */
    public long epoch() {
        return epochOf(value);
    }

    @Override
    public int compareTo(Revision other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
