package io.whatnot.cache;

import com.github.benmanes.caffeine.cache.Cache;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.Writing;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps the entries in Caffeine. No loader runs inside Caffeine, so a load blocks nothing but the threads that share it. */
final class CaffeineCache<K, V extends @Nullable Object> implements CoherentCache<K, V> {
    private final Cache<K, Entry<V>> entries;
    private final Loader<? super K, ? extends V> loader;
    private final Function<Object, String> keyText;
    private final Duration writeWait;
    private final LeaseWaits waits;
    private final Coherence coherence;
    /** The latest running load of each key. Bounded by the number of threads. */
    private final ConcurrentMap<K, Load<V>> loads = new ConcurrentHashMap<>();

    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder loadsWithoutLease = new LongAdder();

    CaffeineCache(Settings settings, Loader<? super K, ? extends V> loader) {
        this.entries = settings.caffeine().build();
        this.loader = Objects.requireNonNull(loader, "the loader is null");
        this.keyText = settings.keyText;
        this.writeWait = settings.writeWait;
        this.waits = new LeaseWaits(settings);
        this.coherence =
                new Coherence(settings.namespace, settings.path, settings.maximumSize, System::nanoTime, waits);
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
        KeyHash hash = hash(key);
        Entry<V> hit = hitUnderLease(key, hash, true);
        if (hit != null) {
            return hit.value();
        }
        Entry<V> entry = beginLoad(hash);
        return entry == null ? load(key, loader) : loadOnce(key, loader, entry);
    }

    @Override
    public @Nullable V getIfPresent(K key) {
        Entry<V> hit = hit(key);
        if (hit == null) {
            hit = hitUnderLease(key, hash(key), true);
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
        if (hit != null) {
            return new Hit<>(hit);
        }
        KeyHash hash = hash(key);
        hit = hitUnderLease(key, hash, mayWait);
        return hit != null ? new Hit<>(hit) : new Miss(key, hash, beginLoad(hash));
    }

    private @Nullable Entry<V> hit(K key) {
        Entry<V> entry = entries.getIfPresent(Objects.requireNonNull(key, "the key is null"));
        if (entry == null || !entry.isCurrent()) {
            return null;
        }
        hits.increment();
        return entry;
    }

    /** Looks again, because a new lease may prove that the entry is still current. */
    private @Nullable Entry<V> hitUnderLease(K key, KeyHash hash, boolean mayWait) {
        if (!mayWait) {
            coherence.cover(hash);
        } else if (Caller.current().writer() == null) { // a writer may hold the stripe itself
            waits.await(coherence, hash);
        }
        Entry<V> hit = hit(key);
        if (hit == null) {
            misses.increment();
        }
        return hit;
    }

    /** Returns null if the value must not be stored. The loader of a writer may see changes that are never committed. */
    private @Nullable Entry<V> beginLoad(KeyHash hash) {
        Entry<V> entry = Caller.current().writer() == null ? coherence.beginLoad(hash) : null;
        if (entry == null) {
            loadsWithoutLease.increment();
        }
        return entry;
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
                store(key, entry.fill(load(key, loader)));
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

    private void store(K key, Entry<V> entry) {
        if (!entry.isOutdated()) { // it would replace the result of a later load
            entries.put(key, entry);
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
        return writer(List.of(Objects.requireNonNull(key, "the key is null"))).update(action);
    }

    @Override
    public <E extends Exception> void updateAll(Collection<? extends K> keys, Action<E> action)
            throws E, InterruptedException {
        if (keys.isEmpty()) {
            action.run();
        } else {
            writer(keys).<Boolean, E>update(lease -> {
                action.run();
                return true;
            });
        }
    }

    @Override
    public void invalidate(K key) {
        invalidateAll(List.of(Objects.requireNonNull(key, "the key is null")));
    }

    @Override
    public void invalidateAll(Collection<? extends K> keys) {
        if (!keys.isEmpty()) {
            writer(keys).invalidate();
        }
    }

    @Override
    public void invalidateAll() {
        writerOfAll().invalidate();
    }

    @Override
    public CompletableFuture<Void> invalidateAllAsync(Collection<? extends K> keys) {
        return keys.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : writer(keys).invalidateAsync();
    }

    @Override
    public CompletableFuture<Void> invalidateAllAsync() {
        return writerOfAll().invalidateAsync();
    }

    @Override
    public Change announceChange() {
        return new Announced(coherence.writing().announce());
    }

    private Writer writerOfAll() {
        entries.invalidateAll();
        return new Writer(coherence, null, writeWait);
    }

    private Writer writer(Collection<? extends K> keys) {
        List<KeyHash> hashes = keys.stream().map(this::hash).toList();
        entries.invalidateAll(keys); // only frees their memory early
        return new Writer(coherence, hashes, writeWait);
    }

    private KeyHash hash(K key) {
        String text = keyText.apply(Objects.requireNonNull(key, "the key is null"));
        Objects.requireNonNull(text, "keyText has returned null, but must give each key a text");
        return text.equals(KeyText.UNKNOWN) ? KeyHash.UNKNOWN : KeyHash.of(text);
    }

    @Override
    public Stats stats() {
        entries.cleanUp();
        return new Stats(
                hits.sum(), misses.sum(), loadsWithoutLease.sum(), waits.droppedStripes(), entries.estimatedSize());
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
            try {
                ended.await();
                return hasSucceeded;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    private record Announced(Writing.Announcement announcement) implements Change {
        @Override
        public CompletableFuture<Void> known() {
            return announcement.known();
        }

        @Override
        public void close() {
            announcement.end();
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
        private final KeyHash hash;
        private final AtomicReference<@Nullable Entry<V>> unfilled;

        Miss(K key, KeyHash hash, @Nullable Entry<V> entry) {
            this.key = key;
            this.hash = hash;
            this.unfilled = new AtomicReference<>(entry);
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
            Entry<V> entry = unfilled.getAndSet(null);
            if (entry != null) {
                CaffeineCache.this.store(key, entry.fill(value));
            }
        }

        @Override
        public boolean canStore() {
            Entry<V> entry = unfilled.get();
            return entry != null && entry.isCurrent();
        }

        @Override
        public boolean isUnwrittenSince(long nanoTime) {
            return coherence.isUnwrittenSince(hash, nanoTime);
        }
    }
}
