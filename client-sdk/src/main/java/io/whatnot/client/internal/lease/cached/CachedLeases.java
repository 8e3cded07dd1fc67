package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.LeaseCache;
import io.whatnot.client.internal.lease.OwnerState;
import io.whatnot.client.internal.lease.PendingAcquire;
import io.whatnot.client.internal.session.Uses;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cached leases of a client, and the local queues of requests for them. Guarded by the client lock. */
public final class CachedLeases implements LeaseCache {
    final IdleLeases idle;
    final Contention contention;
    final OwnerState.All owners;
    /** The number of uses that have not ended. */
    int running;

    private final ClientContext context;
    private final Uses guard = new CachedLeaseGuard(this);
    private final Map<LocalQueue.Key, LocalQueue> queues = new HashMap<>();
    /** Also the retired ones. */
    private final Map<LeaseId, CachedLease> leases = new LinkedHashMap<>();

    public CachedLeases(ClientContext context, OwnerState.All owners) {
        this.owners = owners;
        this.context = context;
        this.idle = new IdleLeases(context);
        this.contention = new Contention(context.scheduler());
    }

    @Override
    public @Nullable HeldLease tryUse(LeaseCommand.Acquire request, String label) {
        CachedLease lease = provenLease(LocalQueue.Key.of(request));
        OwnerState known = lease == null ? null : owners.find(label);
        if (lease == null || !lease.admits(known) || (known != null && known.isAsking())) {
            return null;
        }
        return lease.begin(known == null ? owners.of(label) : known);
    }

    @Override
    public void serve(PendingAcquire call, boolean mayWaitLocally) {
        new CachedAcquire(context, this, call).start(mayWaitLocally);
    }

    @Override
    public Uses uses() {
        return guard;
    }

    /** The lease on these targets, if new uses may begin when it is their turn. */
    @Nullable
    CachedLease provenLease(LocalQueue.Key key) {
        LocalQueue queue = queues.get(key);
        return queue == null || isFull() ? null : queue.provenLease();
    }

    /** Beyond this, requests get ordinary leases. So the limit of the session also ends a leak of uses. */
    private boolean isFull() {
        return running >= IdleLimits.SESSION_TARGETS_MAX;
    }

    /** Whether to ask the cluster for a cached lease on these targets, or for an ordinary one. */
    boolean isWorthCaching(LocalQueue.Key key) {
        return !isFull() && !contention.isPaused(key);
    }

    @Override
    public @Nullable String whyNoneIsKept() {
        if (context.options().idleLimits().targetsMax() == 0) {
            return "cachedLeases of the client's builder is 0. Allow one lease for each cache";
        }
        return null;
    }

    /** Returns the queue for these targets. The caller must put a request or a lease into it. */
    LocalQueue queue(LocalQueue.Key key) {
        return queues.computeIfAbsent(key, unknown -> new LocalQueue(this, key));
    }

    void remove(LocalQueue queue) {
        queues.remove(queue.key, queue);
    }

    /** Keeps a lease that was granted as cached. A second lease on the same targets serves only its own request. */
    CachedLease keep(LocalQueue.Key key, ClientLease granted) {
        LocalQueue queue = queue(key);
        if (queue.hasLease()) {
            return new CachedLease(this, granted, null);
        }
        CachedLease lease = new CachedLease(this, granted, queue);
        queue.leaseArrives(lease);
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

    @Override
    public void sessionEnded() {
        idle.reset();
    }

    @Override
    public void giveUpCaching() {
        List.copyOf(leases.values()).forEach(CachedLease::giveUpCaching);
    }
}
