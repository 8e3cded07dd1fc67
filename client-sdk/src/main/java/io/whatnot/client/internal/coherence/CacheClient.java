package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.coherence.read.ChangePoller;
import io.whatnot.client.internal.coherence.read.Generations;
import io.whatnot.client.internal.coherence.read.KnownWrites;
import io.whatnot.client.internal.coherence.read.Subscription;
import io.whatnot.client.internal.coherence.write.CacheWriter;
import io.whatnot.client.internal.coherence.write.Invalidator;
import io.whatnot.client.internal.coherence.write.Registration;
import io.whatnot.client.internal.coherence.write.Writing;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The coherent caches of one client. Guarded by the client lock. */
public final class CacheClient {
    /** How long a client that closes waits until the cluster knows that it has no change to announce. */
    public static final long LEAVE_MILLIS = 1_000;

    /** How often it looks for caches that the application has forgotten. */
    private static final long SWEEP_MILLIS = 5_000;

    /** A namespace of the SDK. */
    public interface Owner {
        CacheClient caches();
    }

    /** All cache objects of a path share it. */
    record Cache(Subscription reader, CacheWriter writer) {}

    final ClientContext context;
    final Generations generations = new Generations();

    private final Invalidator invalidator;
    private final LeaseKeeper leases;
    private final ChangePoller poller;
    private final Writing writing;
    private final Map<CachePaths, Cache> caches = new LinkedHashMap<>();
    private final RestartableTimer nextSweep;

    public CacheClient(LeaseKeeper leases, Requests requests, ClusterView view) {
        SessionKeeper sessions = leases.sessions();
        this.leases = leases;
        this.context = sessions.context();
        this.poller = new ChangePoller(sessions, generations);
        this.writing = new Writing(sessions, requests, view);
        this.invalidator = new Invalidator(writing, this::drop);
        this.nextSweep = context.timer(this::sweep);
        view.onNewCluster(() -> caches.values().forEach(cache -> cache.reader.forgetPosition()));
        sessions.beforeClosingUnproven(() -> forAll(cache -> cache.writer.registration.handOver()));
    }

    Cache at(Namespace namespace, CachePaths paths) {
        Cache cache = caches.computeIfAbsent(
                paths,
                same -> new Cache(
                        new Subscription(namespace, paths, leases, poller),
                        new CacheWriter(writing, invalidator, namespace, paths)));
        if (writing.hasLeft) {
            cache.reader.stopRetrying();
        } else {
            nextSweep.startIfStopped(SWEEP_MILLIS);
        }
        return cache;
    }

    private void drop(Map<Registration, CacheKeys> written) {
        Map<KnownWrites, CacheKeys> known = new HashMap<>();
        written.forEach((writer, keys) -> {
            Cache cache = caches.get(writer.cache);
            if (cache != null) {
                known.put(cache.reader.writes(), keys);
            }
        });
        generations.drop(known, Map.of());
    }

    private void sweep() {
        for (Cache cache : List.copyOf(caches.values())) {
            if (cache.reader.writes().isGarbage()) {
                cache.writer.registration.stay(false);
                if (cache.writer.isIdle() && !cache.reader.isAcquiring()) {
                    cache.reader.close();
                    caches.remove(cache.writer.registration.cache);
                }
            }
        }
        if (!caches.isEmpty()) {
            nextSweep.start(SWEEP_MILLIS);
        }
    }

    /** Withdraws the registrations of the caches that have no running change, before the session closes. Takes the lock. Never fails. */
    public CompletableFuture<Void> leave() {
        return context.lock().get(() -> {
            writing.hasLeft = true;
            nextSweep.stop();
            invalidator.stop();
            caches.values().forEach(cache -> cache.reader.stopRetrying());
            return forAll(cache -> cache.writer.leave());
        });
    }

    private CompletableFuture<Void> forAll(Function<Cache, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(caches.values().stream().map(step).toArray(CompletableFuture<?>[]::new));
    }
}
