package io.whatnot.client;

import io.whatnot.core.model.LeaseId;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A policy for idle elements: after which time the cluster deletes them. Immutable; each method returns a new policy.
 *
 * @param idleAfter the idle time; zero for never
 * @param retainValues whether elements with a value stay
 * @param leaseId the lease under which the policy is set; null for none
 */
public record Prune(
        Duration idleAfter, boolean retainValues, @Nullable LeaseId leaseId) {
    /**
     * Deletes elements if no client has changed, locked, claimed or touched them, or anything below them, for this time: 1 second
     * to 366 days.
     */
    public static Prune idleAfter(Duration idleAfter) {
        if (Objects.requireNonNull(idleAfter, "idleAfter must not be null").isZero()) {
            throw new IllegalArgumentException(
                    "the idle time must be at least 1 s; to prune nothing, use Prune.never()");
        }
        return new Prune(idleAfter, false, null);
    }

    /** Deletes nothing, whatever a policy above says. */
    public static Prune never() {
        return new Prune(Duration.ZERO, false, null);
    }

    /** Keeps elements with a value, and their parents. */
    public Prune retainingValues() {
        return new Prune(idleAfter, true, leaseId);
    }

    /**
     * Sets the policy under a lease of this client: STALE_TOKEN if the lease has ended, or does not cover the path and everything
     * below it.
     */
    public Prune lease(LeaseContext lease) {
        return new Prune(idleAfter, retainValues, lease.id());
    }
}
