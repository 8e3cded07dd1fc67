package io.whatnot.client.internal.session;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Put;
import io.whatnot.core.model.LeaseId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one command names. On the wire a lease is only a number, which the cluster looks up in the sender's
 * session, and which starts again in each session. A command gets that number only here, so {@link Requests} knows
 * the session in which it may send the command.
 */
public final class NamedLeases {
    private final List<LeaseId> ids = new ArrayList<>(1);
    /** The first of them that the client knows to be lost. */
    @Nullable
    LeaseId lost;

    /** The leases, as the objects that the application has passed. */
    public List<LeaseId> ids() {
        return ids;
    }

    /** Returns the number of the lease; 0 for none. */
    public long number(@Nullable LeaseId lease) {
        if (lease == null) {
            return 0;
        }
        ids.add(lease);
        return lease.sequence();
    }

    /** Returns the number of the lease that the options name; 0 for none. */
    public long number(Put how) {
        LeaseContext lease = how.lease();
        if (lost == null && lease != null && !lease.isHeld()) {
            lost = lease.id();
        }
        return number(how.leaseId());
    }
}
