package io.whatnot.client.internal.lease;

import io.whatnot.client.internal.session.Uses;
import io.whatnot.core.model.LeaseCommand;
import org.jspecify.annotations.Nullable;

/** What ordinary leases need from the client's cached leases. Called under the client lock. */
public interface LeaseCache {
    /** Begins a use of a cached lease if that needs neither a wait nor a request. This is the fast path. */
    @Nullable
    HeldLease tryUse(LeaseCommand.Acquire request, String owner);

    /**
     * Takes over a call that asks for a cached lease.
     *
     * @param mayWaitLocally whether the call may wait where the cluster can't see it
     */
    void serve(PendingAcquire call, boolean mayWaitLocally);

    /** Returns what commands must know of cached leases. */
    Uses uses();

    /** The cluster has lost its memory, and perhaps a recall with it. So only leases with running uses are reclaimed. */
    void giveUpCaching();

    /** The session has ended, with all its leases. */
    void sessionEnded();

    /** What keeps the client from keeping any cached lease until somebody acts, with the remedy; otherwise null. */
    @Nullable
    String whyNoneIsKept();
}
