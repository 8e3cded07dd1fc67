package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import java.util.List;

/**
 * A request for a lease that has not been granted.
 *
 * @param arrival its number in the order of arrival; {@link #NOT_ARRIVED} if it is not queued yet
 * @param id its id
 * @param namespace its namespace
 * @param targets what it asks for, all at once
 * @param owner the requesting owner
 * @param ttlMillis the ttl of the lease it asks for; 0: as long as the session lives
 * @param sinceMillis when it began to wait, in cluster time
 * @param deadlineMillis when it gives up, in cluster time
 * @param label the label that the client gave it
 * @param cached whether the client wants to keep the lease between uses
 */
public record WaitingRequest(
        long arrival,
        LeaseId id,
        String namespace,
        List<Target> targets,
        Owner owner,
        long ttlMillis,
        long sinceMillis,
        long deadlineMillis,
        String label,
        boolean cached) {
    /** An arrival number greater than that of any queued request. */
    public static final long NOT_ARRIVED = Long.MAX_VALUE / LeaseCommand.TARGETS_MAX;

    /** A request for an ordinary lease. */
    public WaitingRequest(
            long arrival,
            LeaseId id,
            String namespace,
            List<Target> targets,
            Owner owner,
            long ttlMillis,
            long sinceMillis,
            long deadlineMillis,
            String label) {
        this(arrival, id, namespace, targets, owner, ttlMillis, sinceMillis, deadlineMillis, label, false);
    }

    /** Whether it is for slots of a pool. */
    public boolean isClaim() {
        return targets.get(0).isClaim();
    }

    /** For how many requests it counts in a command of the leader. Only a wide one counts for several. */
    int weight() {
        return Math.ceilDiv(targets.size(), LeaseCommand.NARROW_TARGETS_MAX);
    }

    /** The targets to lock; empty for a claim. */
    List<Target> locks() {
        return isClaim() ? List.of() : targets;
    }

    /** Returns a copy with the given deadline. */
    WaitingRequest until(long deadlineMillis) {
        return new WaitingRequest(
                arrival, id, namespace, targets, owner, ttlMillis, sinceMillis, deadlineMillis, label, cached);
    }

    /** Returns a copy with the given arrival number. */
    public WaitingRequest arrived(long arrival) {
        return new WaitingRequest(
                arrival, id, namespace, targets, owner, ttlMillis, sinceMillis, deadlineMillis, label, cached);
    }
}
