package io.whatnot.node.members.elastic.base;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.node.members.elastic.seat.Generation;
import org.jspecify.annotations.Nullable;

/**
 * Whether only this process can count on a lease. While the record says so, the death of the process ends all leases, and the next
 * instance needs no recovery. So the record must stop saying it before another client gets a session. For any thread.
 */
public final class SoleHolder {
    private final Loop loop;

    private @Nullable SessionKey own;
    private boolean isAlone;
    /** When the leases of earlier generations have ended. */
    private long recoveredAt;

    private boolean mayBeRecorded;

    SoleHolder(Loop loop) {
        this.loop = loop;
    }

    public synchronized void sessionIs(SessionKey ofThisProcess) {
        own = ofThisProcess;
    }

    /** This instance begins a generation with an empty state. */
    synchronized void begins(Generation generation) {
        isAlone = true;
        recoveredAt = loop.now() + Fence.withDrift(generation.recoveryMillis());
    }

    /** Another process takes part. */
    synchronized void ends() {
        isAlone = false;
    }

    public synchronized boolean admits(SessionKey session) {
        if (session.equals(own)) {
            return true;
        }
        isAlone = false;
        return !mayBeRecorded;
    }

    /** Whether the record may say what is about to be untrue. */
    public synchronized boolean needsCorrection() {
        return mayBeRecorded && !isAlone;
    }

    /** What to say in a write that is sent now. */
    public synchronized boolean claim() {
        boolean isSole = isAlone && loop.now() - recoveredAt >= 0;
        mayBeRecorded |= isSole;
        return isSole;
    }

    /** That write has succeeded, so no earlier one can take effect. */
    public synchronized void recorded(boolean claim) {
        mayBeRecorded = claim;
    }
}
