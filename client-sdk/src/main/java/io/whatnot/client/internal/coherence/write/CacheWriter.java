package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** What a client does as the writer of one cache. Safe for any number of threads. */
public final class CacheWriter {
    public final Registration registration;

    final Writing client;
    final ClientLock lock;
    final Namespace namespace;
    final CachePaths cache;
    final Invalidator invalidator;
    final OwnMarks ownMarks;
    final SharedMarks sharedMarks;

    public CacheWriter(Writing client, Invalidator invalidator, Namespace namespace, CachePaths cache) {
        this.client = client;
        this.lock = client.context.lock();
        this.invalidator = invalidator;
        this.namespace = namespace;
        this.cache = cache;
        this.registration = new Registration(client, cache);
        this.ownMarks = new OwnMarks(client, cache);
        this.sharedMarks = new SharedMarks(client, cache);
    }

    /**
     * Begins a change of the data, which needs one call of {@link #endChange}. The future completes when the client is registered as a
     * writer. It has failed already if the client knows that it is cut off.
     */
    public CompletableFuture<Void> announceChange() {
        return lock.get(() -> {
            WhatnotException refusal = client.refusal(cache);
            registration.changeBegins();
            CompletableFuture<Void> registered = registration.ensure();
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            return registered.isDone() ? registered : client.requests.forUser(registered);
        });
    }

    /** Call it when the invalidation has begun, or nothing was changed. */
    public void endChange() {
        lock.run(registration::changeEnds);
    }

    /** Keeps the client registered, for changes that it does not announce, until the cache is garbage. */
    public void stayRegistered() {
        if (!registration.stays) {
            lock.run(() -> registration.stay(true));
        }
    }

    /**
     * The same, and registers it now. The future never fails. It completes after this time at the latest, and at once while an
     * earlier registration of the client is still running after such a wait.
     */
    public CompletableFuture<Void> register(Duration patience) {
        return lock.get(() -> {
            registration.stay(true);
            CompletableFuture<Void> registered = registration.ensure();
            if (!client.slowRegistration.isDone()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> waited = registered.exceptionally(failure -> null);
            RestartableTimer timer = client.context.timer(() -> {
                client.slowRegistration = registered;
                lock.later(() -> waited.complete(null));
            });
            timer.start(patience.toMillis());
            return waited.thenRun(() -> lock.run(timer::stop));
        });
    }

    /** Whether the readers would drop the cache if this process died now. */
    public boolean isRegistered() {
        return lock.get(registration::isConfirmed);
    }

    /** Whether the client's own instance has yet to get its cluster. That can take longer than a mark lasts. */
    public boolean awaitsStart() {
        return client.context.start().isAwaited();
    }

    /**
     * Marks groups until half a {@linkplain Mark#TTL ttl} after their writer has ended, for changes whose commit nobody reports. The future
     * completes when no process serves or stores their keys. It does so where no user's code may run. If it fails, the client keeps trying.
     *
     * @param goesOn the same object for all changes of a writer. Any thread may ask it under the client lock, so it must be quick
     */
    public CompletableFuture<Void> hideWhile(Collection<Long> groups, BooleanSupplier goesOn) {
        return lock.get(() -> {
            sharedMarks.renewWhile(groups, goesOn);
            return sharedMarks.hide(groups);
        });
    }

    /** The same for the keys of a change that has failed, but may still be committed. */
    public CompletableFuture<Void> hideUnknown(CacheKeys keys) {
        return lock.get(() -> {
            Collection<Long> items = sharedMarks.itemsFor(keys);
            if (client.refusal(cache) == null) {
                sharedMarks.refresh(items);
            }
            return hideWhile(items, () -> false);
        });
    }

    /** Whether it has nothing in the cluster, and no work left. Requires the client lock. */
    public boolean isIdle() {
        return registration.isGone() && ownMarks.isIdle() && sharedMarks.isIdle();
    }

    /** Completes when closing the client would not make readers drop or hide keys without need. Requires the client lock. Never fails. */
    public CompletableFuture<Void> leave() {
        sharedMarks.stop();
        return CompletableFuture.allOf(ownMarks.leave(), registration.leave());
    }
}
