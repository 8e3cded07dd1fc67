package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.WhatnotException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Publishers, futures and reactive transactions. */
final class ReactiveCachingTest extends TwoInstances {
    private final List<String> ends = new ArrayList<>();
    private final TransactionalOperator transactions = TransactionalOperator.create(new Database());

    @Test
    void aPublisherWaitsForItsEvictionButItsThreadDoesNot() {
        Scheduler loop = Schedulers.newSingle("event-loop");
        try {
            b.read(KEY, "old");
            cluster.pause(b.client);
            CompletableFuture<String> saved = a.catalog
                    .changeMono(KEY, Mono.just("saved").publishOn(loop))
                    .toFuture();
            Mono.fromRunnable(() -> a.products().evict(KEY)).subscribeOn(loop).block();
            assertThat(Mono.just("another request").publishOn(loop).block()).isEqualTo("another request");
            assertThat(saved).isNotDone();
            passUntil(saved::isDone);
            assertThat(saved).isCompletedWithValue("saved");
        } finally {
            loop.dispose();
        }
    }

    @Test
    void aFutureWaitsForItsEvictionButTheThreadThatCompletesItDoesNot() {
        b.read(KEY, "old");
        cluster.pause(b.client);
        CompletableFuture<String> result = new CompletableFuture<>();
        CompletableFuture<String> saved = a.catalog.changeLater(KEY, result);
        result.complete("saved");
        assertThat(saved).isNotDone();
        passUntil(saved::isDone);
        assertThat(saved).isCompletedWithValue("saved");
    }

    @Test
    void eachSubscriptionEvictsAndErrorsPassThrough() {
        Mono<String> change = a.catalog.changeMono(KEY, Mono.empty());
        Mono<String> failing = a.catalog.evictBeforeMono(KEY, Mono.error(new ArithmeticException()));
        for (int subscription = 0; subscription < 2; subscription++) {
            b.read(KEY, "old");
            assertThat(change.block()).isNull();
            assertThat(b.products().get(KEY)).isNull();

            b.read(KEY, "old");
            assertThatThrownBy(failing::block).isInstanceOf(ArithmeticException.class);
            assertThat(b.products().get(KEY)).isNull();
        }
    }

    @Test
    void aTransactionEvictsAfterItsCommitAndReadsItsOwnChange() {
        a.read(KEY, "old");
        Mono<String> work = a.catalog
                .changeMono(KEY, Mono.just("saved"))
                .doOnNext(saved -> b.read(KEY, "old"))
                .then(a.catalog.findMono(KEY, Mono.just("uncommitted")));
        assertThat(transactions.transactional(work).block()).isEqualTo("uncommitted");
        assertThat(b.products().get(KEY)).isNull();
        assertThat(a.products().get(KEY)).isNull();
    }

    @Test
    void aTransactionStoresNothingButHasHits() {
        assertThat(a.products().get(KEY)).isNull();
        transactions
                .transactional(a.catalog.findMono(KEY, Mono.just("from a snapshot")))
                .block();
        assertThat(a.products().get(KEY)).isNull();

        a.catalog.findMono(KEY, Mono.just("stored")).block();
        assertThat(transactions
                        .transactional(a.catalog.findMono(KEY, Mono.just("loaded")))
                        .block())
                .isEqualTo("stored");
    }

    @Test
    void anInstanceThatKnowsThatItIsCutOffCommitsNothing() {
        cutOffUntilItKnows(a);
        Mono<String> saving = Mono.fromSupplier(() -> String.valueOf(ends.add("saved")));
        assertThatThrownBy(a.catalog.changeMono(KEY, saving)::block).isInstanceOf(WhatnotException.class);
        assertThat(ends).isEmpty();
        assertThatThrownBy(transactions.transactional(a.catalog.changeMono(KEY, saving))::block)
                .isInstanceOf(WhatnotException.class);
        assertThat(ends).containsExactly("saved", "rollback");
    }

    @Test
    void aPublisherOrFutureThatFailsOrIsCancelledEvictsAllTheSame() {
        List<Runnable> calls = List.of(
                () -> a.catalog
                        .changeMono(KEY, Mono.error(new ArithmeticException()))
                        .onErrorComplete()
                        .block(),
                () -> a.catalog.changeLater(KEY, CompletableFuture.failedFuture(new ArithmeticException())),
                () -> a.catalog
                        .saveFlux(KEY, Flux.just("saved").concatWith(Flux.never()))
                        .blockFirst());
        for (Runnable call : calls) {
            passUntil(() -> "old".equals(b.read(KEY, "old")) && b.products().get(KEY) != null);
            call.run();
            passUntil(() -> b.products().get(KEY) == null);
        }
    }

    @Test
    void aHitIsLookedAtAgainWhenItIsSubscribed() {
        a.read(KEY, "old");
        Mono<String> changeAndRead =
                a.catalog.changeMono(KEY, Mono.just("saved")).then(a.catalog.findMono(KEY, Mono.just("new")));
        assertThat(changeAndRead.block()).isEqualTo("new");
    }

    @Test
    void plainPublishersAndStagesCountToo() {
        transactions
                .transactional(Mono.from(a.catalog.changePublisher(KEY, Mono.just("saved")))
                        .doOnNext(saved -> b.read(KEY, "old")))
                .block();
        assertThat(b.products().get(KEY)).isNull();

        CompletableFuture<String> result = new CompletableFuture<>();
        CompletableFuture<String> saved =
                a.catalog.evictBeforeStage(KEY, result).toCompletableFuture();
        b.read(KEY, "old");
        result.complete("saved");
        saved.join();
        assertThat(b.products().get(KEY)).isNull();
    }

    @SuppressWarnings("serial") // never serialized
    private final class Database extends AbstractReactiveTransactionManager {
        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> ends.add("commit"));
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> ends.add("rollback"));
        }
    }
}
