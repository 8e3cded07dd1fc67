package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.read.Subscription;
import io.whatnot.client.internal.coherence.read.WriteTimes;
import io.whatnot.client.internal.coherence.write.CacheWriter;
import io.whatnot.client.internal.coherence.write.Registration;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part that one cache object takes in a coherent cache. Safe for any number of threads. When it and its entries are garbage, the
 * client ends its subscription.
 *
 * <p>To read, serve a stored {@link Entry} if it is current. Otherwise {@link #subscribe}, {@link #beginLoad}, load, and store the
 * filled entry, if you got one. To write, use the {@link #writer}.
 */
public final class Coherence {
    public final CacheWriter writer;
    final Subscription reader;
    private final WriteTimes times;
    private final long droppedBefore;

    private Coherence(CacheClient.Cache cache, WriteTimes times) {
        this.writer = cache.writer();
        this.reader = cache.reader();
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
        return at(
                namespace,
                path,
                cache -> new Coherence(cache, cache.reader().open(entriesMax, readerTimeout.toMillis(), clockNanos)));
    }

    /** The writer of a cache that this process need not read. Use it at once, because the client forgets idle ones. */
    public static CacheWriter writerOf(Namespace namespace, String path) {
        return at(namespace, path, CacheClient.Cache::writer);
    }

    private static <T> T at(Namespace namespace, String path, Function<CacheClient.Cache, T> use) {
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
        return client.context.lock().get(() -> use.apply(client.at(inner, paths)));
    }

    /** Subscribes in the background, unless the client has. The future completes when the very first attempt has ended, and never fails. */
    public CompletableFuture<Void> subscribe() {
        return reader.want();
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
        return reader.beginLoad(times, key, groups);
    }

    /** Whether the cache hears from the cluster. */
    public boolean mayServe() {
        return reader.mayServe();
    }

    /** How often all entries of a stripe were dropped together. */
    public long droppedStripes() {
        return times.droppedStripes() - droppedBefore;
    }

    @Override
    public String toString() {
        return writer.registration.cache.toString();
    }
}
