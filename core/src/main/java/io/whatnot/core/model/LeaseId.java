package io.whatnot.core.model;

/**
 * Identifies a lease or a waiting request, by the session and sequence of the acquire request.
 *
 * @param session the session it belongs to
 * @param sequence the request's number in that session
 */
public record LeaseId(long session, long sequence) implements Comparable<LeaseId> {
    @Override
    public int compareTo(LeaseId other) {
        int bySession = Long.compare(session, other.session);
        return bySession != 0 ? bySession : Long.compare(sequence, other.sequence);
    }

    /** {@code session.sequence}. */
    @Override
    public String toString() {
        return session + "." + sequence;
    }
}
