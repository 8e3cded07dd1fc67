package io.whatnot.cache;

import com.github.benmanes.caffeine.cache.Cache;
import io.whatnot.cache.internal.AdaptedCache;
import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.cache.internal.LoadQueue;
import io.whatnot.cache.internal.Obstacle;
import io.whatnot.cache.internal.Reason;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Keeps the entries in Caffeine. No loader runs inside Caffeine, so a load blocks nothing but the threads that share it. */
final class CaffeineCache<K, V extends @Nullable Object> implements CoherentCache<K, V>, AdaptedCache {
    private static final Duration REGISTRATION_WAIT = Duration.ofSeconds(1);

    private final Cache<K, Entry<V>> entries;
    private final Loader<? super K, ? extends V> loader;
    final KeyHasher hasher;
    final Duration writeWait;
    private final Duration readWait;
    private final boolean hasOwnExpiry;
    private final boolean hasOwnReplicaLag;
    private volatile long replicaLagNanos;
    private final Coherence coherence;
    /** The latest running load of each key. Bounded by the number of threads. */
    private final ConcurrentMap<K, Load<V>> loads = new ConcurrentHashMap<>();

    /** Until when reads wait for the start; null before the first of them. */
    private final AtomicReference<@Nullable Long> startDeadlineNanos = new AtomicReference<>();

    /** How many announced changes each thread has open. */
    private final ConcurrentMap<Thread, Integer> announced = new ConcurrentHashMap<>();

    private final CacheCounts counts = new CacheCounts();
    private final LongAdder loadsWithoutLease = new LongAdder();

    CaffeineCache(Settings settings, Loader<? super K, ? extends V> loader) {
        this.entries = counts.build(settings.caffeine());
        this.loader = Objects.requireNonNull(loader, "the loader is null");
        this.hasher = new KeyHasher(settings);
        this.writeWait = settings.writeWait;
        this.readWait = settings.readWait;
        this.hasOwnExpiry = settings.expireAfterWrite != null;
        this.hasOwnReplicaLag = settings.replicaLag != null;
        this.replicaLagNanos = settings.replicaLag == null ? 0 : settings.replicaLag.toNanos();
        this.coherence = Coherence.of(
                settings.namespace, settings.path, settings.maximumSize, settings.readerTimeout, System::nanoTime);
        if (!settings.announcesChanges) {
            Errors.awaitUninterruptibly(coherence.writer.register(REGISTRATION_WAIT));
        }
    }

    @Override
    public void defaultReplicaLag(Duration lag) {
        if (!hasOwnReplicaLag) {
            replicaLagNanos = lag.toNanos();
        }
    }

    // ---- reading

    @Override
    public V get(K key) {
        return get(key, loader);
    }

    @Override
    public V get(K key, Loader<? super K, ? extends V> loader) {
        Entry<V> hit = hit(key);
        return hit != null ? hit.value() : getSlowly(key, loader);
    }

    private V getSlowly(K key, Loader<? super K, ? extends V> loader) {
        Entry<V> entry = new Miss(key, true).begun;
        return entry == null ? load(key, loader) : loadOnce(key, loader, entry);
    }

    @Override
    public @Nullable V getIfPresent(K key) {
        Entry<V> hit = hit(key);
        if (hit == null) {
            hasher.textOf(key); // refuses a wrong key, as all reads do
            missed(true);
        }
        return hit == null ? null : hit.value();
    }

    @Override
    public Lookup<V> lookup(K key) {
        return lookup(key, true);
    }

    @Override
    public Lookup<V> lookupNow(K key) {
        return lookup(key, false);
    }

    private Lookup<V> lookup(K key, boolean mayWait) {
        Entry<V> hit = hit(key);
        return hit != null ? new Hit<>(hit) : new Miss(key, mayWait);
    }

    private @Nullable Entry<V> hit(K key) {
        Entry<V> entry = entries.getIfPresent(Objects.requireNonNull(key, "the key is null"));
        if (entry == null || !entry.isCurrent()) {
            return null;
        }
        counts.hits.increment();
        return entry;
    }

    private void missed(boolean mayWait) {
        counts.misses.increment();
        CompletableFuture<Void> started = coherence.subscribe();
        if (mayWait && !started.isDone()) {
            awaitStart(started);
        }
    }

    /** All reads together wait for no longer than the first. Keeps an interrupt. */
    private void awaitStart(CompletableFuture<Void> started) {
        startDeadlineNanos.compareAndSet(null, System.nanoTime() + readWait.toNanos());
        long leftNanos = Objects.requireNonNull(startDeadlineNanos.get()) - System.nanoTime();
        if (leftNanos > 0) {
            CountDownLatch latch = new CountDownLatch(1);
            started.thenRun(latch::countDown);
            LoadQueue.await(latch, Duration.ofNanos(leftNanos));
        }
    }

    /** Whether the replicas had the last write of the key at this time. */
    private boolean isReplicated(Entry<V> entry, long nanos) {
        long lagNanos = replicaLagNanos;
        return lagNanos == 0 || entry.isUnwrittenSince(nanos - lagNanos);
    }

    /** Shares a running load if no write has begun since it did. A loader waits for no other, so loaders can't deadlock here. */
    private V loadOnce(K key, Loader<? super K, ? extends V> loader, Entry<V> entry) {
        Load<V> own = new Load<>(entry);
        Load<V> running = loads.putIfAbsent(key, own);
        if (running != null) {
            if (!Caller.current().isLoading() && running.entry.isCurrent() && running.awaitSuccess()) {
                return running.entry.value();
            }
            loads.put(key, own);
        }
        try {
            Entry<V> stored = entries.asMap().get(key); // a load may have ended since the miss
            if (stored != null && stored.isCurrent()) {
                entry.fill(stored.value());
            } else {
                long beganNanos = System.nanoTime();
                store(key, entry.fill(load(key, loader)), beganNanos);
            }
            own.hasSucceeded = true;
            return entry.value();
        } finally {
            loads.remove(key, own);
            own.ended.countDown();
        }
    }

    private V load(K key, Loader<? super K, ? extends V> loader) {
        Caller caller = Caller.current();
        new Caller(caller.writer(), true).enter();
        try {
            return loader.load(key);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new CompletionException(e);
        } finally {
            caller.enter();
        }
    }

    /** An outdated entry would replace the result of a later load. The lag may have been set during the load. */
    private void store(K key, Entry<V> entry, long beganNanos) {
        if (entry.isOutdated()) {
            counts.unstored.count(Obstacle.WRITTEN);
        } else if (!isReplicated(entry, beganNanos)) {
            counts.unstored.count(Obstacle.REPLICA_LAG);
        } else {
            if (!hasOwnExpiry) {
                entry.expireByDefault();
            }
            entries.put(key, entry);
            counts.puts.increment();
        }
    }

    @Override
    public void discard(Lookup<?> lookup, Reason why) {
        if (lookup instanceof CaffeineCache<?, ?>.Miss miss) {
            miss.discard(why);
        }
    }

    // ---- writing

    @Override
    public <E extends Exception> void update(K key, Action<E> action) throws E, InterruptedException {
        updateAll(List.of(Objects.requireNonNull(key, "the key is null")), action);
    }

    @Override
    public <T extends @Nullable Object, E extends Exception> T update(K key, LeasedAction<T, E> action)
            throws E, InterruptedException {
        Objects.requireNonNull(action, "the action is null");
        return writer().update(coherence, hasher.items(Collections.singleton(key)), action);
    }

    @Override
    public <E extends Exception> void updateAll(Collection<? extends K> keys, Action<E> action)
            throws E, InterruptedException {
        Objects.requireNonNull(action, "the action is null");
        if (keys.isEmpty()) {
            action.run();
        } else {
            writer().<Boolean, E>update(coherence, hasher.items(keys), lease -> {
                action.run();
                return true;
            });
        }
    }

    @Override
    public void invalidate(K key) {
        CacheKeys item = hasher.items(Collections.singleton(key));
        entries.invalidate(key); // only frees its memory early
        writer().invalidate(addTo(new WriteSet(), item));
    }

    @Override
    public void invalidateAll(Collection<? extends K> keys) {
        writer().invalidate(writesOf(keys));
    }

    @Override
    public void invalidateGroup(Object group) {
        new InvalidationBatch().group(this, group).invalidate();
    }

    @Override
    public void invalidateAll() {
        new InvalidationBatch().all(this).invalidate();
    }

    @Override
    public CompletableFuture<Void> invalidateAllAsync(Collection<? extends K> keys) {
        return writer().invalidateAsync(writesOf(keys));
    }

    @Override
    public CompletableFuture<Void> invalidateAllAsync() {
        return new InvalidationBatch().all(this).invalidateAsync();
    }

    @Override
    public Change announceChange() {
        return new Announced();
    }

    @Override
    public void stayRegistered() {
        coherence.writer.stayRegistered();
    }

    @Override
    public void hide(@Nullable Collection<?> keys) {
        coherence.writer.hideUnknown(keys == null ? CacheKeys.ALL : hasher.items(keys));
    }

    private Writer writer() {
        return new Writer(writeWait);
    }

    private WriteSet writesOf(Collection<? extends K> keys) {
        CacheKeys items = hasher.items(keys);
        entries.invalidateAll(keys);
        return addTo(new WriteSet(), items);
    }

    WriteSet addTo(WriteSet writes, CacheKeys items) {
        // The announcement of another thread says nothing of how this one makes its changes.
        if (items.size() > 0 && !announced.containsKey(Thread.currentThread())) {
            stayRegistered();
        }
        if (items.equals(CacheKeys.ALL)) {
            entries.invalidateAll();
        }
        return writes.add(coherence.writer, items);
    }

    @Override
    public CacheCounts counts() {
        return counts;
    }

    @Override
    public long size() {
        entries.cleanUp();
        return entries.estimatedSize();
    }

    @Override
    public Stats stats() {
        return new Stats(
                counts.hits.sum(), counts.misses.sum(), loadsWithoutLease.sum(), coherence.droppedStripes(), size());
    }

    @Override
    public String toString() {
        return coherence.toString();
    }

    private static final class Load<V extends @Nullable Object> {
        final Entry<V> entry;
        final CountDownLatch ended = new CountDownLatch(1);
        /** The latch publishes it, with the value. */
        boolean hasSucceeded;

        Load(Entry<V> entry) {
            this.entry = entry;
        }

        boolean awaitSuccess() {
            return LoadQueue.await(ended, LoadQueue.WAIT) && hasSucceeded;
        }
    }

    private final class Announced implements Change {
        private final CompletableFuture<Void> known = coherence.writer.announceChange();
        private final Thread thread = Thread.currentThread();
        private final AtomicBoolean isClosed = new AtomicBoolean();

        Announced() {
            announced.merge(thread, 1, Integer::sum);
        }

        @Override
        public CompletableFuture<Void> known() {
            return known;
        }

        @Override
        public void close() {
            if (!isClosed.getAndSet(true)) {
                announced.computeIfPresent(thread, (same, open) -> open == 1 ? null : open - 1);
                coherence.writer.endChange();
            }
        }
    }

    private record Hit<V extends @Nullable Object>(Entry<V> entry) implements Lookup<V> {
        @Override
        public V value() {
            return entry.value();
        }

        @Override
        public boolean isCurrent() {
            return entry.isCurrent();
        }

        @Override
        public boolean isHit() {
            return true;
        }

        @Override
        public void store(V ignored) {}

        @Override
        public boolean canStore() {
            return false;
        }

        @Override
        public boolean isUnwrittenSince(long nanoTime) {
            return false;
        }
    }

    private final class Miss implements Lookup<V> {
        private final K key;
        private final long beganNanos;

        /** Null if the value must not be stored. */
        private final @Nullable Entry<V> begun;

        /** Why it must not. */
        private final Obstacle obstacle;

        private final AtomicBoolean hasEnded = new AtomicBoolean();

        /** The loader of a writer may see changes that are never committed. */
        Miss(K key, boolean mayWait) {
            long[] items = KeyHasher.itemsOf(hasher.textOf(key));
            long[] others = hasher.dependenciesOf(key, items);
            boolean isWriter = Caller.current().writer() != null;
            missed(mayWait && !isWriter);
            Entry<V> entry = isWriter ? null : coherence.beginLoad(items[0], others);
            this.key = key;
            this.beganNanos = System.nanoTime();
            this.begun = entry != null && isReplicated(entry, beganNanos) ? entry : null;
            this.obstacle = !coherence.mayServe()
                    ? Obstacle.NO_CLUSTER
                    : entry == null ? Obstacle.WRITTEN : Obstacle.REPLICA_LAG;
            if (begun == null) {
                loadsWithoutLease.increment();
            }
        }

        void discard(Reason why) {
            if (!hasEnded.getAndSet(true)) {
                counts.unstored.count(begun == null ? obstacle : coherence.mayServe() ? why : Obstacle.NO_CLUSTER);
            }
        }

        @Override
        public boolean isHit() {
            return false;
        }

        @Override
        public V value() {
            throw new IllegalStateException("a miss has no value; check isHit first");
        }

        @Override
        public void store(V value) {
            if (begun == null) {
                discard(obstacle);
            } else if (!hasEnded.getAndSet(true)) {
                CaffeineCache.this.store(key, begun.fill(value), beganNanos);
            }
        }

        @Override
        public boolean canStore() {
            return begun != null && !hasEnded.get() && begun.isCurrent() && isReplicated(begun, beganNanos);
        }

        @Override
        public boolean isUnwrittenSince(long nanoTime) {
            return begun != null && begun.isUnwrittenSince(nanoTime - replicaLagNanos);
        }
    }
}
