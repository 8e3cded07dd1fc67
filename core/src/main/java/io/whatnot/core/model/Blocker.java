package io.whatnot.core.model;

/**
 * A held lease, or an earlier waiting request, that blocks a request.
 *
 * @param id the lease, or the waiting request
 * @param waiting true for a waiting request, false for a held lease
 * @param target the conflicting target
 * @param holder the client that holds the lease or sent the request
 * @param owner the owner label within the session; empty if the lease is its own owner
 * @param label the label that the holder set
 * @param sinceMillis the cluster time of the grant, or of the start of the wait. Cluster time is not wall-clock time:
 *     to get an age, compare it with another cluster time, such as {@link WatchEvent#timeMillis}
 * @param remainingMillis the time until the current deadline of the lease or its session; for a waiting request, the
 *     time until it times out
 * @param caching whether the holder only keeps the lease for later uses
 */
public record Blocker(
        LeaseId id,
        boolean waiting,
        Target target,
        Actor holder,
        String owner,
        String label,
        long sinceMillis,
        long remainingMillis,
        Caching caching) {
    /** An ordinary lease, or a waiting request. */
    public Blocker(
            LeaseId id,
            boolean waiting,
            Target target,
            Actor holder,
            String owner,
            String label,
            long sinceMillis,
            long remainingMillis) {
        this(id, waiting, target, holder, owner, label, sinceMillis, remainingMillis, Caching.NONE);
    }
}
