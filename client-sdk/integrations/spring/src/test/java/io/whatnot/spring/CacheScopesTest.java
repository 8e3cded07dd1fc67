package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.cache.internal.TransactionalCache;
import io.whatnot.spring.cache.RequestStart;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Threads whose view of the data is older than their miss, or is not committed. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class CacheScopesTest {
    private static final Long KEY = 42L;

    private CachingInstance a;
    private CachingInstance b;

    @BeforeEach
    void start(LocalCluster cluster) {
        a = new CachingInstance(cluster, "a");
        b = new CachingInstance(cluster, "b");
        assertThat(a.products().get(KEY)).isNull(); // gets the lease
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    private static void elsewhere(Runnable action) {
        CompletableFuture.runAsync(action).join();
    }

    private static void in(PlatformTransactionManager manager, String propagation, Runnable body) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehaviorName("PROPAGATION_" + propagation);
        template.executeWithoutResult(status -> body.run());
    }

    /** Binds a persistence context, as open-in-view does, or a transaction of JPA. */
    private static void withSession(boolean isOfTransaction, Runnable body) {
        EntityManagerHolder holder = new EntityManagerHolder((EntityManager) Proxy.newProxyInstance(
                EntityManager.class.getClassLoader(),
                new Class<?>[] {EntityManager.class},
                (self, method, with) -> method.getName().equals("isOpen") ? true : null));
        holder.setSynchronizedWithTransaction(isOfTransaction);
        TransactionSynchronizationManager.bindResource("factory", holder);
        try {
            body.run();
        } finally {
            TransactionSynchronizationManager.unbindResource("factory");
        }
    }

    private static void inView(Runnable body) {
        inRequest(() -> withSession(false, body));
    }

    private void read(boolean isInTransaction, String loaded) {
        if (isInTransaction) {
            in(a.database, "REQUIRED", () -> a.read(KEY, loaded));
        } else {
            a.read(KEY, loaded);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SUPPORTS", "NOT_SUPPORTED", "NEVER"})
    void aScopeWithoutATransactionStoresNothingAndEvictsAtOnce(String propagation) {
        b.read("other", "old");
        in(a.database, propagation, () -> {
            elsewhere(() -> b.catalog.evict(KEY));
            a.read(KEY, "of the session");
            a.catalog.findOnce(KEY, () -> "of the session");
            a.catalog.evict("other");
            elsewhere(() -> assertThat(b.read("other", "new")).isEqualTo("new"));
        });
        assertThat(a.read(KEY, "new")).isEqualTo("new");
        a.caches.forEachCache(cache ->
                assertThat(cache.core().adapted().counts().unstored.byLabel()).containsEntry("no-transaction", 2L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOpenViewStoresOnlyWhatNobodyHasEvictedSinceItsRequestBegan(boolean isInTransaction) {
        inView(() -> {
            elsewhere(() -> {
                b.catalog.evict(KEY);
                assertThat(a.products().get(KEY)).isNull();
            });
            read(isInTransaction, "of the session");
        });
        withSession(false, () -> read(isInTransaction, "of unknown age"));
        inView(() -> read(isInTransaction, "new"));

        assertThat(a.read(KEY, "again")).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REQUIRED", "REQUIRES_NEW"})
    void anEvictionInsideAnotherManagersTransactionIsRepeatedAtTheEndOfTheOuterOne(String propagation) {
        in(a.database, "REQUIRED", () -> {
            in(b.database, propagation, () -> a.catalog.evict(KEY));
            elsewhere(() -> a.read(KEY, "old"));
            assertThat(a.read(KEY, "uncommitted")).isEqualTo("uncommitted");
        });
        assertThat(a.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aLoadInsideAnotherManagersTransactionIsNotStored() {
        in(
                a.database,
                "REQUIRED",
                () -> withSession(
                        true, () -> inRequest(() -> in(b.database, "REQUIRED", () -> a.read(KEY, "uncommitted")))));
        assertThat(a.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aMonoThatEndsInAnotherTransactionIsNotStoredAndDoesNotCountAsUnproven() {
        CompletableFuture<String> result = new CompletableFuture<>();
        a.catalog.findMono(KEY, Mono.fromFuture(result)).subscribe();

        in(a.database, "REQUIRED", () -> result.complete("uncommitted"));

        assertThat(a.read(KEY, "new")).isEqualTo("new");
        TransactionalCache<?> cache = a.caches.named(a.products().getName()).core();
        assertThat(cache.adapted().counts().unstored.byLabel()).containsEntry("other-scope", 1L);
    }

    @SuppressWarnings("try") // the resource is used through its thread
    private static void inRequest(Runnable body) {
        try (RequestStart start = new RequestStart()) {
            body.run();
        }
    }

    @Test
    void synchronizedLoadsTakeTurnsEvenIfNoneMayStore() throws InterruptedException {
        Semaphore mayEnd = new Semaphore(0);
        List<Thread> loading = new CopyOnWriteArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            threads.add(new Thread(() -> in(
                    new CachingInstance.Database(),
                    "REQUIRED",
                    () -> a.catalog.findOnce(KEY, () -> {
                        loading.add(Thread.currentThread());
                        mayEnd.acquireUninterruptibly();
                        return "of its snapshot";
                    }))));
        }
        threads.forEach(Thread::start);
        for (int turn = 1; turn <= threads.size(); turn++) {
            while (loading.size() < turn
                    || threads.stream()
                            .anyMatch(it -> it.isAlive()
                                    && it.getState()
                                            != (loading.contains(it)
                                                    ? Thread.State.WAITING
                                                    : Thread.State.TIMED_WAITING))) {
                Thread.sleep(5);
            }
            assertThat(loading).hasSize(turn);
            mayEnd.release();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void aSynchronizedLoaderMayReadItsOwnKey() {
        assertThat(a.catalog.findOnce(KEY, () -> a.catalog.findOnce(KEY, () -> "inner") + " and outer"))
                .isEqualTo("inner and outer");
    }
}
