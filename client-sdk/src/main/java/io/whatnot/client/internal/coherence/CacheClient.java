package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The coherent caches of one client, and what they share. Guarded by the client lock. */
public final class CacheClient {
    /** How long a client that closes waits until the cluster knows that it has no change to announce. */
    public static final long LEAVE_MILLIS = 1_000;

    /** How often it looks for caches that the application has forgotten. */
    private static final long SWEEP_MILLIS = 5_000;

    /** A namespace of the SDK. */
    public interface Owner {
        CacheClient caches();
    }

    final ClientContext context;
    final LeaseKeeper leases;
    final SessionKeeper sessions;
    final Requests requests;
    final ChangePoller poller;
    final PendingInvalidations pending;

    /** How many invalidations run without a thread that waits for them. */
    int unattended;

    /** Grows when the client moves to a cluster that was created anew, whose epochs begin again. */
    int clusterNumber;

    private final Map<CachePaths, CacheState> caches = new LinkedHashMap<>();
    private final RestartableTimer nextSweep;
    private volatile long generation;

    /** Ahead of the generation after an error, such as a full heap. An entry may have seen that number, so it is never used again. */
    private long lastDrawn;

    private boolean hasLeft;

    public CacheClient(LeaseKeeper leases, Requests requests, ClusterView view) {
        this.leases = leases;
        this.sessions = leases.sessions();
        this.context = sessions.context();
        this.requests = requests;
        this.poller = new ChangePoller(this);
        this.pending = new PendingInvalidations(this);
        this.nextSweep = context.timer(this::sweep);
        view.onNewCluster(() -> {
            clusterNumber++;
            caches.values().forEach(cache -> cache.subscription.forgetPosition());
        });
        sessions.beforeClosingUnproven(() -> forAll(cache -> cache.registration.handOver()));
    }

    CacheState at(Namespace namespace, CachePaths paths) {
        if (hasLeft) {
            return new CacheState(this, namespace, paths);
        }
        nextSweep.startIfStopped(SWEEP_MILLIS);
        return caches.computeIfAbsent(paths, same -> new CacheState(this, namespace, paths));
    }

    private void sweep() {
        for (CacheState cache : List.copyOf(caches.values())) {
            if (cache.times.refersTo(null)) {
                cache.registration.stays = false;
            }
            if (cache.isUnused()) {
                cache.subscription.close();
                caches.remove(cache.paths);
            }
        }
        if (!caches.isEmpty()) {
            nextSweep.start(SWEEP_MILLIS);
        }
    }

    /** The number for a load that begins now. Needs no lock. */
    long generation() {
        return generation;
    }

    /**
     * Outdates entries and running loads of this process, in several caches as one step. The next generation begins only when all of
     * them have the keys. So a load that has got an old value from one of these caches is outdated in the others.
     */
    void drop(Map<CacheState, CacheKeys> written, Map<CacheState, CacheKeys> updating) {
        long next = ++lastDrawn;
        List<WriteTimes> changed = new ArrayList<>(written.size());
        try {
            written.forEach((cache, keys) -> {
                WriteTimes times = cache.record(next, keys, updating.get(cache));
                if (times != null) {
                    changed.add(times);
                }
            });
            generation = next;
        } finally { // a write without a time would keep every later snapshot from storing its key
            changed.forEach(WriteTimes::published);
        }
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /** Withdraws the registrations of the caches that have no running change, before the session closes. Takes the lock. Never fails. */
    public CompletableFuture<Void> leave() {
        return context.lock().get(() -> {
            hasLeft = true;
            nextSweep.stop();
            pending.stop();
            poller.stopIfIdle();
            caches.values().forEach(CacheState::stopRetrying);
            return forAll(cache -> cache.registration.leave());
        });
    }

    private CompletableFuture<Void> forAll(Function<CacheState, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(caches.values().stream().map(step).toArray(CompletableFuture<?>[]::new));
    }
}
