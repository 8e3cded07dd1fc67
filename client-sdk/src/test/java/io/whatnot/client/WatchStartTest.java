package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** {@code start} returns when the watch is in place, and the watch begins with the locks that are held. */
final class WatchStartTest {
    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final WatchRequest request = client.namespace("shop").watch("/a");
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private final WatchListener listener = new WatchListener() {
        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            calls.add("state of " + elements.size());
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            events.forEach(event -> calls.add(event.change() + " " + event.path()));
        }

        @Override
        public void ended(WhatnotException why) {
            calls.add("ended");
        }
    };

    /** Calls {@code start} in another thread, and returns when that waits. */
    private FutureTask<WatchSubscription> startInAnotherThread() {
        node.saysNothingOfWatches();
        FutureTask<WatchSubscription> start = new FutureTask<>(() -> request.start(listener));
        Thread thread = Thread.ofPlatform().start(start);
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return start;
    }

    @Test
    void startWaitsUntilANodeHasAcceptedTheWatch() throws Exception {
        FutureTask<WatchSubscription> start = startInAnotherThread();
        assertThat(start).isNotDone();

        node.watch().started(7);

        assertThat(start.get().started().get()).isEqualTo(new Revision(7));
    }

    @Test
    void aRefusalIsThrownAndLeavesNothingBehind() {
        FutureTask<WatchSubscription> start = startInAnotherThread();

        node.watch().ended(ErrorCode.PERMISSION_DENIED);

        assertThatThrownBy(start::get).hasMessageContaining("PERMISSION_DENIED");
        assertThat(calls).isEmpty();
        assertThat(client.health().toString()).doesNotContain("watch");
    }

    @Test
    void aWatchThatNoNodeAcceptsInTimeIsClosed() {
        FutureTask<WatchSubscription> start = startInAnotherThread();

        cluster.clock.passMillis(5_100);

        assertThatThrownBy(start::get).hasMessageContaining("UNAVAILABLE").hasMessageContaining("no node has started");
        assertThat(node.watches()).allMatch(FakeWatch::isOver);
    }

    @Test
    void aTimeOutNamesTheLastError() {
        node.cannotBeReached();
        WatchSubscription watch = request.startInBackground(listener);

        cluster.clock.passMillis(5_100);

        assertThatThrownBy(watch.started()::join).hasMessageContaining("nobody is there");
    }

    @Test
    void aStateThatKeepsArrivingMayTakeLongerThanARequest() {
        WatchSubscription watch = request.initialState().startInBackground(listener);
        for (int part = 0; part < 10; part++) {
            node.watch().statePart(7, "/a/" + part);
            cluster.clock.passMillis(2_000);
        }
        node.watch().state(7, "/a/last");

        assertThat(watch.started()).isCompletedWithValue(new Revision(7));
    }

    @Test
    void startDoesNotWaitForTheListener() throws Exception {
        try (NamespaceManager local = NamespaceManager.local()) {
            Namespace shop = local.namespace("shop");
            CompletableFuture<Void> returned = new CompletableFuture<>();
            shop.put("/a", Value.of("1"));
            WatchSubscription watch = shop.watch("/a").initialState().start((_, _) -> returned.join());
            returned.complete(null);

            assertThat(watch.started().get().value()).isPositive();
        }
    }

    @Test
    void theLocksThatAreHeldFollowTheElements() throws Exception {
        try (NamespaceManager local = NamespaceManager.local()) {
            Namespace shop = local.namespace("shop");
            shop.put("/tenant/app", Value.of("1"));
            LeaseContext lease = shop.lease("/tenant").prefix().acquire();

            shop.watch("/tenant/app").initialState().start(listener);
            lease.close();

            await().untilAsserted(() ->
                    assertThat(calls).containsExactly("state of 1", "LOCKED /tenant", "UNLOCKED /tenant"));
        }
    }
}
