package io.whatnot.core.state.lock;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import java.util.List;

/**
 * A granted lock, or claim of slots of a pool.
 *
 * @param id its id
 * @param namespace its namespace
 * @param targets what it locks
 * @param owner its owner
 * @param token its fencing token
 * @param ttlMillis how long from grant or renewal; 0: as long as the session lives
 * @param deadlineMillis when it ends, in cluster time; 0: with its session
 * @param sinceMillis when it was granted, in cluster time
 * @param label the label that its holder gave it
 * @param caching whether its holder keeps it between uses
 * @param release whether its holder waits for its release
 * @param recalledMillis when it became {@link ReleaseMode#RECALLED}, in cluster time; 0 in the other modes
 */
public record Lease(
        LeaseId id,
        String namespace,
        List<Target> targets,
        Owner owner,
        long token,
        long ttlMillis,
        long deadlineMillis,
        long sinceMillis,
        String label,
        Caching caching,
        ReleaseMode release,
        long recalledMillis) {
    /** An ordinary lease. */
    public Lease(
            LeaseId id,
            String namespace,
            List<Target> targets,
            Owner owner,
            long token,
            long ttlMillis,
            long deadlineMillis,
            long sinceMillis,
            String label) {
        this(
                id,
                namespace,
                targets,
                owner,
                token,
                ttlMillis,
                deadlineMillis,
                sinceMillis,
                label,
                Caching.NONE,
                ReleaseMode.SYNC,
                0);
    }

    /** Whether this is a claim on a pool. */
    public boolean isClaim() {
        return targets.get(0).isClaim();
    }

    /** The same lease with another ttl and deadline. */
    public Lease renewed(long ttlMillis, long deadlineMillis) {
        return new Lease(
                id,
                namespace,
                targets,
                owner,
                token,
                ttlMillis,
                deadlineMillis,
                sinceMillis,
                label,
                caching,
                release,
                recalledMillis);
    }

    /** The same lease with another owner or caching. */
    public Lease with(Owner owner, Caching caching) {
        return new Lease(
                id,
                namespace,
                targets,
                owner,
                token,
                ttlMillis,
                deadlineMillis,
                sinceMillis,
                label,
                caching,
                release,
                recalledMillis);
    }

    /** The same lease with another release mode. */
    public Lease releasing(ReleaseMode release, long recalledMillis) {
        return new Lease(
                id,
                namespace,
                targets,
                owner,
                token,
                ttlMillis,
                deadlineMillis,
                sinceMillis,
                label,
                caching,
                release,
                recalledMillis);
    }

    /** The answer that tells its holder of it. */
    public Result granted() {
        return new Result.Granted(
                id, new Token(token), deadlineMillis, targets.get(0).pool(), caching, release);
    }

    /** Whether it still has the owner that a cached lease gets with its grant. */
    public boolean hasOwnOwner() {
        return owner.equals(Owner.ofCached(id));
    }

    /** Whether holding this lease implies holding the target. */
    public boolean covers(String namespace, Target target) {
        return this.namespace.equals(namespace) && targets.stream().anyMatch(mine -> mine.covers(target));
    }
}
