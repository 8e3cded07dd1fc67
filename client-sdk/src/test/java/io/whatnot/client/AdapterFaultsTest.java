package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks and semaphores when the session ends, the cluster is away, or the wait is long. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // each lock and unlock is a step of a test
final class AdapterFaultsTest {
    private final FakeCluster cluster = new FakeCluster("a:1").at(FeatureLevel.NEWEST);
    private final Namespace ns = cluster.client().namespace("shop");
    private final Lock lock = ns.lock("/a");

    private void endSessionOfHolder() {
        cluster.endSession(cluster.leases().get(0).session());
    }

    @Test
    void aReentryNeedsNoCluster() throws Exception {
        lock.lock();
        cluster.nodes().forEach(FakeNode::isNowhere);
        lock.lock();
        lock.lockInterruptibly();
        assertThat(lock.tryLock()).isTrue();
        assertThat(ns.readWriteLock("/a").writeLock().tryLock(1, TimeUnit.SECONDS))
                .isTrue();
        for (int i = 0; i < 4; i++) {
            lock.unlock();
        }
        assertThat(cluster.leases()).hasSize(1);
    }

    @Test
    void aLostLockFailsEachCallUntilTheThreadHasUnlockedIt() {
        lock.lock();
        lock.lock();
        endSessionOfHolder();
        assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(lock::tryLock).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS)).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
        assertThat(cluster.leases()).isEmpty();

        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void aLostLockIsNeitherUpgradedNorDowngraded() {
        ReadWriteLock both = ns.readWriteLock("/a");
        both.readLock().lock();
        endSessionOfHolder();
        assertThatThrownBy(both.writeLock()::lock).isInstanceOf(LeaseLostException.class);
        assertThatThrownBy(both.readLock()::unlock).isInstanceOf(LeaseLostException.class);

        both.writeLock().lock();
        endSessionOfHolder();
        assertThatThrownBy(both.readLock()::lock).isInstanceOf(LeaseLostException.class);
    }

    @Test
    void aWaitGoesOnInTheNextSession() throws Exception {
        LeaseContext held = cluster.client().namespace("shop").lease("/a").acquire();
        long session = ns.lease("/b").acquire().id().session();
        Waiter waiter = new Waiter(() -> lock.tryLock(1, TimeUnit.HOURS));
        cluster.endSession(session);
        waiter.awaitQueuedAgain();
        held.close();
        assertThat(waiter.result.get()).isTrue();
    }

    @Test
    void aWaitCanBeLongerThanADay() throws Exception {
        ClientOptions usual = cluster.options();
        Namespace patient = cluster.client(
                        Simulated.options(usual.endpoints(), "bob", "", 3_600_000, 5_000, usual.drift()))
                .namespace("shop");
        LeaseContext held = patient.lease("/a").acquire();
        Waiter waiter = new Waiter(() -> patient.lock("/a").tryLock(2, TimeUnit.DAYS));
        cluster.clock.pass(Duration.ofDays(1));
        waiter.awaitQueuedAgain();
        held.close();
        assertThat(waiter.result.get()).isTrue();
    }

    @Test
    void withoutAClusterAShortWaitEndsWithFalse() throws Exception {
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        assertThat(within(2_000, () -> lock.tryLock(1, TimeUnit.SECONDS))).isFalse();
        assertThat(within(2_000, () -> ns.semaphore("/p").tryAcquire(1, Duration.ofSeconds(1))))
                .isFalse();
        assertThat(within(2_000, () -> ns.semaphore("/p", 3).tryAcquire(1, Duration.ofSeconds(1))))
                .isFalse();
    }

    private void recoverFor(long millis) {
        cluster.forget();
        cluster.reform(7, millis);
        cluster.found(FeatureLevel.NEWEST);
    }

    @Test
    void aWaitEndsWithFalseDuringARecovery() throws Exception {
        recoverFor(60_000);
        assertThat(within(2_000, () -> lock.tryLock(1, TimeUnit.SECONDS))).isFalse();
        assertThat(within(11_000, () -> lock.tryLock(10, TimeUnit.SECONDS))).isFalse();
        assertThat(within(2_000, () -> ns.semaphore("/p", 3).tryAcquire(1, Duration.ofSeconds(1))))
                .isFalse();
        assertThat(cluster.state().isRecovering()).isTrue();
    }

    @Test
    void aTryWaitsForTheEndOfAShortRecovery() throws Exception {
        recoverFor(2_000);
        assertThat(within(4_900, lock::tryLock)).isTrue();
    }

    @Test
    void aWaitThatOutlastsARecoveryGetsTheLock() throws Exception {
        recoverFor(16_000);
        assertThat(within(30_000, () -> lock.tryLock(1, TimeUnit.MINUTES))).isTrue();
    }

    @Test
    void aWaitThatWasQueuedBeforeARecoveryEndsInTime() {
        cluster.await(cluster.client().namespace("shop").lease("/a").acquireAsync());
        CompletableFuture<LeaseContext> wait =
                ns.lease("/a").waitTimeout(Duration.ofSeconds(8)).acquireAsync();
        assertThat(cluster.state().locks().waitingCount()).isOne();
        recoverFor(60_000);

        cluster.clock.passMillis(7_900);
        assertThat(wait).isNotDone();
        cluster.clock.passMillis(1_100);
        assertThat(wait).isCompletedExceptionally();
    }

    @Test
    void aWaitDoesNotBeginAgainWhenTheClusterAcceptsItLate() {
        LeaseContext held =
                cluster.await(cluster.client().namespace("shop").lease("/a").acquireAsync());
        for (int attempt = 0; attempt < 8; attempt++) {
            cluster.node("a:1")
                    .next(
                            FakeCall.of(LeaseCommand.Acquire.class),
                            call -> call.refuse(ErrorCode.RECOVERING, "not yet"));
        }
        CompletableFuture<LeaseContext> late =
                ns.lease("/a").waitTimeout(Duration.ofSeconds(6)).acquireAsync();

        cluster.clock.passMillis(5_900);
        assertThat(cluster.state().locks().waitingCount()).isOne();
        cluster.clock.passMillis(700);

        assertThatThrownBy(() -> late.getNow(held))
                .cause()
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining("holds /a");
        assertThat(cluster.state().locks().waitingCount()).isZero();
    }

    @Test
    void requestsThatAreUnderWayLearnThatTheirClientWasClosed() {
        lock.lock();
        NamespaceManager closing = cluster.client();
        CompletableFuture<?> queued = closing.namespace("shop").lease("/a").acquireAsync();
        cluster.node("a:1").next(FakeCall.of(LeaseCommand.Acquire.class), call -> {});
        CompletableFuture<?> unanswered = closing.namespace("shop").lease("/b").acquireAsync();

        closing.close();

        assertThatThrownBy(queued::join).cause().isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(unanswered::join).cause().isInstanceOf(ClientClosedException.class);
    }

    @Test
    void aWaitFailsWhenItsClientIsClosed() {
        NamespaceManager closed = cluster.client();
        Lock ofClosed = closed.namespace("shop").lock("/a");
        closed.close();
        assertThatThrownBy(() -> ofClosed.tryLock(1, TimeUnit.NANOSECONDS)).isInstanceOf(ClientClosedException.class);
    }

    @Test
    void withoutAClusterOtherCallsFailAfterTheRequestTimeOut() {
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        failsAsUnavailable(lock::tryLock);
        failsAsUnavailable(() -> lock.tryLock(1, TimeUnit.HOURS));
        failsAsUnavailable(ns.semaphore("/p", 3)::tryAcquire);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    private void failsAsUnavailable(Callable<Boolean> call) {
        assertThatThrownBy(() -> within(6_000, call))
                .cause()
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }

    @Test
    void theCreationOfAPoolCanBeInterrupted() {
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        Waiter waiter = new Waiter(() -> ns.semaphore("/p", 3).tryAcquire(1, Duration.ofHours(1)));
        waiter.thread.interrupt();
        assertThatThrownBy(waiter.result::get).hasCauseInstanceOf(InterruptedException.class);
    }

    /** Returns the result that a blocking call has after this time of the virtual clock. */
    private boolean within(long millis, Callable<Boolean> call) throws Exception {
        Waiter waiter = new Waiter(call);
        cluster.clock.passMillis(millis);
        return waiter.result.get();
    }

    /** A blocking call on its own thread. The fake cluster is not thread-safe, so the test goes on when the call waits. */
    private final class Waiter {
        final FutureTask<Boolean> result;
        final Thread thread;

        Waiter(Callable<Boolean> call) {
            result = new FutureTask<>(call);
            thread = new Thread(result);
            thread.setDaemon(true);
            thread.start();
            until(() -> true);
        }

        void awaitQueuedAgain() {
            until(() -> cluster.state().locks().waitingCount() == 1);
        }

        private void until(Callable<Boolean> condition) {
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> result.isDone() || (condition.call() && thread.getState() == Thread.State.WAITING));
        }
    }
}
