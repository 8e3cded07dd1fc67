package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.PathException;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A kept element is there while its client lives, whoever takes it away. */
@Timeout(60)
final class KeptElementTest {
    private static final String PATH = "/services/billing/1";

    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace ns = whatnot.namespace("shop");

    @AfterEach
    void close() {
        whatnot.close();
    }

    private ElementView awaitText(String text) {
        return await().atMost(Duration.ofSeconds(20))
                .until(
                        () -> ns.get(PATH),
                        found -> found.map(ElementView::value).equals(Optional.of(Value.of(text))))
                .orElseThrow();
    }

    @Test
    void itIsThereAtOnceAndGoneWhenItIsClosed() throws Exception {
        KeptElement kept = ns.keep(PATH, Value.of("10.0.0.1:80"));
        assertThat(ns.get(PATH)).hasValueSatisfying(element -> {
            assertThat(element.value().text()).isEqualTo("10.0.0.1:80");
            assertThat(element.ephemeralSession()).isPositive();
        });
        kept.close();
        kept.close();
        await().atMost(Duration.ofSeconds(20)).until(() -> !ns.exists(PATH));
    }

    @Test
    void itIsPutAgainAfterItsSessionHasEnded() throws Exception {
        try (KeptElement kept = ns.keep(PATH, Value.of("a"))) {
            long session = ns.get(PATH).orElseThrow().ephemeralSession();
            whatnot.admin().endSession(session);
            assertThat(awaitText("a").ephemeralSession()).isNotEqualTo(session);
            assertThat(kept).isNotNull();
        }
    }

    @Test
    void moreElementsThanWatchesAndLocksAreKeptAndComeBack() throws Exception {
        int count = 12_000;
        List<CompletableFuture<KeptElement>> kept = IntStream.range(0, count)
                .mapToObj(i -> ns.keepAsync("/many/" + i, Value.of("v")))
                .toList();
        CompletableFuture.allOf(kept.toArray(CompletableFuture[]::new)).get();
        ns.lease("/other").acquire().close();
        try (WatchSubscription watch = ns.watch("/other").start((at, events) -> {})) {
            watch.started().get();
        }

        ns.delete("/many/11999");
        await().until(() -> ns.exists("/many/11999"));

        long session = ns.get("/many/0").orElseThrow().ephemeralSession();
        whatnot.admin().endSession(session);
        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> assertThat(ns.children("/many").stream()
                                .filter(element -> element.ephemeralSession() != session)
                                .count())
                        .isEqualTo(count));

        kept.get(count - 1).get().closeAsync().get();
        assertThat(ns.exists("/many/11999")).isFalse();
    }

    @Test
    void itIsPutAgainWhenSomebodyHasDeletedItWithItsLastValue() throws Exception {
        try (KeptElement kept = ns.keep(PATH, Value.of("a"))) {
            kept.value(Value.of("b"));
            kept.value(Value.of("c"));
            awaitText("c");
            ns.delete(PATH);
            awaitText("c");
        }
    }

    @Test
    void whatSomebodyElseHasPutThereIsNotDeleted() throws Exception {
        KeptElement kept = ns.keep(PATH, Value.of("a"));
        ns.put(PATH, Value.of("another's"));
        kept.close();
        ns.put("/later", Value.of("x"));
        assertThat(awaitText("another's").ephemeralSession()).isZero();
    }

    @Test
    void itIsDeletedAlsoAfterAnotherEphemeralPutOfItsClient() throws Exception {
        KeptElement kept = ns.keep(PATH, Value.of("a"));
        ns.put(PATH, Value.of("b"), Put.with().ephemeral());

        kept.closeAsync().get();

        assertThat(ns.exists(PATH)).isFalse();
    }

    @Test
    void itConfirmsEachValueAndItsEnd() throws Exception {
        for (int i = 0; i < 100; i++) {
            KeptElement kept = ns.keep(PATH, Value.of("a"));
            kept.value(Value.of("overtaken"));

            kept.valueAsync(Value.of("b" + i)).get();
            assertThat(ns.get(PATH).orElseThrow().value().text()).isEqualTo("b" + i);

            kept.value(Value.of("under way"));
            kept.closeAsync().get();
            assertThat(ns.exists(PATH)).isFalse();
            kept.closeAsync().get();
            assertThatThrownBy(kept.valueAsync(Value.of("late"))::get).hasCauseInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void aConfirmationFailsWithItsAttemptWhileTheClientTriesAgain() throws Exception {
        KeptElement kept = ns.keep(PATH, Value.of("a"));
        try (LeaseContext lease = ns.lease(PATH).acquire()) {
            assertThatThrownBy(kept.valueAsync(Value.of("b"))::get).hasMessageContaining("LOCKED");
            assertThat(lease.isHeld()).isTrue();
        }
        awaitText("b");

        try (LeaseContext lease = ns.lease(PATH).acquire()) {
            assertThatThrownBy(kept.closeAsync()::get).hasMessageContaining("LOCKED");
            assertThat(lease.isHeld()).isTrue();
        }
        await().atMost(Duration.ofSeconds(20)).until(() -> !ns.exists(PATH));
    }

    @Test
    void noConfirmationWaitsForAClosedClient() throws Exception {
        KeptElement kept = ns.keep(PATH, Value.of("a"));
        whatnot.close();

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(kept.valueAsync(Value.of("b"))::get).hasCauseInstanceOf(ClientClosedException.class);
        }
        assertThatThrownBy(kept.closeAsync()::get).hasCauseInstanceOf(ClientClosedException.class);
    }

    @Test
    void whatCannotBePutIsNotKept() throws Exception {
        ns.put(PATH + "/child", Value.of("x"));
        assertThatThrownBy(() -> ns.keep(PATH, Value.of("a")))
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.HAS_CHILDREN));
        assertThatThrownBy(() -> ns.keep("services", Value.of("a"))).isInstanceOf(PathException.class);
        assertThat(ns.get(PATH).orElseThrow().value()).isEqualTo(Value.NONE);
    }

    @Test
    void whileSomebodyHoldsItLockedItIsTriedAgain() throws Exception {
        try (KeptElement kept = ns.keep(PATH, Value.of("a"))) {
            try (LeaseContext lease = ns.lease(PATH).acquire()) {
                ns.delete(PATH, Put.with().lease(lease));
            }
            awaitText("a");
            assertThat(kept).isNotNull();
        }
    }

    @Test
    void itIsKeptOnAfterItsNamespaceWasDropped() throws Exception {
        try (KeptElement kept = ns.keep(PATH, Value.of("a"))) {
            for (int i = 0; i < 3; i++) {
                whatnot.dropNamespace("shop");
                awaitText("a");
                ns.delete(PATH);
                awaitText("a");
            }
            assertThat(kept).isNotNull();
        }
    }

    @Test
    void anInstanceIsListedByACacheOfItsService() throws Exception {
        try (SubtreeCache<String> instances = ns.cache("/services/billing", Value::text)) {
            KeptElement kept = ns.keep(PATH, Value.of("10.0.0.1:80"));
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> instances.contents().values().containsValue("10.0.0.1:80"));
            kept.close();
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> instances.contents().values().isEmpty());
        }
    }
}
