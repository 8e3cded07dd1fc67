package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.WhatnotException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;

/** Evictions in an outage, and of an instance that dies. */
final class FailingEvictionsTest extends TwoInstances {
    private void commit(Runnable body) {
        new TransactionTemplate(a.database).executeWithoutResult(status -> body.run());
    }

    @Test
    void anInstanceThatKnowsThatItIsCutOffRollsBackAndRunsNoChangingMethod() {
        cutOffUntilItKnows(a);
        assertThatThrownBy(() -> commit(() -> a.catalog.evict(KEY)))
                .isInstanceOf(WhatnotException.class)
                .hasMessageContainingAll(
                        "refused before its commit", "\"products\"", "CacheErrorHandler", "can't reach");
        assertThat(a.database.commits.get()).isZero();

        List<String> run = new ArrayList<>();
        assertThatThrownBy(() -> a.catalog.change(KEY, () -> run.add("ran"))).isInstanceOf(WhatnotException.class);
        assertThatThrownBy(() -> a.catalog.save(KEY, "new")).isInstanceOf(WhatnotException.class);
        assertThat(run).isEmpty();

        commit(() -> assertThat(a.catalog.findLater("read", CompletableFuture.completedFuture("loaded")))
                .isCompletedWithValue("loaded"));
        assertThat(a.database.commits.get()).isOne();
    }

    @Test
    void aHandlerThatIgnoresFailuresIsToldOnceAndTheEvictionsFollowLater() {
        List<String> told = a.ignoreFailures();
        cutOffUntilItKnows(a);
        cluster.pass(Duration.ofSeconds(15));
        passUntil(() -> "old".equals(b.read(KEY, "old")) && "old".equals(b.read(KEY, "missed")));

        commit(() -> a.catalog.evict(KEY));
        assertThat(a.database.commits.get()).isOne();
        assertThat(told).singleElement().asString().startsWith(KEY + ": ");
        a.catalog.evict("outside");
        assertThat(told).hasSize(2);

        cluster.heal(a.client);
        passUntil(() -> "new".equals(b.read(KEY, "new")));
    }

    @Test
    void aFailureAfterTheCommitReachesTheHandlerAlsoForAnEvictionByHand() {
        List<String> told = a.ignoreFailures();
        cluster.partition(a.client);
        CompletableFuture<Void> done = inThread(() -> commit(() -> a.products().evict(KEY)));
        while (a.database.commits.get() == 0 && !done.isDone()) {
            Thread.onSpinWait();
        }
        passUntil(done::isDone);
        done.join();
        assertThat(told).singleElement().asString().startsWith(KEY + ": ").contains("has committed", "keeps trying");
    }

    @Test
    void anInstanceThatDiesBetweenItsFirstCommitAndItsEvictionLeavesNothingStale() {
        a.read(KEY, "old");
        List<String> seen = new ArrayList<>();
        b.ignoreFailures();
        CompletableFuture<Void> done = inThread(() -> b.catalog.change(KEY, () -> {
            cluster.pause(b.client);
            passUntil(() -> "new".equals(a.read(KEY, "new")));
            seen.add("dropped before any eviction");
            cluster.resume(b.client);
        }));
        done.join();
        assertThat(seen).hasSize(1);
    }

    @Test
    @Tag("slow")
    void onlyAFewCallersWaitForAReaderThatHasStopped() {
        a.caches.waitingMax(2);
        b.read(KEY, "old");
        cluster.pause(b.client);
        List<CompletableFuture<Void>> calls = IntStream.range(0, 6)
                .mapToObj(number -> inThread(() -> a.catalog.evict(KEY)))
                .toList();
        while (calls.stream().filter(CompletableFuture::isDone).count() < 4) {
            CompletableFuture.anyOf(
                            calls.stream().filter(call -> !call.isDone()).toArray(CompletableFuture<?>[]::new))
                    .exceptionally(failure -> null)
                    .completeOnTimeout(null, 100, TimeUnit.MILLISECONDS)
                    .join();
        }
        assertThatThrownBy(() -> commit(() -> a.catalog.evict(KEY)))
                .hasMessageContainingAll("refused before its commit", "2 callers wait", "whatnot.cache.waiting-max");
        assertThat(a.database.commits.get()).isZero();
        a.caches.getCache("offers").evict(KEY);

        passUntil(() -> calls.stream().allMatch(CompletableFuture::isDone));
        assertThat(calls)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(4);
    }

    @Test
    void anEvictionBeforeTheMethodIsRepeatedAfterItAlsoIfItFails() {
        a.catalog.evictBefore(KEY, () -> b.read(KEY, "old"));
        assertThat(b.products().get(KEY)).isNull();
        assertThatThrownBy(() -> a.catalog.evictAllBefore(() -> {
                    b.read(KEY, "old");
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(b.products().get(KEY)).isNull();
    }

    @Test
    void anInstanceNamesTheCachesOfItsAnnotationsBeforeItHasUsedThem() {
        assertThat(b.caches.getCacheNames()).containsExactlyInAnyOrder("products", "offers");
    }

    @Test
    void aValueThatIsReadRarelyAndOnlyInTransactionsIsStored() {
        for (int call = 0; call < 2; call++) {
            commit(() -> a.read(KEY, "loaded"));
            cluster.pass(Duration.ofSeconds(100));
        }
        commit(() -> assertThat(a.read(KEY, "loaded again")).isEqualTo("loaded"));
    }

    @Test
    void aTransactionInsideAChangingMethodIsCheckedBeforeItsCommit() {
        assertThatThrownBy(() -> a.catalog.change(KEY, () -> commit(() -> cutOffUntilItKnows(a))))
                .hasMessageContaining("refused before its commit");
        assertThat(a.database.commits.get()).isZero();
    }

    @Test
    void aMethodThatFailsEvictsItsKeyBecauseItMayHaveCommittedByItself() {
        b.read("other", "old");
        List<Runnable> calls = List.of(
                () -> a.catalog.change(KEY, this::failing),
                () -> a.catalog.change(KEY, this::commitAndFail),
                () -> a.catalog.change(KEY, () -> commit(this::failing)),
                () -> commit(() -> a.catalog.change(KEY, this::failing)));

        for (Runnable call : calls) {
            assertThat(survives(KEY, call)).isFalse();
        }
        assertThat(b.read("other", "new")).isEqualTo("old");
    }

    @Test
    void aMethodThatFailsWithoutItsKeyClearsTheCacheAlsoAfterARollback() {
        assertThat(survives("other", () -> a.catalog.create(this::failing))).isFalse();
        assertThat(survives("other", () -> a.catalog.create(this::commitAndFail)))
                .isFalse();
        assertThat(survives("other", () -> a.catalog.create(() -> commit(this::failing))))
                .isFalse();
        assertThat(survives("other", () -> commit(() -> a.catalog.create(this::failing))))
                .isFalse();

        assertThatThrownBy(a.catalog.createLater(CompletableFuture.failedFuture(new ArithmeticException()))::join)
                .hasCauseInstanceOf(ArithmeticException.class);
        assertThat(b.products().get("other")).isNull();
    }

    @Test
    void aMethodThatFailsInsideATransactionEvictsWhenThatCommits() {
        List<Runnable> calls =
                List.of(() -> a.catalog.change(KEY, this::failing), () -> a.catalog.create(this::failing));
        for (Runnable call : calls) {
            commit(() -> {
                assertThatThrownBy(call::run).isInstanceOf(ArithmeticException.class);
                inThread(() -> b.read(KEY, "old")).join();
            });
            assertThat(b.products().get(KEY)).isNull();
        }
    }

    /** Whether the other instance keeps its entry through this failing call. */
    private boolean survives(String key, Runnable call) {
        passUntil(() -> "old".equals(b.read(key, "old")) && b.products().get(key) != null);
        assertThatThrownBy(call::run).isInstanceOf(ArithmeticException.class);
        return b.products().get(key) != null;
    }

    private void failing() {
        throw new ArithmeticException();
    }

    private void commitAndFail() {
        commit(() -> {});
        failing();
    }

    @Test
    void aKeyThatFailsTooHidesNoFailureOfTheMethod() {
        b.read(KEY, "old");
        assertThatThrownBy(() -> a.catalog.changeByText(null, () -> {
                    commit(() -> {});
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(b.read(KEY, "new")).isEqualTo("new");
    }

    @Test
    void aClosedClientPromisesNoRepetition() {
        a.client.close();
        assertThatThrownBy(() -> a.catalog.evict(KEY))
                .hasMessageContaining("closed")
                .hasMessageNotContainingAny("later", "keeps trying");
    }

    @Test
    void onlyAnEvictionByHandOutsideATransactionKeepsItsProcessRegistered() throws InterruptedException {
        String writers = "/caches/products/coherent-cache/writers";
        b.catalog.evict(KEY);
        b.catalog
                .changeLater(KEY, CompletableFuture.supplyAsync(() -> "", task -> new Thread(task).start()))
                .join();
        new TransactionTemplate(b.database)
                .executeWithoutResult(status -> b.products().evictIfPresent(KEY));
        while (a.client.namespace("shop").children(writers).size() > 1) {
            cluster.pass(Duration.ofMillis(500));
        }

        b.products().evict(KEY);
        for (int i = 0; i < 10; i++) {
            cluster.pass(Duration.ofMillis(500));
        }

        assertThat(a.client.namespace("shop").children(writers)).hasSize(2);
    }
}
