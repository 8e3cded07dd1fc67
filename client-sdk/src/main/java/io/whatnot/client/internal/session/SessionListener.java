package io.whatnot.client.internal.session;

import io.whatnot.client.LossReason;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import java.util.List;

/** What the leases must know of the client's current session. Called under the client lock. */
public interface SessionListener {
    /** The session is attached to a new connection. Pushes may have been missed. */
    void attached();

    /** A node reports how the request with this number went on, or that its lease has ended. */
    void pushed(ClientSession session, long sequence, Result result);

    /** The machine may have been suspended, so deadlines are closer than their timers say. */
    void clockJumped();

    /** The session is about to reclaim its leases in a new epoch. Commands that are sent now wait until it has. */
    void reclaiming();

    /** Returns the leases to reclaim. */
    List<SessionCommand.Held> held();

    /** Returns the numbers of the requests for leases that were sent, and have no final answer. */
    List<Long> outstanding();

    /** The cluster says whether the session still holds a lease in the new epoch. */
    void reclaimed(Result.ReclaimedLease lease, long epoch);

    /** The cluster has lost its memory. The leases are reclaimed by now, or the session has ended. */
    void recovered(long epoch);

    /**
     * The session has ended. Its pending calls are settled afterwards.
     *
     * @param withMemory whether {@link #recovered} follows
     */
    void ended(LossReason reason, ErrorCode code, String why, boolean withMemory);
}
