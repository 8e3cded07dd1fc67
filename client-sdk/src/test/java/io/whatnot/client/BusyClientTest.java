package io.whatnot.client;

import static io.whatnot.client.FakeCall.requestLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client with more requests than its connection or its session can take at once. */
final class BusyClientTest {
    private static final long REQUEST_MILLIS = 5_000;

    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final Namespace shop = client.namespace("shop");

    // ---- the queue of the connection

    /** Fills the connection with puts that the node does not answer yet, and queues more behind them. */
    private List<CompletableFuture<Result.Written>> queuePuts() {
        node.every(FakeCall.of(ElementCommand.Put.class), requestLost());
        return IntStream.range(0, 1_000)
                .mapToObj(i -> shop.putAsync("/log/" + i, Value.of("x"), Put.with()))
                .toList();
    }

    private void answerPuts() {
        node.asUsual();
        node.calls(FakeCall.of(ElementCommand.Put.class)).forEach(FakeCall::carryOutAndAnswer);
    }

    @Test
    void releasesCancelsAndRenewalsOvertakeQueuedRequests() {
        cluster.client().namespace("shop").lease("/taken").acquireAsync().join();
        LeaseContext released = shop.lease("/a").acquireAsync().join();
        LeaseContext renewed =
                shop.lease("/b").ttl(Duration.ofSeconds(5)).acquireAsync().join();
        CompletableFuture<LeaseContext> waiting = shop.lease("/taken").acquireAsync();
        var puts = queuePuts();

        waiting.cancel(false);

        assertThat(released.releaseAsync()).isCompleted();
        assertThat(renewed.renewAsync()).isCompleted();
        assertThat(cluster.state().locks().waiting()).isEmpty();
        assertThat(puts).noneMatch(CompletableFuture::isDone);
        answerPuts();
        assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
    }

    @Test
    void aReleaseStaysBehindTheWritesThatRelyOnItsLease() {
        LeaseContext named = shop.lease("/a").acquireAsync().join();
        LeaseContext owned = shop.lease("/b").owner("ann").acquireAsync().join();
        queuePuts();
        var underLease = shop.putAsync("/a", Value.of("1"), Put.with().lease(named));
        var ofOwner = shop.putAsync("/b", Value.of("1"), Put.with().owner("ann"));

        List<CompletableFuture<Void>> releases = List.of(named.releaseAsync(), owned.releaseAsync());

        assertThat(cluster.leases()).hasSize(2);
        answerPuts();
        assertThat(underLease).isCompleted();
        assertThat(ofOwner).isCompleted();
        assertThat(releases).allSatisfy(release -> assertThat(release).isCompleted());
    }

    /** The leader also lets releases overtake. */
    @Test
    void aReleaseIsSentWhenTheEarlierWritesAreAnsweredAndWaitsForNoLaterOne() {
        LeaseContext lease = shop.lease("/a").owner("ann").acquireAsync().join();
        node.every(FakeCall.of(ElementCommand.Put.class), requestLost());
        var earlier = shop.putAsync("/a", Value.of("1"), Put.with().owner("ann"));
        var release = lease.releaseAsync();
        var later = shop.putAsync("/b", Value.of("1"), Put.with().owner("ann"));
        assertThat(node.calls(FakeCall.of(LeaseCommand.Release.class))).isEmpty();

        node.calls(FakeCall.of(ElementCommand.Put.class)).getFirst().carryOutAndAnswer();

        assertThat(earlier).isCompleted();
        assertThat(release).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void aWriteThatNamesAReleasedLeaseFailsAlthoughTheReleaseStillWaits() {
        LeaseContext lease = shop.lease("/a").acquireAsync().join();
        node.every(FakeCall.of(ElementCommand.Put.class), requestLost());
        var earlier = shop.putAsync("/a", Value.of("earlier"), Put.with().lease(lease));
        var release = lease.releaseAsync();
        node.asUsual();

        var later = shop.putAsync("/a", Value.of("later"), Put.with().lease(lease.id()));
        node.calls(FakeCall.of(ElementCommand.Put.class)).getFirst().carryOutAndAnswer();

        assertThat(earlier).isCompleted();
        assertThat(release).isCompleted();
        assertThat(later.exceptionNow()).hasMessageContaining("STALE_TOKEN");
    }

    @Test
    void aReleaseThatWaitsForAWriteEndsWithTheSession() {
        LeaseContext lease = shop.lease("/a").acquireAsync().join();
        node.every(FakeCall.of(ElementCommand.Put.class), requestLost());
        var put = shop.putAsync("/a", Value.of("1"), Put.with().lease(lease));
        var release = lease.releaseAsync();

        cluster.endSession(lease.id().session());

        assertThat(put).isCompletedExceptionally();
        assertThat(release).isCompleted();
    }

    @Test
    void manyReleasesDoNotMakeTheClusterKeepTooManyAnswers() {
        List<LeaseContext> leases = IntStream.range(0, 10_000)
                .mapToObj(i -> shop.lease("/" + i).acquireAsync().join())
                .toList();
        node.next(FakeCall.of(ElementCommand.Put.class), call -> call.refuse(ErrorCode.RATE_LIMITED, 100));
        var oldest = shop.putAsync("/log", Value.of("x"), Put.with());

        leases.forEach(LeaseContext::releaseAsync);
        cluster.clock.passMillis(200);

        assertThat(oldest).isCompleted();
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void aRequestThatTimesOutInTheQueueBlamesTheQueue() {
        var puts = queuePuts();
        for (int i = 0; i < 12; i++) {
            node.calls(FakeCall.of(ElementCommand.Put.class)).get(i).carryOutAndAnswer();
            cluster.clock.passMillis(500);
        }

        assertThatThrownBy(puts.getLast()::join).hasMessageContainingAll("wait in this client", "requestTimeout");
    }

    // ---- the capacity of the session

    private void allow(int targets) {
        AdminCommand limit = new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("ownedMax", targets)));
        Simulated.send(client, "", limit, Result.class).join();
    }

    private List<CompletableFuture<LeaseContext>> ask(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> shop.lease("/" + i).acquireAsync())
                .toList();
    }

    private static void assertLacksCapacity(CompletableFuture<?> request, String why) {
        assertThat(request).isCompletedExceptionally();
        assertThat(request.exceptionNow())
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "ownedMax", why, "Release leases sooner");
    }

    @Test
    void requestsWaitForCapacityInTheirOrder() {
        allow(2);
        var requests = ask(5);
        assertThat(requests.subList(2, 5)).noneMatch(CompletableFuture::isDone);

        requests.get(2).cancel(false);
        requests.get(1).join().close();

        assertThat(requests.get(3)).isCompleted();
        assertThat(requests.get(4)).isNotDone();
        assertThat(node.calls(FakeCall.of(LeaseCommand.Acquire.class))).hasSize(3);
        assertThat(node.calls(FakeCall.of(LeaseCommand.Cancel.class))).isEmpty();
    }

    @Test
    void writesPassTheRequestsThatWaitForCapacity() {
        allow(1);
        var requests = ask(500);

        assertThat(shop.putAsync(
                        "/0",
                        Value.of("1"),
                        Put.with().lease(requests.getFirst().join())))
                .isCompleted();
    }

    @Test
    void aHigherLimitAdmitsWaitingRequests() {
        allow(1);
        var requests = ask(3);

        allow(3);
        cluster.clock.passMillis(200);

        assertThat(requests).allSatisfy(request -> assertThat(request).isCompleted());
    }

    @Test
    void aRequestWaitsForAsLongAsOthersAreReleased() {
        allow(1);
        var requests = ask(5);
        for (var request : requests) {
            cluster.clock.passMillis(REQUEST_MILLIS - 500);
            assertThat(request).isCompleted();
            request.join().close();
        }
    }

    @Test
    void leakedLeasesEndTheWaitWithAnError() {
        allow(1);
        var requests = ask(3);

        cluster.clock.passMillis(REQUEST_MILLIS + 200);

        requests.subList(1, 3).forEach(request -> assertLacksCapacity(request, "None was released for 5 s"));
    }

    @Test
    void theWaitTimeAlsoBoundsTheWaitForCapacity() {
        allow(1);
        ask(1);
        var request = shop.lease("/b").waitTimeout(Duration.ofMillis(300)).acquireAsync();

        cluster.clock.passMillis(301);
        assertThat(request).as("idle leases may be making room").isNotDone();
        cluster.clock.passMillis(500);

        assertLacksCapacity(request, "wait time is over");
    }

    @Test
    void holdersGoFirstAndTheirDeadlockFailsOnlyOneRequest() {
        allow(2);
        shop.lease("/a").owner("ann").acquireAsync().join();
        LeaseContext bobs = shop.lease("/b").owner("bob").acquireAsync().join();
        var newcomer = shop.lease("/c").acquireAsync();
        var annsSecond = shop.lease("/a2").owner("ann").acquireAsync();
        var bobsSecond = shop.lease("/b2").owner("bob").acquireAsync();

        cluster.clock.passMillis(1_200);
        assertLacksCapacity(bobsSecond, "deadlock");
        bobs.close();

        assertThat(annsSecond).isCompleted();
        assertThat(newcomer).isNotDone();
    }

    @Test
    void theWaitersForAHotLockLeaveRoomForTheSecondLockOfItsHolder() {
        allow(100);
        var hot = IntStream.range(0, 300)
                .mapToObj(i -> shop.lease("/hot").owner("o" + i).acquireAsync())
                .toList();

        List<CompletableFuture<Void>> tasks = IntStream.range(0, hot.size())
                .mapToObj(i -> hot.get(i)
                        .thenCompose(first -> shop.lease("/second")
                                .owner("o" + i)
                                .acquireAsync()
                                .thenCompose(LeaseContext::releaseAsync)
                                .thenCompose(_ -> first.releaseAsync())))
                .toList();

        assertThat(tasks).allSatisfy(task -> assertThat(task).isCompleted());
    }

    @Test
    void leasesCanFillTheWholeSession() {
        allow(200);

        assertThat(ask(200)).allSatisfy(request -> assertThat(request).isCompleted());
    }

    @Test
    void aRequestThatDoesNotWaitFailsSoonInASessionThatReleasesNothing() {
        allow(1);
        ask(1);
        var request = shop.lease("/b").waitTimeout(Duration.ZERO).acquireAsync();

        cluster.clock.passMillis(1_200);

        assertLacksCapacity(request, "does not wait");
    }

    @Test
    void aRequestAboveTheLimitIsRefusedAtOnceAndHoldsUpNoOther() {
        allow(2);
        ask(1);

        var tooLarge = shop.leaseAll(Target.element("/a"), Target.element("/b"), Target.element("/c"))
                .acquireAsync();

        assertThat(tooLarge.exceptionNow()).hasMessageContaining("RESOURCE_EXHAUSTED");
        assertThat(shop.lease("/d").acquireAsync()).isCompleted();
    }

    @Test
    void waitingRequestsMoveToTheNextSession() {
        allow(2);
        var requests = ask(5);

        cluster.endSession(requests.getFirst().join().id().session());

        assertThat(requests.subList(2, 4)).allMatch(request -> request.join().isHeld());
        assertThat(requests.get(4)).isNotDone();
        Simulated.closeAsync(client).join();
        assertThat(requests.get(4).exceptionNow()).isInstanceOf(ClientClosedException.class);
    }

    @Test
    void unacknowledgedEndingsCostNoRequest() {
        cluster.client().namespace("shop").lease("/").prefix().acquireAsync().join();
        allow(500);
        List<CompletableFuture<LeaseContext>> timedOut = IntStream.range(0, 500)
                .mapToObj(i ->
                        shop.lease("/" + i).waitTimeout(Duration.ofMillis(100)).acquireAsync())
                .toList();
        cluster.clock.passMillis(200);
        assertThat(timedOut).allMatch(request -> request.exceptionNow() instanceof LockTimeoutException);
        List<FakeCall> inFlight = new ArrayList<>();
        node.every(FakeCall.of(LeaseCommand.Acquire.class), inFlight::add);

        var requests = ask(500);
        for (int millis = 0; millis < 2_000; millis++) {
            if (!inFlight.isEmpty()) {
                inFlight.removeFirst().carryOutAndAnswer();
            }
            cluster.clock.passMillis(1);
        }

        assertThat(requests).noneMatch(CompletableFuture::isDone);
        assertThat(cluster.state().locks().waiting())
                .as("all but the share of holders")
                .hasSize(495);
    }

    // ---- a loss of memory

    @Test
    void aReclaimWorksWithAnyNumberOfPendingRequests() {
        LeaseContext lease = shop.lease("/leader").acquireAsync().join();
        node.cannotBeReached();
        var requests = ask(10_500);
        cluster.forget();
        cluster.reform(7, 1_000);

        node.comesBack();
        cluster.clock.passMillis(3_000);

        assertThat(node.calls(FakeCall.of(SessionCommand.Reclaim.class))).hasSize(1);
        assertThat(cluster.lease(lease.id())).isNotNull();
        requests.forEach(request -> request.thenAccept(LeaseContext::releaseAsync));
        cluster.clock.passMillis(12_000);
        assertThat(lease.isHeld()).isTrue();
        assertThat(requests).allMatch(request -> request.isDone() && !request.isCompletedExceptionally());
    }
}
