package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.lease.LeaseInsides;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** close() returns while the release is on its way, and programs can't tell. The node holds all releases until a test lets them pass. */
@Timeout(8) // less than close() would wait
final class AsyncReleaseTest extends CachingClients {
    private final List<FakeCall> releases = new ArrayList<>();

    @BeforeEach
    void holdReleases() {
        node.every(FakeCall.of(LeaseCommand.Release.class), releases::add);
    }

    private void deliverReleases() {
        node.asUsual();
        List.copyOf(releases).forEach(FakeCall::carryOutAndAnswer);
    }

    private LeaseContext closed(String path) {
        LeaseContext lease = granted(ns.lease(path));
        assertThat(LeaseInsides.close(lease)).isCompleted();
        return lease;
    }

    private void assertCloseWaits(LeaseContext lease) {
        CompletableFuture<Void> closed = LeaseInsides.close(lease);
        assertThat(closed).isNotDone();
        deliverReleases();
        cluster.await(closed);
        assertThat(cluster.lease(lease.id())).isNull();
    }

    @Test
    void closeSendsTheReleaseAndReturns() throws Exception {
        LeaseContext lease = ns.lease("/a").acquire();

        lease.close();

        CompletableFuture<Void> confirmed = lease.releaseAsync();
        assertThat(releases).hasSize(1);
        assertThat(lease.isHeld()).isFalse();
        assertThat(confirmed).isNotDone();
        deliverReleases();
        assertThat(confirmed).isCompleted();
    }

    @Test
    void aWatchOfTheSameClientBeginsAfterTheRelease() {
        closed("/a");

        ns.watch("/a").initialState().startInBackground((_, _) -> {});
        assertThat(node.watches()).isEmpty();
        deliverReleases();

        assertThat(node.watch().start().getMinRevision())
                .isEqualTo(cluster.state().revision());
    }

    @Test
    void soDoesUnlock() {
        Lock lock = ns.lock("/a");
        lock.lock();
        try {
            assertThat(releases).isEmpty();
        } finally {
            lock.unlock();
        }

        assertThat(releases).hasSize(1);
    }

    @Test
    void soDoesTheEndOfCall() throws Exception {
        assertThat(ns.lease("/a").<String>call(lease -> "done")).isEqualTo("done");
        assertThat(releases).hasSize(1);
    }

    @Test
    void soDoesTheEndOfAnAsynchronousBody() {
        assertThat(ns.lease("/a").callAsync(Runnable::run, lease -> "done")).isCompletedWithValue("done");
        assertThat(releases).hasSize(1);
    }

    @Test
    void anotherClientsTryAndWriteWaitForTheRelease() {
        closed("/a");

        CompletableFuture<?> put = others.putAsync("/a", Value.of("1"), Put.with());
        CompletableFuture<LeaseContext> tried = tried(others.lease("/a"));
        assertThat(put).isNotDone();
        assertThat(tried).isNotDone();

        deliverReleases();
        assertThat(put).isCompleted();
        assertThat(tried).isCompleted();
    }

    @Test
    void aShortWaitLastsUntilTheRelease() {
        closed("/a");

        CompletableFuture<LeaseContext> next =
                others.lease("/a").waitTimeout(Duration.ofMillis(5)).acquireAsync();
        cluster.clock.passMillis(300);
        deliverReleases();

        assertThat(next).isCompleted();
    }

    @Test
    void aSilentHolderDelaysOnlyTheRefusalsOfOneSecond() {
        closed("/a");

        CompletableFuture<LeaseContext> first = tried(others.lease("/a"));
        cluster.clock.passMillis(999);
        assertThat(first).isNotDone();
        cluster.clock.passMillis(1);

        assertThat(failureOf(first)).isInstanceOf(LockTimeoutException.class);
        assertThat(failureOf(tried(others.lease("/a")))).isInstanceOf(LockTimeoutException.class);
    }

    @Test
    void aLeaseThatHasCausedARefusalWaitsForItsRelease() {
        LeaseContext lease = granted(ns.lease("/a"));

        assertThat(failureOf(tried(others.lease("/a")))).isInstanceOf(LockTimeoutException.class);
        assertThat(failureOf(tried(others.lease("/a")))).isInstanceOf(LockTimeoutException.class);

        assertThat(node.calls(FakeCall.of(LeaseCommand.Adopt.class))).hasSize(1);
        assertCloseWaits(lease);
    }

    @Test
    void aTriedLeaseWaitsForItsRelease() {
        assertCloseWaits(tried(ns.lease("/a")).join());
    }

    @Test
    void aClaimWaitsForItsRelease() throws InterruptedException {
        ns.pool("/pool").create(2);

        assertCloseWaits(ns.pool("/pool").claim(1).acquire());
    }

    @Test
    void aLeaseWaitsForItsReleaseWhileItsOwnerWaitsForAnother() {
        granted(others.lease("/b"));
        LeaseContext lease = granted(ns.lease("/a").owner("ann"));
        CompletableFuture<LeaseContext> second = ns.lease("/b").owner("ann").acquireAsync();

        assertThat(second).isNotDone();
        assertCloseWaits(lease);
    }

    @Test
    void theSameHoldsUntilTheCancelOfThatWaitIsConfirmed() {
        granted(others.lease("/b"));
        LeaseContext lease = granted(ns.lease("/a").owner("ann"));
        node.next(FakeCall.of(LeaseCommand.Cancel.class), FakeCall.requestLost());
        ns.lease("/b").owner("ann").acquireAsync().cancel(false);

        assertCloseWaits(lease);
    }

    @Test
    void aReclaimedLeaseWaitsForItsRelease() {
        LeaseContext lease = granted(ns.lease("/a"));
        cluster.forget();
        cluster.found(FeatureLevel.NEWEST).reform(7, 10_000);
        node.hint("a:1");

        assertThat(cluster.lease(lease.id())).isNotNull();
        assertCloseWaits(lease);
    }

    @Test
    void closeWaitsWhileTheClientHasNoConnection() {
        LeaseContext lease = granted(ns.lease("/a"));
        node.cannotBeReached().breakLines();

        CompletableFuture<Void> closed = LeaseInsides.close(lease);
        assertThat(closed).isNotDone();
        node.comesBack().asUsual();
        cluster.await(closed);
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void closeWaitsInAClusterBelowLevel16() {
        FakeCluster old = new FakeCluster("b:2").at(FeatureLevel.PREVIOUS);
        LeaseContext lease = granted(old.client().namespace("shop").lease("/a"));
        old.node("b:2").every(FakeCall.of(LeaseCommand.Release.class), FakeCall.requestLost());

        assertThat(LeaseInsides.close(lease)).isNotDone();
    }

    @Test
    void anExitingJvmWaitsForTheReleasesAndSoDoesALaterClose() throws InterruptedException {
        LeaseContext later = granted(ns.lease("/b"));
        closed("/a");

        Thread hook = Thread.ofPlatform().start(() -> Simulated.exit(client));
        while (hook.isAlive() && hook.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        assertThat(hook.isAlive()).isTrue();
        assertCloseWaits(later);
        hook.join();
    }

    @Test
    void theNumberOfUnconfirmedReleasesIsBounded() {
        List<LeaseContext> leases = IntStream.range(0, 300)
                .mapToObj(i -> granted(ns.lease("/" + i)))
                .toList();

        assertThat(leases.stream().map(LeaseInsides::close).filter(CompletableFuture::isDone))
                .hasSize(256);
    }

    @Test
    void aLaterCommandTakesEffectAfterAReleaseThatWasLost() {
        LeaseContext lease = closed("/a");

        CompletableFuture<?> late = ns.putAsync("/a", Value.of("1"), Put.with().lease(lease.id()));
        assertThat(late).isNotDone();
        node.asUsual();
        FakeCall.leaderLost().accept(releases.getFirst());
        cluster.clock.passMillis(1_000);

        assertThat(((WhatnotException) failureOf(late)).code()).isEqualTo(ErrorCode.STALE_TOKEN);
    }

    @Test
    void theClientListsNoLeaseThatItHasClosedButReadsElementsAtOnce() {
        closed("/a");

        CompletableFuture<Result.Locks> locks = Simulated.read(
                client,
                new Query.Locks("shop", AbsolutePath.ROOT, Scope.PREFIX, 10),
                Consistency.SESSION,
                Result.Locks.class);
        assertThat(ns.getAsync("/a", Consistency.LINEARIZABLE)).isCompleted();
        deliverReleases();

        assertThat(cluster.await(locks).held()).isEmpty();
    }

    @Test
    void aReleaseThatWaitsForAWriteDoesNotKeepThatWriteDeferred() {
        node.asUsual();
        LeaseContext first = granted(ns.lease("/a").shared());
        LeaseContext second = granted(ns.lease("/a").shared());
        cluster.holdPushesBack();
        CompletableFuture<?> one = ns.putAsync("/a", Value.of("1"), Put.with().lease(first));
        CompletableFuture<?> other = ns.putAsync("/a", Value.of("2"), Put.with().lease(second));
        first.releaseAsync();
        second.releaseAsync();

        cluster.letPushesGo();

        assertThat(one).isDone();
        assertThat(other).isDone();
    }

    @Test
    void aComparisonFollowsAReleaseThatWaitsForAWrite() {
        node.asUsual();
        LeaseContext lease = granted(ns.lease("/a"));
        List<FakeCall> writes = new ArrayList<>();
        node.next(FakeCall.of(ElementCommand.Put.class), writes::add);
        ns.putAsync("/a", Value.of("1"), Put.with().lease(lease));
        lease.releaseAsync();

        CompletableFuture<Result.Transacted> compared =
                ns.transact().when(Compare.held(lease)).commitAsync();
        writes.getFirst().carryOutAndAnswer();

        assertThat(cluster.await(compared).succeeded()).isFalse();
    }
}
