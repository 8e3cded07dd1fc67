package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.internal.base.RestartableTimer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Releases cached leases that nobody uses: after a time, and beyond a number, the least recently used first. A sweep counts the
 * time, so that a use need not read the clock when it ends. Guarded by the client lock.
 */
final class IdleLeases {
    /** A lease is released up to a quarter of the idle time late. */
    private static final int SWEEPS_PER_IDLE_TIME = 4;
    /** Lets a limit of 0 grow again. */
    private static final int LIMIT_STEP = 16;

    private final IdleLimits limits;
    private final RestartableTimer nextSweep;
    private final Set<CachedLease> leases = new LinkedHashSet<>();
    private int targets;
    /** Lower than the configured limit for a while after the session was full. */
    private int targetsMax;

    IdleLeases(ClientContext context) {
        this.limits = context.options().idleLimits();
        this.targetsMax = limits.targetsMax();
        this.nextSweep = context.timer(this::sweep);
    }

    void add(CachedLease lease) {
        lease.idleSweeps = 0;
        leases.add(lease);
        targets += lease.held.targets().size();
        nextSweep.startIfStopped(limits.millis() / SWEEPS_PER_IDLE_TIME);
        for (int spared = 0; targets > targetsMax; ) {
            CachedLease oldest = leases.iterator().next();
            if (oldest.takeChecked() && spared++ < leases.size()) { // its stamp is in use
                oldest.idleSweeps = 0;
                leases.remove(oldest);
                leases.add(oldest);
            } else {
                oldest.retire();
            }
        }
    }

    void remove(CachedLease lease) {
        if (leases.remove(lease)) {
            targets -= lease.held.targets().size();
        }
    }

    private void sweep() {
        for (CachedLease lease : List.copyOf(leases)) {
            lease.idleSweeps = lease.takeChecked() || lease.onEnd != null ? 1 : lease.idleSweeps + 1;
            if (lease.idleSweeps > SWEEPS_PER_IDLE_TIME) {
                lease.retire();
            }
        }
        targetsMax = Math.min(limits.targetsMax(), 2 * targetsMax + LIMIT_STEP);
        if (!leases.isEmpty() || targetsMax < limits.targetsMax()) {
            nextSweep.start(limits.millis() / SWEEPS_PER_IDLE_TIME);
        }
    }

    /** Releases all, and keeps fewer for a while. Returns whether that, or an earlier call, may have made room. */
    boolean makeRoom() {
        if (!leases.isEmpty()) {
            targetsMax = targets / 2;
            List.copyOf(leases).forEach(CachedLease::retire);
        }
        return targetsMax < limits.targetsMax();
    }

    /** The session has ended, with all its leases. */
    void reset() {
        nextSweep.stop();
        targetsMax = limits.targetsMax();
    }
}
