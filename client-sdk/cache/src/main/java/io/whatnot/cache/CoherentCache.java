package io.whatnot.cache;

import io.whatnot.client.DeadlockException;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache in the memory of this process, which is coherent with the caches of the same path in all other processes.
 *
 * <pre>{@code
 * CoherentCache<Long, Product> products = CoherentCache.in(shop, "/products").maximumSize(1_000_000).build(database::load);
 * Product product = products.get(42L);
 * products.update(42L, () -> database.save(changed));
 * }</pre>
 *
 * <p><b>When {@link #update} or {@link #invalidate} has returned in any process, no read that begins later, in any process, returns a
 * value whose load began before that call.</b> The loader must therefore read current data: not from an older transaction, nor from a
 * replica, unless you set its {@linkplain Builder#replicaLag lag}.
 *
 * <p><b>A writer that fails leaves no stale value beyond its session.</b> A process repeats a failed invalidation until it succeeds. It
 * is known as a writer once it has built the cache and reached its cluster. If its session ends, other than by an orderly close of a client that
 * has invalidated all its changes, all processes drop the cache. {@link Builder#announcesChanges} limits that to the time of a change.
 *
 * <p>A writer sends the hash of its key's {@linkplain KeyText text} to all readers, and waits for their answers. A process serves entries
 * only while it {@linkplain Builder#readerTimeout hears from the cluster}. Otherwise a read calls the loader and stores nothing, so reads need no cluster. Writes do.
 * A write also drops the keys that a database may take for the same: those that differ in case, accents, blanks or the last zeros of a
 * decimal. A key with any of these counts twice in the limits.
 * Neither keys nor values go to the cluster. A key must not change after it was used, as in any map. Null is a value like any other. Safe for any number of threads.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public interface CoherentCache<K, V extends @Nullable Object> {
    /**
     * Begins to build a cache. It uses the paths below {@code PATH/coherent-cache}, and needs the rights READ, WRITE, DELETE, LOCK and WATCH
     * there. Its writes wait for any lease on a prefix of these paths, also for one of the calling thread.
     */
    static Builder<Object> in(Namespace namespace, String path) {
        return new Builder<>(new Settings(namespace, path));
    }

    // ---- reading

    /**
     * Returns the value, from the cache's loader if necessary. See {@link #get(Object, Loader)}.
     *
     * @throws IllegalStateException if the cache was built without a loader
     */
    V get(K key);

    /**
     * Returns the value, from this loader if necessary. The loader runs in the calling thread, and may use the cache. Threads that
     * miss the same key share a load, but load by themselves after waiting for 30 s. The loader's exceptions reach its caller, checked ones in a {@link
     * java.util.concurrent.CompletionException}. No failure of the cluster does.
     *
     * @throws IllegalArgumentException if the key has no {@linkplain KeyText text}
     */
    V get(K key, Loader<? super K, ? extends V> loader);

    /** Returns the value if the cache may serve it, and otherwise null. */
    @Nullable
    V getIfPresent(K key);

    /** Looks a key up, for a caller that loads the value itself after a miss. */
    Lookup<V> lookup(K key);

    /** Like {@link #lookup}, but does not even wait for the {@linkplain Builder#readWait start}. */
    Lookup<V> lookupNow(K key);

    // ---- writing

    /**
     * Runs an action that changes the data of a key, while no process serves or stores the key. The action must commit its change. If
     * it throws an exception, the key is invalidated all the same. After a lost connection, a time-out or an interrupt, the change may
     * still be committed, so no process stores the key for up to a minute. Keys map to 256 stripes, and other updates of the key's stripe wait.
     *
     * <p>The action may use the cache; its reads store nothing. An update inside it can meet another thread's, even with other keys, and
     * get a {@link DeadlockException}. {@link #updateAll} avoids that.
     *
     * @throws WhatnotException if the lease was not granted, and the action has not run. With the code LEASE_LOST and the outcome
     *     UNKNOWN, the action has run, but the lease or the cluster was lost, and the key could not be invalidated again. The process keeps trying
     * @throws InterruptedException if interrupted before the action began
     */
    <E extends Exception> void update(K key, Action<E> action) throws E, InterruptedException;

    /** Like {@link #update(Object, Action)}, for an action that needs the lease, for its token for example, or has a result. */
    <T extends @Nullable Object, E extends Exception> T update(K key, LeasedAction<T, E> action)
            throws E, InterruptedException;

    /** Like {@link #update(Object, Action)}, for several keys. With more than 15 stripes, it locks all of them meanwhile. */
    <E extends Exception> void updateAll(Collection<? extends K> keys, Action<E> action) throws E, InterruptedException;

    /**
     * Makes all processes drop a key whose data has been changed already. An interrupt does not end the call, and stays set. Unless the
     * calling thread has {@linkplain #announceChange announced} the change, any later crash of this process empties the cache in all others.
     *
     * @throws WhatnotException if it has failed. This process has dropped the key, and keeps trying; until then, others may serve the
     *     old value
     */
    void invalidate(K key);

    /** Like {@link #invalidate}, for several keys. More than 10,000 empty the cache. {@link InvalidationBatch} takes several caches. */
    void invalidateAll(Collection<? extends K> keys);

    /** Like {@link #invalidate}, for all keys of a {@linkplain Builder#groupBy group}. It costs as much as one key. */
    void invalidateGroup(Object group);

    /** Like {@link #invalidate}, for all keys. */
    void invalidateAll();

    /**
     * Like {@link #invalidateAll(Collection)}, without blocking. The future fails at once if the client knows that it is cut off, or
     * if it has 1,000 such calls running; the process keeps trying then, too. Cancelling the future stops nothing.
     */
    CompletableFuture<Void> invalidateAllAsync(Collection<? extends K> keys);

    /** Like {@link #invalidateAllAsync(Collection)}, for all keys. */
    CompletableFuture<Void> invalidateAllAsync();

    /**
     * Announces a change of the data that you will {@link #invalidate} afterwards. Then all processes drop the cache if this one dies
     * or is closed in between. It locks nothing, and sends no request if the last change was less than a second ago. {@link #update} needs no announcement.
     *
     * <pre>{@code
     * try (CoherentCache.Change change = products.announceChange()) {
     *     change.known().get();
     *     database.save(product);
     *     products.invalidate(product.id());
     * }
     * }</pre>
     */
    Change announceChange();

    /** The counts of this process, since the cache was built. */
    Stats stats();

    /** A change of the data that was {@linkplain #announceChange announced}. */
    interface Change extends AutoCloseable {
        /**
         * Completes when the cluster knows this process as a writer. It has failed with a {@link
         * WhatnotException} if the client knows that it is cut off. Don't commit then.
         */
        CompletableFuture<Void> known();

        /** Call it when the invalidation has begun, or if nothing was changed. */
        @Override
        void close();
    }

    /**
     * Loads the value of a key.
     *
     * @param <K> the type of keys
     * @param <V> the type of values
     */
    @FunctionalInterface
    interface Loader<K, V extends @Nullable Object> {
        /** Returns the current value, which may be null. */
        V load(K key) throws Exception;
    }

    /**
     * Changes the data.
     *
     * @param <E> the type of its checked exception
     */
    @FunctionalInterface
    interface Action<E extends Exception> {
        /** Makes the change, and commits it. */
        void run() throws E;
    }

    /**
     * Changes the data, and knows the lease of the write.
     *
     * @param <T> the type of its result
     * @param <E> the type of its checked exception
     */
    @FunctionalInterface
    interface LeasedAction<T extends @Nullable Object, E extends Exception> {
        /** Makes the change, and commits it. The cache releases the lease. */
        T run(LeaseContext lease) throws E;
    }

    /**
     * A hit with its value, or a miss with the permission to store one. It holds no lease, so it need not be completed.
     *
     * @param <V> the type of values
     */
    interface Lookup<V extends @Nullable Object> {
        /** Whether the cache had a value. */
        boolean isHit();

        /**
         * The value of a hit.
         *
         * @throws IllegalStateException after a miss
         */
        V value();

        /**
         * Offers a value whose load began after the lookup. The cache never serves it if the key was written since the lookup. Does
         * nothing after a hit, or a second time. Any thread may call it.
         */
        void store(V value);

        /** Whether this is a hit whose value the cache would still serve. Ask that if you use the value much later. */
        default boolean isCurrent() {
            return false;
        }

        /** Whether this is a miss whose value the cache would serve if it were stored now. */
        boolean canStore();

        /**
         * Whether it is certain that no write of the key has run since this {@link System#nanoTime}. Then you may also store a value
         * from a database transaction that began at that time, before the lookup. A {@linkplain Builder#replicaLag replica's lag}
         * is subtracted from the time. False after a hit.
         */
        boolean isUnwrittenSince(long nanoTime);
    }

    /**
     * What a cache has done.
     *
     * @param hits the reads that got a stored value
     * @param misses all other reads
     * @param loadsWithoutLease the misses that could store nothing: during an update of the key, within a replica's lag, or without the cluster
     * @param droppedStripes how often the process dropped a whole stripe, because it could not learn which keys were written
     * @param size the approximate number of entries, including outdated and expired ones that are not yet replaced or evicted
     */
    record Stats(long hits, long misses, long loadsWithoutLease, long droppedStripes, long size) {
        /** The share of hits among the reads; 1 if there was none. */
        public double hitRate() {
            return hits + misses == 0 ? 1 : (double) hits / (hits + misses);
        }
    }

    /**
     * The options of a cache. Only {@link #keyText} must be the same in all processes.
     *
     * @param <K> the most general type of keys
     */
    final class Builder<K> {
        private final Settings settings;

        private Builder(Settings settings) {
            this.settings = settings;
        }

        /** The most entries. Default: 10,000. */
        public Builder<K> maximumSize(long entries) {
            settings.maximumSize(entries);
            return this;
        }

        /**
         * Drops an entry this long after its load, which limits the harm of a change that bypasses the cache. By default, each entry is
         * served for four to five minutes. {@code ChronoUnit.FOREVER.getDuration()} turns that off.
         */
        public Builder<K> expireAfterWrite(Duration time) {
            settings.expireAfterWrite(time);
            return this;
        }

        /** Drops an entry this long after its last use. Default: never. */
        public Builder<K> expireAfterAccess(Duration time) {
            settings.expireAfterAccess(time);
            return this;
        }

        /**
         * How long the first reads wait for the cache to subscribe, so that they can store their values. Later reads never wait. 0 to a
         * day. Default: 50 ms.
         */
        public Builder<K> readWait(Duration time) {
            settings.readWait(time);
            return this;
        }

        /**
         * How long a write waits for readers and other writers. Keep it above the {@link #readerTimeout}. 1 ms to a
         * day. Default: a minute.
         */
        public Builder<K> writeWait(Duration time) {
            settings.writeWait(time);
            return this;
        }

        /**
         * How long this process serves entries without hearing from the cluster. If it dies or freezes, it delays the writes of others
         * for so long. In a longer outage, reads call the loader. The session's ttl limits it too. 500 ms to an hour. Default: 2.5 s.
         */
        public Builder<K> readerTimeout(Duration time) {
            settings.readerTimeout(time);
            return this;
        }

        /**
         * The largest lag of the replicas that loaders read. A load stores nothing if its key was written within this time before
         * it, because the replica may still have the old value. The start of the cache counts as a write of all keys. 0 to an hour. Default: 0.
         */
        public Builder<K> replicaLag(Duration time) {
            settings.replicaLag(time);
            return this;
        }

        /**
         * Puts each key into the group that the function names, such as its tenant, or into none for null. {@link #invalidateGroup}
         * then drops a whole group. A group needs a {@linkplain KeyText#of text}. Call it again to put keys into further groups.
         *
         * @param name stands for the function, so another function needs another name. A process whose names differ from the
         *     writer's, as in a rolling update, drops all its entries for any group
         */
        @SuppressWarnings("unchecked") // the built cache takes only such keys
        public <T extends K> Builder<T> groupBy(String name, Function<T, ? extends @Nullable Object> group) {
            settings.groupBy(name, (Function<Object, ? extends @Nullable Object>) group);
            return (Builder<T>) this;
        }

        /** Gives keys their text. Equal keys must have the same text in all processes and versions. Default: {@link KeyText#of}. */
        @SuppressWarnings("unchecked") // the built cache takes only such keys
        public <T extends K> Builder<T> keyText(Function<? super T, String> text) {
            settings.keyText((Function<Object, String>) text);
            return (Builder<T>) this;
        }

        /**
         * Promises that this process changes the data only in an {@link #update}, or after {@link #announceChange}. Its crash at any other
         * time then leaves the entries of the other processes alone. An invalidation without an announcement withdraws the promise.
         */
        public Builder<K> announcesChanges() {
            settings.announcesChanges = true;
            return this;
        }

        /** Builds a cache with a loader. Waits up to a second until it is known as a writer, unless it {@link #announcesChanges}. */
        public <T extends K, V extends @Nullable Object> CoherentCache<T, V> build(
                Loader<? super T, ? extends V> loader) {
            return new CaffeineCache<>(settings, loader);
        }

        /** The same for a cache whose reads bring their own loader. */
        public <T extends K, V extends @Nullable Object> CoherentCache<T, V> build() {
            return build(key -> {
                throw new IllegalStateException(
                        "this cache has no loader; call get(key, loader), or give build a loader");
            });
        }
    }
}
