package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.read.WriteTimes;
import io.whatnot.client.internal.coherence.write.Announcement;
import io.whatnot.client.internal.coherence.write.CacheWriter;
import io.whatnot.client.internal.coherence.write.Mark;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.client.internal.coherence.write.Registration;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
    final CacheClient client;
    final CacheClient.Cache cache;
    private final WriteTimes times;
    private final long droppedBefore;

    private Coherence(CacheClient client, CacheClient.Cache cache, WriteTimes times) {
        this.client = client;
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
        return client.context.lock().get(() -> {
            CacheClient.Cache cache = client.at(inner, paths);
            return new Coherence(client, cache, cache.reader().open(entriesMax, readerTimeout.toMillis(), clockNanos));
        });
    }

    // ---- reading

    /** Subscribes in the background, unless the client has. The future completes when the very first attempt has ended, and never fails. */
    public CompletableFuture<Void> subscribe() {
        return cache.reader().want();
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
        return cache.reader().beginLoad(times, key, groups);
    }

    /** Whether the cache hears from the cluster. */
    public boolean mayServe() {
        return cache.reader().mayServe();
    }

    /** How often all entries of a stripe were dropped together. */
    public long droppedStripes() {
        return times.droppedStripes() - droppedBefore;
    }

    // ---- writing

    private <T> T write(Function<CacheWriter, T> step) {
        return client.context.lock().get(() -> step.apply(cache.writer()));
    }

    /** Begins a change of the data, which must be ended. Nothing is locked meanwhile. */
    public Announcement announce() {
        return write(CacheWriter::announce);
    }

    /** Keeps the client registered, for changes that it does not announce, until the cache is garbage. */
    public void stayRegistered() {
        Registration registration = cache.writer().registration;
        if (!registration.stays()) {
            client.context.lock().run(() -> registration.stay(true));
        }
    }

    /**
     * The same, and registers it now. The future never fails. It completes after this time at the latest, and at once while an
     * earlier registration of the client is still running after such a wait.
     */
    public CompletableFuture<Void> register(Duration patience) {
        return write(writer -> {
            writer.registration.stay(true);
            CompletableFuture<Void> registered = writer.registration.ensure();
            CompletableFuture<Void> waited = new CompletableFuture<>();
            if (!client.slowRegistration.isDone()) {
                waited.complete(null);
                return waited;
            }
            RestartableTimer timer = client.context.timer(() -> {
                client.slowRegistration = registered;
                client.context.lock().later(() -> waited.complete(null));
            });
            timer.start(patience.toMillis());
            registered.whenComplete((nothing, failure) -> {
                client.context.lock().run(timer::stop);
                waited.complete(null);
            });
            return waited;
        });
    }

    /** Whether the readers would drop the cache if this process died now. */
    public boolean isRegistered() {
        return write(writer -> writer.registration.isConfirmed());
    }

    /**
     * Begins an update of some keys, at least one.
     *
     * @param owner that of the lease. An update inside another must have the same, or it may wait for the outer one
     * @param wait for readers and other writers
     */
    public Update update(CacheKeys keys, String owner, Duration wait) {
        return new Update(cache.writer(), cache.namespace(), keys, owner, wait);
    }

    /** Whether the client's own instance has yet to get its cluster. That can take longer than a mark lasts. */
    public boolean awaitsStart() {
        return client.context.start().isAwaited();
    }

    /**
     * Begins to mark the keys and groups of a commit, at least one.
     *
     * @param groups groups that cover all the keys. They are marked instead if this client has too many marks
     */
    public MarkedCommit mark(CacheKeys keys, Collection<Long> groups) {
        return write(writer -> writer.mark(keys, groups, Mark.WAIT, false));
    }

    /**
     * Marks groups until half a {@linkplain Mark#TTL ttl} after their writer has ended, for changes whose commit nobody reports. The future
     * completes when no process serves or stores their keys. It does so where no user's code may run. If it fails, the client keeps trying.
     *
     * @param goesOn the same object for all changes of a writer. Any thread may ask it under the client lock, so it must be quick
     */
    public CompletableFuture<Void> hideWhile(Collection<Long> groups, BooleanSupplier goesOn) {
        return write(writer -> writer.hideWhile(groups, goesOn));
    }

    /** The same for the keys of a change that has failed, but may still be committed. */
    public CompletableFuture<Void> hideUnknown(CacheKeys keys) {
        return write(writer -> writer.hideUnknown(keys));
    }

    @Override
    public String toString() {
        return cache.paths().toString();
    }
}
