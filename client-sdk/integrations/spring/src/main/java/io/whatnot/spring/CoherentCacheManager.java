package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.internal.Declaration;
import io.whatnot.cache.internal.Declarations;
import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.SubPath;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.CacheAnnotations;
import io.whatnot.spring.cache.NamedCache;
import io.whatnot.spring.cache.ReadGuard;
import io.whatnot.spring.cache.SpringKeyText;
import io.whatnot.spring.cache.SpringTransactions;
import io.whatnot.spring.cache.Tenants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;

/**
 * Makes Spring's caches {@linkplain CoherentCache coherent}: when an eviction has returned in one process, no process serves a value
 * that was loaded before it. The cache of a name is at {@code /caches/NAME}. Null is a value like any other.
 *
 * <p><b>Only loads store values:</b> {@code @Cacheable}, and the methods of {@link Cache} that take a loader. {@code @CachePut} and {@code
 * put} evict the key in all processes, because nothing proves that their value is the latest, and {@code putIfAbsent} is refused; but see {@link #cacheAside}. A call returns,
 * and its future or publisher completes, when its evictions are done. Reads of futures and publishers never block, so they store
 * nothing until the cache has started. Without Spring Boot, use {@link EnableCoherentCaching}.
 *
 * <p><b>Failures</b> go to the application's {@link CacheErrorHandler}, as a {@link io.whatnot.client.WhatnotException}. A process that
 * knows that its evictions would fail tells that before the commit, so the default handler rolls the change back. An eviction that
 * fails later is repeated until it succeeds. If a process dies during a change, or just after it, all others drop that cache.
 *
 * <p><b>In a transaction,</b> evictions run together at its end, also after a rollback. Until then its thread does not read these keys from the
 * cache. Loaded values are stored after the commit, if no eviction can have come since the transaction began. The manager learns that
 * time from the transaction managers that are beans; in other transactions, and in reactive ones, it stores nothing.
 * The same holds for a persistence context that outlasts transactions ({@code spring.jpa.open-in-view}), whose age a {@link RequestStartFilter} takes from
 * the web request. Under {@code SUPPORTS} or {@code NOT_SUPPORTED} without a transaction, and inside a transaction of another manager, it
 * stores nothing. If loaders read from replicas, set {@link CoherentCache.Builder#replicaLag} in the options.
 *
 * <p><b>Values</b> that a caller could change are {@linkplain #storeByCopy copied}. Each {@linkplain CurrentTenant tenant} has its own.
 *
 * <p><b>Keys</b> may be of any class. Those without a {@linkplain io.whatnot.cache.KeyText text} are evicted with all others. Arguments in a
 * {@code SimpleKey} count one by one, and may be arrays. Evicting a {@link io.whatnot.cache.KeyGroup} evicts all its keys.
 */
public final class CoherentCacheManager implements CacheManager, BeanFactoryAware, SmartInitializingSingleton {
    private static final int CACHES_MAX_DEFAULT = 100;
    private static final String ROOT = "/caches";

    private final Namespace namespace;
    private final int cachesMax;
    private final BiConsumer<String, CoherentCache.Builder<Object>> options;
    private final NamedCache.Shared shared = new NamedCache.Shared(
            Adapter.HAS_TRANSACTIONS ? SpringTransactions::current : () -> null,
            this::tenant,
            this::errorHandler,
            new WaitLimit("whatnot.cache.waiting-max"));

    private final Map<String, NamedCache> caches = new ConcurrentHashMap<>();
    private final List<Consumer<NamedCache>> listeners = new ArrayList<>();
    private Predicate<String> storesByCopy = name -> true;
    private Predicate<String> isCacheAside = name -> false;
    private @Nullable Function<String, ReadGuard> guards;

    private volatile @Nullable Tenants tenants;
    private Duration defaultReplicaLag = Duration.ZERO;
    private @Nullable BeanFactory beans;

    /** Null until the application's beans exist. */
    private volatile @Nullable CacheAnnotations annotations;

    /** Up to 100 caches with the default options. */
    public CoherentCacheManager(Namespace namespace) {
        this(namespace, CACHES_MAX_DEFAULT, (name, builder) -> {});
    }

    /**
     * Caches with options.
     *
     * @param cachesMax how many names there may be: at least 1.
     * @param options gets the name and the builder of each cache, before its first use
     */
    public CoherentCacheManager(
            Namespace namespace, int cachesMax, BiConsumer<String, CoherentCache.Builder<Object>> options) {
        if (cachesMax < 1) {
            throw new IllegalArgumentException("the limit of caches is " + cachesMax + ", but must be at least 1");
        }
        this.namespace = namespace;
        this.cachesMax = cachesMax;
        this.options = options;
    }

    /**
     * Chooses the caches in which each reader gets its own copy of a mutable value, so that it can change what it has got. By default
     * these are all. They share deeply immutable values, and don't store what they can't copy. The others share every value.
     *
     * @throws IllegalStateException if a cache was used already
     */
    public synchronized void storeByCopy(Predicate<String> names) {
        requireUnused("storeByCopy");
        storesByCopy = Objects.requireNonNull(names, "names must not be null");
    }

    /**
     * Lets the caches with these names be filled by hand. A {@code put} then counts as a load if its thread has missed that key within the
     * last minute, in the same web request and transaction. Outside both, the time is two seconds. The value is stored unless the key was evicted since that miss. Such a put evicts
     * nothing in other processes, so call {@code evict} after you have changed the data. Any other put evicts, as in all caches.
     *
     * @throws IllegalStateException if a cache was used already
     */
    public synchronized void cacheAside(Predicate<String> names) {
        requireUnused("cacheAside");
        isCacheAside = Objects.requireNonNull(names, "names must not be null");
    }

    synchronized void guardReads(Function<String, ReadGuard> byName) {
        requireUnused("guardReads");
        guards = byName;
    }

    synchronized boolean hasGuards() {
        return guards != null;
    }

    private void requireUnused(String call) {
        if (!caches.isEmpty()) {
            throw new IllegalStateException(
                    "call " + call + " before the first use of a cache; " + caches.keySet() + " exist");
        }
    }

    /**
     * How many callers may wait for evictions that take longer than six seconds. Each holds a thread, and mostly a connection, so
     * keep it below the size of the database's pool. Further changes of such a cache are refused. Default: 4.
     */
    public void waitingMax(int callers) {
        if (callers < 0) {
            throw new IllegalArgumentException(
                    "the limit of waiting callers is " + callers + ", but must be 0 or more");
        }
        shared.waitLimit().waitingMax(callers);
    }

    /** Sets the lag of all present and future caches whose options have none. */
    synchronized void defaultReplicaLag(Duration lag) {
        defaultReplicaLag = lag;
        caches.values().forEach(this::passLagTo);
    }

    private void passLagTo(NamedCache cache) {
        cache.core().adapted().defaultReplicaLag(defaultReplicaLag);
    }

    void tenants(Tenants known) {
        tenants = known;
    }

    private @Nullable Object tenant() {
        Tenants known = tenants;
        return known == null ? null : known.current();
    }

    /** Returns what completes when no process serves or stores the values of these caches, which this one need not have. */
    private CompletableFuture<Void> hideWhile(Set<String> names, BooleanSupplier goesOn) {
        return CompletableFuture.allOf(names.stream()
                .map(name -> Coherence.writerOf(namespace, pathOf(name)).hideWhile(CacheKeys.ALL.items(), goesOn))
                .toArray(CompletableFuture<?>[]::new));
    }

    static String pathOf(String cache) {
        return ROOT + "/" + SubPath.escape(cache);
    }

    /** Tells the other instances what this one evicts. The caller must close the result. */
    Declarations declare(Declaration own) {
        return new Declarations(namespace, ROOT, own, this::hideWhile, Adapter.LOG);
    }

    WaitLimit waitLimit() {
        return shared.waitLimit();
    }

    private CacheErrorHandler errorHandler() {
        CacheAnnotations known = annotations;
        return known == null ? new SimpleCacheErrorHandler() : known.errorHandler();
    }

    /**
     * Returns a new handle of the cache with that name. Your code may keep and share it. A {@code CacheResolver} or a manager around
     * this one must get a new handle for each call of a method, as Spring's do.
     *
     * @param name 1 to 255 bytes; characters other than letters and digits count for three or more
     * @throws IllegalArgumentException if the name is empty or too long
     * @throws IllegalStateException if the name is new, and the manager is at its limit of caches
     */
    @Override
    public Cache getCache(String name) {
        return named(name).handle();
    }

    NamedCache named(String name) {
        NamedCache cache = caches.get(name);
        return cache != null ? cache : create(name);
    }

    private synchronized NamedCache create(String name) {
        NamedCache existing = caches.get(name);
        if (existing != null) {
            return existing;
        }
        if (caches.size() >= cachesMax) {
            throw new IllegalStateException("the cache \"" + name + "\" can't be created, because there are "
                    + cachesMax + " caches already. Put what varies into the keys instead of the names, or raise"
                    + " whatnot.cache.caches-max (cachesMax of the CoherentCacheManager)");
        }
        NamedCache cache = new NamedCache(
                name,
                build(name),
                new NamedCache.Options(
                        storesByCopy.test(name),
                        isCacheAside.test(name),
                        guards == null ? ReadGuard.NONE : guards.apply(name)),
                shared);
        passLagTo(cache);
        caches.put(name, cache);
        listeners.forEach(listener -> listener.accept(cache));
        return cache;
    }

    private CoherentCache<Object, ValueWrapper> build(String name) {
        try {
            CoherentCache.Builder<Object> builder =
                    CoherentCache.in(namespace, pathOf(name)).announcesChanges().keyText(new SpringKeyText(name));
            options.accept(name, builder);
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the cache \"" + name + "\" can't be created: " + e.getMessage(), e);
        }
    }

    /** The names that this process has used, or has in annotations. The starter uses all names in the properties at its start. */
    @Override
    public Collection<String> getCacheNames() {
        CacheAnnotations known = annotations;
        return Stream.concat(caches.keySet().stream(), known == null ? Stream.empty() : known.cacheNames().stream())
                .distinct()
                .limit(cachesMax)
                .toList();
    }

    /** Calls the listener for each cache, now and when one is created. */
    synchronized void forEachCache(Consumer<NamedCache> listener) {
        listeners.add(listener);
        caches.values().forEach(listener);
    }

    /** For Spring. */
    @Override
    public void setBeanFactory(BeanFactory beans) {
        this.beans = beans;
    }

    /** For Spring: begins to listen to the transaction managers. */
    @Override
    public void afterSingletonsInstantiated() {
        if (Adapter.HAS_TRANSACTIONS && beans != null) {
            SpringTransactions.listenToManagers(beans);
        }
        if (beans instanceof ConfigurableListableBeanFactory listable) {
            CacheAnnotations found = new CacheAnnotations(listable);
            annotations = found;
            if (found.lackAdvice()) {
                throw new IllegalStateException("coherent caches don't see when annotated methods begin and end, so"
                        + " they could keep old values. Use @EnableCoherentCaching, or declare a CoherentCacheAdvice in a"
                        + " static @Bean method and let @EnableCaching use proxies");
            }
        }
    }

    List<NamedCache> caches() {
        return List.copyOf(caches.values());
    }
}
