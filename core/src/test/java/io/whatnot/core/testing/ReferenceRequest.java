package io.whatnot.core.testing;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import java.util.List;

/** A request for a lease of the reference model, which waits or was just made. */
record ReferenceRequest(
        LeaseId id,
        String namespace,
        List<Target> targets,
        ReferenceOwner owner,
        long ttlMillis,
        long sinceMillis,
        long deadlineMillis,
        String label,
        boolean cached)
        implements WaitGraph.Claim {
    /** What a change counts as, for an instant. */
    static ReferenceRequest ofChange(LeaseId id, String namespace, List<Target> targets, ReferenceOwner owner) {
        return new ReferenceRequest(id, namespace, targets, owner, 0, 0, 0, "", false);
    }

    ReferenceRequest until(long deadline) {
        return new ReferenceRequest(id, namespace, targets, owner, ttlMillis, sinceMillis, deadline, label, cached);
    }
}
