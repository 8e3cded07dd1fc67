package io.whatnot.client.internal.lease;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cached leases of a client, and the lines of requests for them. Guarded by the client lock. */
final class CachedLeases {

    final IdleLeases idle;
    final Contention contention;
    final OwnerState.All owners = new OwnerState.All();
    /** The number of uses that have not ended. */
    int running;

    private final ClientContext context;
    private final Map<LeaseLine.Key, LeaseLine> lines = new HashMap<>();
    /** Also the retired ones. */
    private final Map<LeaseId, CachedLease> leases = new LinkedHashMap<>();

    CachedLeases(ClientContext context) {
        this.context = context;
        this.idle = new IdleLeases(context);
        this.contention = new Contention(context.scheduler());
    }

    /** Begins a use if that needs neither a wait nor a request. This is the fast path. */
    @Nullable
    LeaseUse tryUse(LeaseCommand.Acquire request, String label) {
        CachedLease lease = provenLease(LeaseLine.Key.of(request));
        OwnerState known = lease == null ? null : owners.find(label);
        if (lease == null || !lease.admits(known) || (known != null && known.isAsking())) {
            return null;
        }
        return lease.begin(known == null ? owners.of(label) : known);
    }

    /** The lease on these targets, if new uses may begin when it is their turn. */
    @Nullable
    CachedLease provenLease(LeaseLine.Key key) {
        LeaseLine line = lines.get(key);
        return line == null || isFull() ? null : line.provenLease();
    }

    /** Beyond this, requests get ordinary leases. So the limit of the session also ends a leak of uses. */
    private boolean isFull() {
        return running >= IdleLimits.SESSION_TARGETS_MAX;
    }

    /** Whether to ask the cluster for a cached lease on these targets, or for an ordinary one. */
    boolean isWorthCaching(LeaseLine.Key key) {
        return !isFull() && !contention.isPaused(key);
    }

    /** See {@link LeaseKeeper#whyNoLeaseIsKept}. */
    @Nullable
    String whyNoneIsKept() {
        if (context.options().idleLimits().targetsMax() == 0) {
            return "cachedLeases of the client's builder is 0. Allow one lease for each cache";
        }
        return null;
    }

    /** Returns the line for these targets. The caller must put a request or a lease into it. */
    LeaseLine line(LeaseLine.Key key) {
        return lines.computeIfAbsent(key, unknown -> new LeaseLine(this, key));
    }

    void remove(LeaseLine line) {
        lines.remove(line.key, line);
    }

    /** Keeps a lease that was granted as cached. A second lease on the same targets serves only its own request. */
    CachedLease keep(LeaseLine.Key key, ClientLease granted) {
        LeaseLine line = line(key);
        if (line.hasLease()) {
            return new CachedLease(this, granted, null);
        }
        CachedLease lease = new CachedLease(this, granted, line);
        line.leaseArrives(lease);
        return lease;
    }

    void add(CachedLease lease) {
        leases.put(lease.held.id(), lease);
    }

    void remove(CachedLease lease) {
        leases.remove(lease.held.id());
        idle.remove(lease);
    }

    @Nullable
    CachedLease find(LeaseId id) {
        return leases.get(id);
    }

    boolean isEmpty() {
        return leases.isEmpty();
    }

    /** The cluster has lost its memory, and perhaps a recall with it. So only running uses are reclaimed. */
    void giveUpCaching() {
        List.copyOf(leases.values()).forEach(CachedLease::giveUpCaching);
    }
}
