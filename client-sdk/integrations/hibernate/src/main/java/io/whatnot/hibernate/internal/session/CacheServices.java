package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.cluster.ClusterLink;
import io.whatnot.hibernate.internal.invalidation.Dependents;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * What the sessions and regions of one session factory share.
 *
 * @param link connects at its first call
 */
public record CacheServices(
        Admission admission, Dependents dependents, Supplier<ClusterLink> link, Duration replicaLag) {
    public ClusterLink cluster() {
        return link.get();
    }
}
