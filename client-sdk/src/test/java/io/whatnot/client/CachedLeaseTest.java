package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.State;
import io.whatnot.core.state.queries.Outcomes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses of cached leases, their recalls and their bounds. */
@Timeout(60)
final class CachedLeaseTest extends CachingClients {
    @Test
    void theSecondUseSendsNothingAndHasTheSameToken() throws Exception {
        LeaseContext first = idle(ns.lease("/a").prefix());
        int before = commands();
        try (LeaseContext second = ns.lease("/a").prefix().cached().acquire()) {
            assertThat(second.isHeld()).isTrue();
            assertThat(second.token()).isEqualTo(first.token());
            assertThat(first.isHeld()).isFalse();
        }
        assertThat(commands()).isEqualTo(before);
        assertThat(caching(first)).isEqualTo(Caching.CACHED);
    }

    @Test
    void aCachedLockSendsNothingTheSecondTime() {
        Lock lock = ns.cachedLock("/a");
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        int before = commands();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        assertThat(commands()).isEqualTo(before);
    }

    @Test
    void exclusiveUsesTakeTurnsInOrderOfArrivalWithoutTheCluster() {
        LeaseContext first = granted(ns.lease("/a").cached());
        int before = commands();
        List<Long> positions = new ArrayList<>();
        LeaseRequest request = ns.lease("/a").cached().onQueued(queued -> positions.add(queued.position()));
        CompletableFuture<LeaseContext> second = request.acquireAsync();
        CompletableFuture<LeaseContext> cancelled = request.acquireAsync();
        CompletableFuture<LeaseContext> third = request.acquireAsync();
        cancelled.cancel(false);
        assertThat(positions).containsExactly(1L, 2L, 3L);
        assertThat(second).isNotDone();
        first.close();
        assertThat(second).isCompleted();
        assertThat(third).isNotDone();
        second.join().close();
        assertThat(third).isCompleted();
        assertThat(commands()).isEqualTo(before);
    }

    @Test
    void requestsThatArriveBeforeTheGrantShareOneRequest() {
        idle(ns.lease("/open-the-session"));
        List<FakeCall> held = new ArrayList<>();
        node.every(FakeCall.of(LeaseCommand.Acquire.class), held::add);
        CompletableFuture<LeaseContext> first = ns.lease("/a").shared().cached().acquireAsync();
        CompletableFuture<LeaseContext> second =
                ns.lease("/a").shared().cached().acquireAsync();
        assertThat(held).hasSize(1);
        held.get(0).carryOutAndAnswer();
        assertThat(second.getNow(null).token()).isEqualTo(first.getNow(null).token());
        assertThat(first.join().isHeld() && second.join().isHeld()).isTrue();
    }

    @Test
    void aWaitInsideTheClientEndsInTimeAndNamesTheUser() {
        granted(ns.lease("/a").cached().owner("job 1"));
        assertThat(failureOf(tried(ns.lease("/a").cached()))).isInstanceOf(LockTimeoutException.class);
        CompletableFuture<LeaseContext> wait =
                ns.lease("/a").cached().waitTimeout(Duration.ofSeconds(2)).acquireAsync();
        cluster.clock.passMillis(1_999);
        assertThat(wait).isNotDone();
        cluster.clock.passMillis(1);
        assertThat(failureOf(wait))
                .hasMessageContaining("could not lock /a in shop within 2 s")
                .isInstanceOfSatisfying(
                        LockTimeoutException.class,
                        late -> assertThat(late.blockedBy())
                                .extracting(Blocker::owner)
                                .containsExactly("job 1"));
    }

    @Test
    void anIdleLeaseGoesToTheClientThatAsks() {
        LeaseContext used = idle(ns.lease("/a").prefix());
        assertThat(used.stamp().isValid()).isTrue();
        assertThat(granted(others.lease("/a/b")).token()).isGreaterThan(used.token());
        assertThat(used.stamp().isValid()).isFalse();
    }

    @Test
    void afterARecallTheRunningUseEndsNormallyAndNoOtherBegins() {
        LeaseContext running = granted(ns.lease("/a").cached());
        CompletableFuture<LeaseContext> next = ns.lease("/a").cached().acquireAsync();
        CompletableFuture<LeaseContext> foreign = others.lease("/a").acquireAsync();
        assertThat(running.isHeld()).isTrue();
        running.close();
        assertThat(foreign).isCompleted();
        assertThat(next).isNotDone();
        foreign.join().close();
        assertThat(next).isCompleted();
    }

    @Test
    void theOutcomesThatANodeSendsAfterAReconnectRepeatTheRecall() {
        LeaseContext used = idle(ns.lease("/a"));
        cluster.holdPushesBack();
        CompletableFuture<LeaseContext> foreign = others.lease("/a").acquireAsync();
        cluster.heldBack().clear();
        cluster.letPushesGo();
        assertThat(foreign).isNotDone();
        cluster.push(Outcomes.of(cluster.state(), used.id().session()));
        assertThat(foreign).isCompleted();
    }

    @Test
    void aRecallThatOvertakesTheGrantAllowsOneUse() {
        List<Runnable> answers = new ArrayList<>();
        node.next(FakeCall.of(LeaseCommand.Acquire.class), call -> {
            Result result = call.carryOut();
            answers.add(() -> call.answer(result));
        });
        CompletableFuture<LeaseContext> own = ns.lease("/a").cached().acquireAsync();
        CompletableFuture<LeaseContext> foreign = others.lease("/a").acquireAsync();
        answers.forEach(Runnable::run);
        assertThat(foreign).isNotDone();
        own.join().close();
        assertThat(foreign).isCompleted();
    }

    @Test
    void aTryPassesAnIdleLeaseButNotAUse() {
        idle(ns.lease("/idle"));
        granted(ns.lease("/busy").cached().owner("job 1"));
        assertThat(cluster.await(tried(others.lease("/idle"))).isHeld()).isTrue();
        assertThat(failureOf(tried(others.lease("/busy"))))
                .isInstanceOfSatisfying(
                        LockTimeoutException.class,
                        busy -> assertThat(busy.blockedBy())
                                .extracting(Blocker::owner)
                                .containsExactly("job 1"));
    }

    @Test
    void aTryThatWaitsForASilentHolderFailsWhenItsClientCloses() {
        idle(others.lease("/a"));
        cluster.holdPushesBack();
        CompletableFuture<LeaseContext> tried = tried(ns.lease("/a"));
        assertThat(tried).isNotDone();
        client.close();
        assertThat(failureOf(tried)).hasMessageContaining("closed");
    }

    @Test
    void noUseBeginsAfterTheTimeThatCanBeProven() {
        LeaseContext used = idle(ns.lease("/a"));
        node.goSilent();
        cluster.clock.stall(Duration.ofSeconds(11));
        assertThat(ns.lease("/a").cached().acquireAsync()).isNotDone();
        assertThat(used.stamp().isValid()).isFalse();
    }

    @Test
    void aRevokedLeaseIsLostForItsUses() {
        LeaseContext use = granted(ns.lease("/a").cached());
        CompletableFuture<LossReason> lost = use.lost();
        Simulated.send(client, "", new AdminCommand.Revoke(use.id()), Result.Done.class)
                .join();
        assertThat(lost).isCompletedWithValue(LossReason.REVOKED);
        assertThat(use.isHeld()).isFalse();
        assertThat(granted(ns.lease("/a").cached()).token()).isGreaterThan(use.token());
    }

    @Test
    void aLossOfMemoryKeepsTheUsesAndDropsTheIdleLeases() {
        LeaseContext idle = idle(ns.lease("/idle"));
        LeaseContext use = granted(ns.lease("/busy").cached().owner("job 1"));
        cluster.forget();
        cluster.found(FeatureLevel.NEWEST).reform(7, 10_000);
        node.hint("a:1");
        cluster.clock.passMillis(15_000);
        assertThat(use.isHeld()).isTrue();
        assertThat(idle.stamp().isValid()).isFalse();
        assertThat(cluster.leases()).containsExactly(use.id());
        use.close();
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void anAdoptionThatTheClusterForgetsIsRepeatedByTheReclaim() {
        LeaseContext use = granted(ns.lease("/a").cached().owner("job 1"));
        State cached = cluster.state();
        tried(others.lease("/a"));
        cluster.fallBackTo(cached);
        cluster.reform(7, 10_000);
        node.hint("a:1");
        cluster.clock.passMillis(15_000);
        assertThat(caching(use)).isEqualTo(Caching.NONE);
        assertThat(cluster.await(ns.lease("/a").owner("job 1").acquireAsync()).token())
                .isEqualTo(use.token());
    }

    @Test
    void idleLeasesEndAfterTheirTimeUnlessTheirStampIsChecked() {
        idle(ns.lease("/forgotten"));
        LeaseContext checked = idle(ns.lease("/checked"));
        cluster.clock.passMillis(59_000);
        assertThat(cluster.leases()).hasSize(2);
        assertThat(checked.stamp().isValid()).isTrue();
        cluster.clock.passMillis(17_000);
        assertThat(cluster.leases()).containsExactly(checked.id());
        cluster.clock.passMillis(75_000);
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void beyondTheirNumberTheLeastRecentlyUsedEnds() {
        Namespace small = cluster.client(Simulated.withIdleLimits(cluster.options(), 2, 60_000))
                .namespace("shop");
        LeaseContext a = idle(small.lease("/a"));
        idle(small.lease("/b"));
        idle(small.lease("/a"));
        LeaseContext c = idle(small.lease("/c"));
        assertThat(cluster.leases()).containsExactly(a.id(), c.id());
    }

    @Test
    void idleLeasesNeverFillTheSession() {
        Simulated.send(
                        client,
                        "",
                        new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("ownedMax", 10))),
                        Result.class)
                .join();
        for (int i = 0; i < 100; i++) {
            idle(ns.lease("/cached/" + i));
        }
        for (int i = 0; i < 10; i++) {
            granted(ns.lease("/plain/" + i));
        }
        assertThat(cluster.leases()).hasSize(10);
    }

    @Test
    void aLeaseThatIsRecalledAgainAndAgainIsNotCachedForAWhile() {
        for (int turn = 0; turn < 4; turn++) {
            idle(ns.lease("/a"));
            idle(others.lease("/a"));
        }
        assertThat(cluster.leases()).isEmpty();
        cluster.clock.passMillis(1_001);
        assertThat(caching(idle(ns.lease("/a")))).isEqualTo(Caching.CACHED);
    }

    @Test
    void aTtlIsRefused() {
        assertThatThrownBy(
                        () -> ns.lease("/a").cached().ttl(Duration.ofSeconds(5)).acquire())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("remove ttl or cached");
    }

    @Test
    void anInterruptedThreadBeginsNoUse() {
        idle(ns.lease("/a"));
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> ns.lease("/a").cached().acquire()).isInstanceOf(InterruptedException.class);
    }
}
