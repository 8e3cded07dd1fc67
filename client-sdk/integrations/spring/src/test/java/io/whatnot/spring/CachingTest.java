package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.cache.internal.Evictions;
import io.whatnot.client.WhatnotException;
import io.whatnot.spring.cache.SpringKeyText;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring's annotations for caching, in two instances of an application. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class CachingTest {
    private static final Long KEY = 42L;

    private LocalCluster cluster;
    private CachingInstance a;
    private CachingInstance b;

    @BeforeEach
    void start(LocalCluster cluster) {
        this.cluster = cluster;
        a = new CachingInstance(cluster, "a");
        b = new CachingInstance(cluster, "b");
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    /** A load during which the other instance changes the data. */
    private String overtaken() {
        b.catalog.evict(KEY);
        return "old";
    }

    private static String failing() {
        throw new ArithmeticException("the method has failed");
    }

    /** Lets the instance get the lease of the key, and store nothing. */
    private static void cover(CachingInstance instance) {
        assertThat(instance.products().get(KEY)).isNull();
    }

    /** Runs an action outside of this thread's transaction. */
    private static void elsewhere(Runnable action) {
        CompletableFuture.runAsync(action).join();
    }

    /** Runs an action in an instance that is cut off, while time passes. */
    private CompletableFuture<Void> withoutCluster(CachingInstance instance, Runnable action) {
        cluster.partition(instance.client);
        CompletableFuture<Void> done = CompletableFuture.runAsync(action);
        while (!done.isDone()) {
            cluster.pass(Duration.ofSeconds(1));
        }
        return done;
    }

    @Test
    void eachInstanceKeepsWhatItHasLoadedUntilOneEvictsIt() {
        a.read(KEY, "of a");
        a.read("other", "kept");
        b.read(KEY, null);
        assertThat(a.read(KEY, "again")).isEqualTo("of a");
        assertThat(b.read(KEY, "again")).isNull();

        b.catalog.evict(KEY);
        assertThat(a.read(KEY, "new")).isEqualTo("new");
        assertThat(b.read(KEY, "new")).isEqualTo("new");
        assertThat(a.read("other", "again")).isEqualTo("kept");

        b.catalog.evictAll();
        assertThat(a.read("other", "new")).isEqualTo("new");
    }

    @Test
    void aLoadThatBeganBeforeAnEvictionIsDropped() {
        a.catalog.find(KEY, this::overtaken);
        assertThat(a.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aLaterMissOfTheSameKeyDoesNotVouchForAnEarlierLoad() {
        a.catalog.find(KEY, () -> {
            overtaken();
            a.read("inner", "kept");
            assertThatThrownBy(() -> a.catalog.find(KEY, CachingTest::failing)).isInstanceOf(ArithmeticException.class);
            return "old";
        });
        assertThat(a.read(KEY, "new")).isEqualTo("new");
        assertThat(a.read("inner", "again")).isEqualTo("kept");
    }

    @Test
    void aCachePutEvictsEverywhereAlsoAfterAMissWhoseMethodFailed() {
        b.read(KEY, "old");
        assertThatThrownBy(() -> a.catalog.find(KEY, CachingTest::failing)).isInstanceOf(ArithmeticException.class);
        a.catalog.save(KEY, "saved");
        assertThat(b.read(KEY, "new")).isEqualTo("new");
        assertThat(a.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aPutOfTheApplicationEvictsEverywhereAlsoAfterItsMiss() {
        b.read(KEY, "old");
        a.catalog.find("outer", () -> {
            Cache products = a.products();
            assertThat(products.get(KEY)).isNull();
            products.put(KEY, "changed");
            return "outer";
        });
        assertThat(b.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aFutureIsStoredByTheThreadThatCompletesItUnlessAnEvictionCameFirst() {
        cover(a);
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletableFuture<String> first = a.catalog.findLater(KEY, slow);
        b.catalog.evict(KEY);
        cover(a);
        assertThat(a.catalog
                        .findLater(KEY, CompletableFuture.supplyAsync(() -> "new"))
                        .join())
                .isEqualTo("new");
        slow.completeAsync(() -> "old");
        assertThat(first.join()).isEqualTo("old");
        assertThat(a.catalog.findLater(KEY, new CompletableFuture<>())).isCompletedWithValue("new");
    }

    @Test
    void aTransactionEvictsAtItsEndAndReadsItsOwnChanges() {
        a.read(KEY, "old");
        new TransactionTemplate(a.database).executeWithoutResult(status -> {
            a.catalog.evict(KEY);
            assertThat(a.read(KEY, "uncommitted")).isEqualTo("uncommitted");
            elsewhere(() -> b.read(KEY, "old"));
        });
        assertThat(a.read(KEY, "new")).isEqualTo("new");
        assertThat(b.read(KEY, "new")).isEqualTo("new");
    }

    @Nested
    @Tag("slow")
    final class OtherOperations {
        @Test
        void eachCacheOfAMethodHasItsOwnEvictions() {
            a.catalog.findInBoth(KEY, CachingTest.this::overtaken);
            assertThat(a.products().get(KEY)).isNull();
            assertThat(a.caches.getCache("offers").get(KEY, String.class)).isEqualTo("old");
        }

        @Test
        void evictionsBeforeTheInvocationHaveEndedWhenItBegins() {
            b.read(KEY, "old");
            a.catalog.evictBefore(KEY, () -> assertThat(b.read(KEY, "new")).isEqualTo("new"));
            a.catalog.evictAllBefore(() -> assertThat(b.read(KEY, "newer")).isEqualTo("newer"));
        }

        @Test
        void putIfAbsentIsRefusedBecauseItCannotTellWhoIsFirst() {
            assertThatThrownBy(() -> a.products().putIfAbsent(KEY, "x"))
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContainingAll("\"products\"", "get(key, loader)", "ifAbsent");
        }

        @Test
        void aValueOfAnotherTypeIsRefused() {
            a.read(KEY, "text");
            assertThatThrownBy(() -> a.products().get(KEY, Long.class))
                    .hasMessageContaining("\"products\" is a java.lang.String");
        }

        @Test
        void aSynchronizedMethodKeepsItsExceptionAndDropsAnOvertakenLoad() {
            assertThatThrownBy(() -> a.catalog.findOnce(KEY, CachingTest::failing))
                    .isInstanceOf(ArithmeticException.class);
            a.catalog.findOnce(KEY, CachingTest.this::overtaken);
            assertThat(a.catalog.findOnce(KEY, () -> null)).isNull();
            assertThat(a.catalog.findOnce(KEY, () -> "again")).isNull();
        }

        @Test
        void synchronizedFuturesShareALoadOnlyUntilAnEviction() {
            cover(a);
            CompletableFuture<String> slow = new CompletableFuture<>();
            a.catalog.findLaterOnce(KEY, slow).cancel(true);
            CompletableFuture<String> sharing = a.catalog.findLaterOnce(KEY, new CompletableFuture<>());
            b.catalog.evict(KEY);
            cover(a);
            assertThat(a.catalog.findLaterOnce(KEY, CompletableFuture.completedFuture("new")))
                    .isCompletedWithValue("new");
            slow.complete("old");
            assertThat(sharing).isCompletedWithValue("old");
            assertThat(a.read(KEY, "again")).isEqualTo("new");
        }

        @Test
        void aFailedFutureIsNotKept() {
            cover(a);
            assertThat(a.catalog.findLaterOnce(KEY, CompletableFuture.failedFuture(new ArithmeticException())))
                    .isCompletedExceptionally();
            assertThat(a.catalog.findLaterOnce(KEY, CompletableFuture.completedFuture("new")))
                    .isCompletedWithValue("new");
        }

        @Test
        void aCachePutOfAFutureEvictsWhileALoadOfItsKeyRuns() {
            b.read(KEY, "old");
            cover(a);
            a.catalog.findLater(KEY, new CompletableFuture<>());
            a.catalog
                    .saveLater(KEY, CompletableFuture.supplyAsync(() -> "saved"))
                    .join();
            assertThat(b.read(KEY, "new")).isEqualTo("new");
        }

        @Test
        void publishersAreStoredUnlessAnEvictionCameFirst() {
            cover(a);
            a.catalog
                    .findMono(KEY, Mono.fromSupplier(CachingTest.this::overtaken))
                    .block();
            cover(a);
            assertThat(a.catalog.findMono(KEY, Mono.just("new")).block()).isEqualTo("new");
            assertThat(a.catalog.findMono(KEY, Mono.just("again")).block()).isEqualTo("new");

            b.catalog.evict(KEY);
            cover(a);
            a.catalog.findFlux(KEY, Flux.just("x", "y")).blockLast();
            assertThat(a.catalog.findFlux(KEY, Flux.empty()).collectList().block())
                    .containsExactly("x", "y");
        }

        @Test
        void withoutTheClusterReadsLoadAndEvictionsFail() {
            a.read(KEY, "old");
            assertThatThrownBy(withoutCluster(a, () -> a.catalog.evict("other"))::join)
                    .hasCauseInstanceOf(WhatnotException.class);
            cluster.pass(Duration.ofMinutes(1)); // an eviction can be refused while the entries' leases still hold
            assertThat(a.catalog.findLater(KEY, CompletableFuture.completedFuture("new")))
                    .isCompletedWithValue("new");
        }

        @Test
        void aResolverThatKeepsItsCacheIsRefused() {
            List<Cache> kept = List.of(a.products());
            CacheInterceptor interceptor = new CacheInterceptor();
            interceptor.setCacheOperationSource(new AnnotationCacheOperationSource());
            interceptor.setCacheResolver(call -> kept);
            interceptor.afterSingletonsInstantiated();
            ProxyFactory proxies = new ProxyFactory(new CachingInstance.Catalog());
            proxies.addAdvice(interceptor);
            var catalog = (CachingInstance.Catalog) proxies.getProxy();

            catalog.find(1, () -> "first");
            assertThatThrownBy(() -> catalog.find(2, () -> "second")).hasMessageContaining("getCache each time");
        }
    }

    @Nested
    @Tag("slow")
    final class KeysAndNames {
        @Test
        void equalKeysOfAnyClassAreEvictedEverywhere() {
            List<Supplier<Object>> keys = List.of(
                    SimpleKey::new,
                    () -> new SimpleKey(DayOfWeek.MONDAY, null, new int[] {1, 2}),
                    () -> new SimpleKey(1, new Opaque()),
                    Opaque::new);
            for (Supplier<Object> key : keys) {
                a.read(key.get(), "old");
                assertThat(a.read(key.get(), "again")).isEqualTo("old");
                b.catalog.evict(key.get());
                assertThat(a.read(key.get(), "new")).isEqualTo("new");
            }
        }

        @Test
        void theTextsOfKeysNeverChange() {
            SpringKeyText text = new SpringKeyText("products");
            assertThat(text.apply(42L)).isEqualTo("42");
            assertThat(text.apply(SimpleKey.EMPTY)).isEqualTo("[]");
            assertThat(text.apply(new SimpleKey(DayOfWeek.MONDAY, null, new int[] {1, 2}, Locale.UK)))
                    .isEqualTo("[MONDAY,null,[1,2],?]");
        }

        @Test
        void anyTextIsANameAndTheirNumberIsBounded() {
            List<String> names = List.of("", "..", "a/b c*" + "x".repeat(256));
            for (String name : names) {
                assertThat(a.caches.getCache(name).get(KEY, () -> name)).isEqualTo(name);
                b.caches.getCache(name).evict(KEY);
                assertThat(a.caches.getCache(name).get(KEY)).isNull();
            }
            assertThatThrownBy(() -> a.caches.getCache("fourth"))
                    .hasMessageContaining("there are 3 caches already")
                    .hasMessageContaining("whatnot.cache.caches-max");
            assertThat(a.caches.getCacheNames()).containsExactlyInAnyOrderElementsOf(names);
        }
    }

    /** Equal to all others, with a text of its own. */
    private static final class Opaque {
        @Override
        public boolean equals(Object other) {
            return other instanceof Opaque;
        }

        @Override
        public int hashCode() {
            return 1;
        }

        @Override
        public String toString() {
            return "opaque " + System.identityHashCode(this);
        }
    }

    @Nested
    @Tag("slow")
    final class Transactions {
        private void commit(Runnable body) {
            new TransactionTemplate(a.database).executeWithoutResult(status -> body.run());
        }

        private void rollBack(int propagation, Runnable body) {
            TransactionTemplate template = new TransactionTemplate(a.database);
            template.setPropagationBehavior(propagation);
            template.executeWithoutResult(status -> {
                body.run();
                status.setRollbackOnly();
            });
        }

        private void afterCommit(Runnable callback) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    callback.run();
                }
            });
        }

        @Test
        void aLoadedValueServesItsTransactionAndOthersAfterTheCommit() {
            cover(a);
            commit(() -> {
                a.read(KEY, "loaded");
                assertThat(a.read(KEY, "again")).isEqualTo("loaded");
                elsewhere(() -> assertThat(a.products().get(KEY)).isNull());
            });
            assertThat(a.read(KEY, "again")).isEqualTo("loaded");
        }

        @Test
        void noKindOfLoadOutlastsARollback() {
            cover(a);
            List<Runnable> loads = List.of(
                    () -> a.read(KEY, "uncommitted"),
                    () -> a.catalog.findOnce(KEY, () -> "uncommitted"),
                    () -> a.catalog.findLater(KEY, CompletableFuture.completedFuture("uncommitted")),
                    () -> a.catalog.findLaterOnce(KEY, CompletableFuture.completedFuture("uncommitted")),
                    a.catalog.findMono(KEY, Mono.just("uncommitted"))::block);
            for (Runnable load : loads) {
                rollBack(TransactionDefinition.PROPAGATION_REQUIRED, load);
                assertThat(a.products().get(KEY)).isNull();
            }
        }

        @Test
        void aLoadDoesNotOutlastARollbackToASavepoint() {
            cover(a);
            commit(() -> rollBack(TransactionDefinition.PROPAGATION_NESTED, () -> a.read(KEY, "uncommitted")));
            assertThat(a.read(KEY, "new")).isEqualTo("new");
        }

        @Test
        void aValueFromASnapshotBeforeAnEvictionIsDropped() {
            cover(a);
            commit(() -> {
                elsewhere(() -> b.catalog.evict(KEY));
                a.read(KEY, "of the snapshot");
            });
            assertThat(a.read(KEY, "new")).isEqualTo("new");
        }

        @Test
        void aTransactionLoadsAgainAfterAnothersEviction() {
            commit(() -> {
                a.read(KEY, "old");
                elsewhere(() -> b.catalog.evict(KEY));
                assertThat(a.read(KEY, "new")).isEqualTo("new");
            });
        }

        @Test
        void aTransactionOfUnknownAgeStoresNothingAndStillEvictsAtItsEnd() {
            cover(a);
            new TransactionTemplate(new CachingInstance.Database()).executeWithoutResult(status -> {
                a.read(KEY, "of the snapshot");
                a.catalog.evict("other");
                elsewhere(() -> b.read("other", "old"));
            });
            assertThat(a.read(KEY, "new")).isEqualTo("new");
            assertThat(b.read("other", "new")).isEqualTo("new");
        }

        @Test
        void anEvictionBeforeTheInvocationIsRepeatedAtTheEnd() {
            commit(() -> a.catalog.evictBefore(KEY, () -> elsewhere(() -> b.read(KEY, "old"))));
            assertThat(b.read(KEY, "new")).isEqualTo("new");
            commit(() -> a.catalog.evictAllBefore(() -> elsewhere(() -> b.read(KEY, "old"))));
            assertThat(b.read(KEY, "newer")).isEqualTo("newer");
        }

        @Test
        void aRollbackEvictsToo() {
            b.read(KEY, "old");
            rollBack(TransactionDefinition.PROPAGATION_REQUIRED, () -> a.catalog.evict(KEY));
            assertThat(b.read(KEY, "new")).isEqualTo("new");
        }

        @Test
        void callbacksAfterTheCommitComeAfterItsEvictionsAndEvictAtOnce() {
            b.read(KEY, "old");
            commit(() -> {
                afterCommit(() -> {
                    elsewhere(() -> assertThat(b.read(KEY, "new")).isEqualTo("new"));
                    a.catalog.evict(KEY);
                });
                a.catalog.evict(KEY);
            });
            assertThat(b.read(KEY, "newer")).isEqualTo("newer");
        }

        @Test
        void tooManyEvictionsClearTheCache() {
            for (int evictions : List.of(Evictions.KEYS_MAX, Evictions.KEYS_MAX + 1)) {
                b.read(0, "old");
                b.read("other", "old");
                commit(() -> {
                    for (int key = 0; key < evictions; key++) {
                        a.catalog.evict(key);
                    }
                });
                assertThat(b.products().get(0)).isNull();
            }
            assertThat(b.products().get("other")).isNull();
        }

        @Test
        void aFailedEvictionReachesTheCallerAfterAllCallbacks() {
            List<String> calls = new ArrayList<>();
            CompletableFuture<Void> cutOff = new CompletableFuture<>();
            CompletableFuture<Void> done = CompletableFuture.runAsync(() -> commit(() -> {
                a.catalog.evict(KEY);
                afterCommit(() -> calls.add("called"));
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCompletion() {
                        cluster.partition(a.client);
                        cutOff.complete(null);
                    }
                });
            }));
            CompletableFuture.anyOf(cutOff, done).join();
            while (!done.isDone()) {
                cluster.pass(Duration.ofSeconds(1));
            }
            assertThatThrownBy(done::join)
                    .cause()
                    .isInstanceOf(WhatnotException.class)
                    .hasMessageContaining(
                            "the transaction has committed, but its evictions from the cache \"products\"");
            assertThat(calls).containsExactly("called");
        }
    }
}
