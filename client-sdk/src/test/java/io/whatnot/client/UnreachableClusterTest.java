package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Time-outs of locks and watches when no node answers, with a request time-out of 5 s. */
final class UnreachableClusterTest {
    private final FakeCluster cluster = new FakeCluster("a:1", "b:2");
    private final Namespace ns = cluster.client().namespace("shop");

    private static void assertUnavailable(CompletableFuture<?> future) {
        assertThatThrownBy(() -> future.get(0, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WhatnotException.class, why -> assertThat(why.code()).isEqualTo(ErrorCode.UNAVAILABLE))
                .hasMessageMatching("(?s).*(a:1|b:2).*");
    }

    @Test
    void aRequestForALockFailsWhenNoNodeHasAnsweredWithinTheRequestTimeOut() {
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        CompletableFuture<LeaseContext> asked = ns.lease("/x").acquireAsync();
        cluster.clock.passMillis(4_900);
        assertThat(asked).isNotDone();
        cluster.clock.passMillis(400);
        assertUnavailable(asked);
    }

    @Test
    void aRequestForALockFailsWhenNoNodeKnowsALeaderWithinTheRequestTimeOut() {
        cluster.nodes().forEach(node -> node.every(FakeCall.anything(), FakeNode.noLeader()));
        CompletableFuture<LeaseContext> asked = ns.lease("/x").acquireAsync();
        cluster.clock.passMillis(10_000);
        assertThatThrownBy(() -> asked.get(0, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
    }

    @Test
    void aShortWaitForALockIsNotLongerWhenNoNodeAnswers() {
        cluster.nodes().forEach(FakeNode::isNowhere);
        CompletableFuture<LeaseContext> asked =
                ns.lease("/x").waitTimeout(Duration.ofSeconds(1)).acquireAsync();
        cluster.clock.passMillis(900);
        assertThat(asked).isNotDone();
        cluster.clock.passMillis(900);
        assertUnavailable(asked);
    }

    @Test
    void aSemaphoreSaysNoWhenTheClusterHasNotAnsweredInTime() throws Exception {
        cluster.found(FeatureLevel.NEWEST);
        Namespace other = cluster.client().namespace("shop");
        other.pool("/pool").create(1);
        other.pool("/pool").claim(1).acquireAsync().join();
        ClientOptions usual = cluster.options();
        Namespace patient = cluster.client(
                        Simulated.options(usual.endpoints(), "bob", "", 3_600_000, 5_000, usual.drift()))
                .namespace("shop");
        CompletableFuture<Boolean> acquired = new CompletableFuture<>();
        Thread waits = new Thread(() -> {
            try {
                acquired.complete(patient.semaphore("/pool").tryAcquire(1, Duration.ofSeconds(2)));
            } catch (InterruptedException | RuntimeException e) {
                acquired.completeExceptionally(e);
            }
        });
        waits.start();
        while (!acquired.isDone()
                && (cluster.state().locks().waitingCount() == 0 || waits.getState() != Thread.State.WAITING)) {
            Thread.sleep(1); // until the client knows that it waits
        }
        cluster.nodes().forEach(FakeNode::isNowhere);
        for (int i = 0; i < 2_000 && !acquired.isDone(); i++) {
            Thread.sleep(5);
            cluster.clock.passMillis(50);
        }
        assertThat(acquired.get(0, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void aRateLimiterSaysNoInTimeAlthoughNoNodeAnswers() throws Exception {
        try (NamespaceManager client =
                NamespaceManager.builder().requestTimeout(Duration.ofMinutes(2)).connect("127.0.0.1:1")) {
            RateLimiter limiter = client.namespace("shop").rateLimiter("/limits/mail", 3, Duration.ofMinutes(1));
            assertThat(limiter.tryAcquireAsync(1, Duration.ofMillis(100)).get(30, TimeUnit.SECONDS))
                    .isFalse();
        }
    }

    @Test
    void aWaitInTheQueueIsNotLimitedByTheRequestTimeOut() {
        LeaseContext held =
                cluster.client().namespace("shop").lease("/x").acquireAsync().join();
        CompletableFuture<LeaseContext> asked = ns.lease("/x").acquireAsync();
        cluster.clock.pass(Duration.ofMinutes(10));
        assertThat(asked).isNotDone();
        held.releaseAsync();
        assertThat(asked).isCompleted();
    }

    @Test
    void whoWaitsForTheStartOfAWatchIsToldWhenNoNodeStartsItAndTheWatchGoesOn() {
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        WatchSubscription watch = ns.watch("/x").startInBackground((at, events) -> {});
        cluster.clock.passMillis(4_900);
        assertThat(watch.started()).isNotDone();
        cluster.clock.passMillis(200);
        assertUnavailable(watch.started());
        cluster.nodes().forEach(FakeNode::comesBack);
        cluster.clock.passMillis(5_000);
        assertThat(cluster.nodes()).anyMatch(node -> node.openLines() > 0);
    }
}
