package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part that one cache object takes in a coherent cache. Safe for any number of threads. When it and its entries are garbage, the
 * client ends its subscription.
 *
 * <p>To read, serve a stored {@link Entry} if it is current. Otherwise {@link #subscribe}, {@link #beginLoad}, load, and store the
 * filled entry, if you got one. To write, use a {@link WriteSet}, {@link #update} or {@link #mark}.
 */
public final class Coherence {
    final CacheState cache;
    private final WriteTimes times;
    private final long droppedBefore;

    Coherence(CacheState cache, WriteTimes times) {
        this.cache = cache;
        this.times = times;
        this.droppedBefore = times.droppedStripes();
    }

    /**
     * Sends no request.
     *
     * @param entriesMax how many entries the cache holds
     * @param readerTimeout for how long it serves without hearing from the leader
     * @param clockNanos the clock of {@link Entry#isUnwrittenSince}
     */
    public static Coherence of(
            Namespace namespace, String path, long entriesMax, Duration readerTimeout, LongSupplier clockNanos) {
        CachePaths paths = CachePaths.of(namespace.name(), path);
        Registration.pathOf(paths, -1); // refuses a path that leaves no room
        // The elements of a proxy or a wrapper name the wrapped namespace.
        Namespace inner = namespace instanceof CacheClient.Owner
                ? namespace
                : namespace.element(paths.path()).namespace();
        if (!(inner instanceof CacheClient.Owner owner)) {
            throw new IllegalArgumentException("a cache needs the namespace of a NamespaceManager, but has got a "
                    + namespace.getClass().getName() + "; let its method element call the wrapped namespace");
        }
        CacheClient client = owner.caches();
        return client.context
                .lock()
                .get(() -> client.at(inner, paths).open(entriesMax, readerTimeout.toMillis(), clockNanos));
    }

    // ---- reading

    /** Subscribes in the background, unless the client has. The future completes when the very first attempt has ended, and never fails. */
    public CompletableFuture<Void> subscribe() {
        return cache.subscription.want();
    }

    /**
     * Returns the entry for a load that begins after this call; null if the value must not be stored.
     *
     * @param groups the key's {@linkplain KeyHash#asGroup groups}, and their {@linkplain KeyHash#asGrouping grouping}; null if it may be in any
     */
    public <V extends @Nullable Object> @Nullable Entry<V> beginLoad(KeyHash key, long @Nullable [] groups) {
        return beginLoad(key.asKey(), groups);
    }

    /** The same for the item of a key or a group. */
    public <V extends @Nullable Object> @Nullable Entry<V> beginLoad(long key, long @Nullable [] groups) {
        if (!cache.subscription.mayServe()) {
            return null;
        }
        long generation =
                cache.client.generation(); // first, because an update is known before the generation of its keys begins
        if (cache.isUpdating(key) || cache.isMarked(key, groups)) {
            return null;
        }
        times.loadBegins(key);
        return new Entry<>(times, key, groups, generation);
    }

    /** Whether the cache hears from the cluster. */
    public boolean mayServe() {
        return cache.subscription.mayServe();
    }

    /** How often all entries of a stripe were dropped together. */
    public long droppedStripes() {
        return times.droppedStripes() - droppedBefore;
    }

    // ---- writing

    /** Begins a change of the data, which must be ended. Nothing is locked meanwhile. */
    public Announcement announce() {
        return cache.client.context.lock().get(() -> new Announcement(cache));
    }

    /** Keeps the client registered from its next write on, for changes that it does not announce, until the cache is garbage. */
    public void stayRegistered() {
        if (!cache.registration.stays) {
            cache.client.context.lock().run(() -> cache.registration.stays = !cache.client.hasLeft());
        }
    }

    /** Whether the readers would drop the cache if this process died now. */
    public boolean isRegistered() {
        return cache.client.context.lock().get(cache.registration::isConfirmed);
    }

    /**
     * Begins an update of some keys, at least one.
     *
     * @param owner that of the lease. A write inside an update must have the same, or it may wait for the outer one
     * @param wait for readers and other writers
     */
    public Update update(CacheKeys keys, String owner, Duration wait) {
        return new Update(cache, keys, owner, wait);
    }

    /** Whether the client's own instance has yet to get its cluster. That can take longer than a mark lasts. */
    public boolean awaitsStart() {
        return cache.client.context.start().isAwaited();
    }

    /**
     * Begins to mark the keys and groups of a commit, at least one.
     *
     * @param groups groups that cover all the keys. They are marked instead if this client has too many marks
     */
    public MarkedCommit mark(CacheKeys keys, Collection<Long> groups) {
        return cache.client.context.lock().get(() -> new MarkedCommit(cache, keys, groups));
    }

    /**
     * Marks groups for at least half a {@linkplain Mark#TTL ttl}, for a change whose commit nobody reports. The future completes when
     * no process serves or stores their keys. It does so where no user's code may run.
     */
    public CompletableFuture<Void> hide(Collection<Long> groups) {
        return cache.client.context.lock().get(() -> {
            WhatnotException refusal = cache.refusal();
            return refusal != null
                    ? CompletableFuture.failedFuture(refusal)
                    : Mark.allReady(cache.sharedMarks.cover(groups, Mark.WAIT));
        });
    }

    /**
     * The same, but the half ttl begins when the writer has ended. The client keeps marking the groups also if the future fails.
     *
     * @param goesOn the same object for all changes of a writer. Any thread may ask it under the client lock, so it must be quick
     */
    public CompletableFuture<Void> hideWhile(Collection<Long> groups, BooleanSupplier goesOn) {
        return cache.client.context.lock().get(() -> {
            cache.markRenewal.add(groups, goesOn);
            return hide(groups);
        });
    }

    @Override
    public String toString() {
        return cache.toString();
    }
}
