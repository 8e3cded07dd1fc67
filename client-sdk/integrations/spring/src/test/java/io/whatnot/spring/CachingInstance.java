package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import io.whatnot.testing.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An instance of an application with Spring's annotations for caching, in a context of its own. */
final class CachingInstance implements AutoCloseable {
    final NamespaceManager client;
    final Catalog catalog;
    final CoherentCacheManager caches;
    final Database database = new Database();

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    CachingInstance(LocalCluster cluster, String name) {
        this(cluster, name, Duration.ZERO);
    }

    CachingInstance(LocalCluster cluster, String name, Duration replicaLag) {
        client = cluster.client(name);
        caches = new CoherentCacheManager(
                client.namespace("shop"),
                3,
                (cache, builder) -> builder.readWait(Duration.ofMinutes(1))
                        .readerTimeout(Duration.ofMinutes(1))
                        .replicaLag(replicaLag));
        context.register(Caching.class, Catalog.class, CoherentCacheAdvice.class);
        context.registerBean(CoherentCacheManager.class, () -> caches);
        context.registerBean(Database.class, () -> database);
        context.refresh();
        catalog = context.getBean(Catalog.class);
    }

    /** From now on the handler ignores failed evictions, and adds their keys and messages to the list. */
    List<String> ignoreFailures() {
        List<String> told = new CopyOnWriteArrayList<>();
        context.getBean(Caching.class).ignored = told;
        return told;
    }

    Cache products() {
        return caches.getCache("products");
    }

    /** The cached value of the key. If there is none, the given one is loaded. */
    @Nullable
    String read(Object key, @Nullable String loaded) {
        return catalog.find(key, () -> loaded);
    }

    @Override
    public void close() {
        context.close();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching implements CachingConfigurer {
        /** Null while failures are thrown. */
        volatile @Nullable List<String> ignored;

        @Override
        public CacheErrorHandler errorHandler() {
            return new SimpleCacheErrorHandler() {
                @Override
                public void handleCacheEvictError(RuntimeException failure, Cache cache, Object key) {
                    List<String> told = ignored;
                    if (told == null) {
                        throw failure;
                    }
                    told.add(key + ": " + failure.getMessage());
                }
            };
        }
    }

    /** The tests pass in what the methods do. */
    static class Catalog {
        @Cacheable(cacheNames = "products", key = "#p0")
        public @Nullable String find(Object key, Supplier<@Nullable String> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "products", key = "#p0", sync = true)
        public @Nullable String findOnce(Object key, Supplier<@Nullable String> body) {
            return body.get();
        }

        @Cacheable(
                cacheNames = {"products", "offers"},
                key = "#p0")
        public String findInBoth(Object key, Supplier<String> body) {
            return body.get();
        }

        @Cacheable(cacheNames = "products", key = "#p0")
        public CompletableFuture<String> findLater(Object key, CompletableFuture<String> result) {
            return result;
        }

        @Cacheable(cacheNames = "products", key = "#p0", sync = true)
        public CompletableFuture<String> findLaterOnce(Object key, CompletableFuture<String> result) {
            return result;
        }

        @Cacheable(cacheNames = "products", key = "#p0")
        public Mono<String> findMono(Object key, Mono<String> result) {
            return result;
        }

        @Cacheable(cacheNames = "products", key = "#p0")
        public Flux<String> findFlux(Object key, Flux<String> result) {
            return result;
        }

        @CachePut(cacheNames = "products", key = "#p0")
        public String save(Object key, String value) {
            return value;
        }

        @CachePut(cacheNames = "products", key = "#p0")
        public CompletableFuture<String> saveLater(Object key, CompletableFuture<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0")
        public void evict(Object key) {}

        @CacheEvict(cacheNames = "products", key = "#p0")
        public void change(Object key, Runnable body) {
            body.run();
        }

        @CacheEvict(cacheNames = "products", key = "#p0")
        public Mono<String> changeMono(Object key, Mono<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0")
        public CompletableFuture<String> changeLater(Object key, CompletableFuture<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0", beforeInvocation = true)
        public Mono<String> evictBeforeMono(Object key, Mono<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0", beforeInvocation = true)
        public void evictBefore(Object key, Runnable body) {
            body.run();
        }

        @CachePut(cacheNames = "products", key = "#result")
        public String create(Runnable body) {
            body.run();
            return "new key";
        }

        @CachePut(cacheNames = "products", key = "#result")
        public CompletableFuture<String> createLater(CompletableFuture<String> key) {
            return key;
        }

        @CacheEvict(cacheNames = "products", key = "#p0")
        public Publisher<String> changePublisher(Object key, Mono<String> result) {
            return result;
        }

        @CachePut(cacheNames = "products", key = "#p0")
        public Flux<String> saveFlux(Object key, Flux<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0", beforeInvocation = true)
        public CompletionStage<String> evictBeforeStage(Object key, CompletableFuture<String> result) {
            return result;
        }

        @CacheEvict(cacheNames = "products", key = "#p0.toString()")
        public void changeByText(@Nullable Object key, Runnable body) {
            body.run();
        }

        @CacheEvict(cacheNames = "products", allEntries = true)
        public void evictAll() {}

        @CacheEvict(cacheNames = "products", allEntries = true, beforeInvocation = true)
        public void evictAllBefore(Runnable body) {
            body.run();
        }
    }

    /** Spring's own handling of transactions and savepoints, for one thread and without data. */
    @SuppressWarnings("serial") // never serialized
    static final class Database extends AbstractPlatformTransactionManager {
        private boolean isOpen;
        final AtomicInteger commits = new AtomicInteger();

        Database() {
            setNestedTransactionAllowed(true);
        }

        @Override
        protected Object doGetTransaction() {
            return new Savepoints();
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return isOpen;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            isOpen = true;
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            commits.incrementAndGet();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}

        @Override
        protected void doCleanupAfterCompletion(Object transaction) {
            isOpen = false;
        }
    }

    private static final class Savepoints implements SavepointManager {
        @Override
        public Object createSavepoint() {
            return new Object();
        }

        @Override
        public void rollbackToSavepoint(Object savepoint) {}

        @Override
        public void releaseSavepoint(Object savepoint) {}
    }
}
