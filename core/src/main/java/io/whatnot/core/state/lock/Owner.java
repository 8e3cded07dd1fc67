package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;

/**
 * The identity that holds a lease or waits for one. Conflicts, re-entrance and deadlocks are decided per owner.
 *
 * @param session the session
 * @param label the owner's label within the session; empty for an owner that exists for a single request
 * @param sequence the sequence of that single request; 0 for an owner with a label
 */
public record Owner(long session, String label, long sequence) implements Comparable<Owner> {
    /** An owner that holds nothing, so that every lease is another's. */
    public static final Owner NOBODY = new Owner(0, "", 0);

    /** The owner that a request is for. */
    public static Owner of(Request request) {
        return request.owner().isEmpty()
                ? new Owner(request.session(), "", request.sequence())
                : new Owner(request.session(), request.owner(), 0);
    }

    /** The owner that a cached lease gets with its grant. */
    public static Owner ofCached(LeaseId lease) {
        return new Owner(lease.session(), LeaseCommand.ownerOfCached(lease), 0);
    }

    /** Whether this owner has a label, and so can send more than one request. */
    public boolean hasLabel() {
        return !label.isEmpty();
    }

    /** Handwritten, like hashCode: each command calls it several times, and the generated version is slower. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Owner owner
                && session == owner.session
                && sequence == owner.sequence
                && label.equals(owner.label);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Long.hashCode(session) + Long.hashCode(sequence)) + label.hashCode();
    }

    @Override
    public int compareTo(Owner other) {
        int order = Long.compare(session, other.session);
        order = order != 0 ? order : label.compareTo(other.label);
        return order != 0 ? order : Long.compare(sequence, other.sequence);
    }
}
