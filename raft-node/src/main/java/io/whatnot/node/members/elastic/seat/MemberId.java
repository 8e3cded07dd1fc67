package io.whatnot.node.members.elastic.seat;

import java.util.Comparator;

/**
 * A member of an elastic cluster. Whoever forgets term, vote or log draws a new id, so no member votes twice.
 *
 * @param endpoint for clients, {@code host:port}; the next port is for the other instances
 * @param number random, above 0; tells members at the same endpoint apart
 */
public record MemberId(String endpoint, int number) implements Comparable<MemberId> {
    private static final Comparator<MemberId> ORDER =
            Comparator.comparing(MemberId::endpoint).thenComparingInt(MemberId::number);

    @Override
    public int compareTo(MemberId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return endpoint + "#" + number;
    }
}
