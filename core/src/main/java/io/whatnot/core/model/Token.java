package io.whatnot.core.model;

/**
 * A fencing token: the revision at which a lease was granted. The token of an EXCLUSIVE lease exceeds all earlier
 * tokens on its path. As an exception, a lease covered by another lease of the same owner shares that lease's token. An
 * external resource that remembers the highest token can therefore reject a holder that lost its lease without
 * noticing. See Kleppmann, "How to do distributed locking" (2016).
 *
 * @param value the number
 */
public record Token(long value) implements Comparable<Token> {
    @Override
    public int compareTo(Token other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
