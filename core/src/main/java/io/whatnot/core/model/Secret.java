package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * A session's secret: 128 random bits, never printed. A client sends it to open the session, and to attach to the
 * session from another connection.
 *
 * @param high the first half
 * @param low the second half
 */
@Internal
public record Secret(long high, long low) implements Comparable<Secret> {
    @Override
    public int compareTo(Secret other) {
        int byHigh = Long.compare(high, other.high);
        return byHigh != 0 ? byHigh : Long.compare(low, other.low);
    }

    @Override
    public String toString() {
        return "***";
    }
}
