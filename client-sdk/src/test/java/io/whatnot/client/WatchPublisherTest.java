package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;

/** What is particular to a watch as a {@link Flow.Publisher}; {@link WatchPublisherTckTest} checks the general rules. */
final class WatchPublisherTest implements Flow.Subscriber<WatchEvent> {
    private static final int MIB = 1 << 20;

    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final WatchRequest request = client.namespace("shop").watch("/a").recursive();
    private final List<String> signals = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // null until the watch is in place
    private Flow.Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription = given;
    }

    @Override
    public void onNext(WatchEvent event) {
        signals.add(event.revision() + " " + event.change() + " " + event.path());
    }

    @Override
    public void onError(Throwable why) {
        signals.add(((WhatnotException) why).code().name());
    }

    @Override
    public void onComplete() {
        signals.add("complete");
    }

    @Test
    void theSubscriptionArrivesWhenTheWatchIsInPlace() {
        node.saysNothingOfWatches();
        request.subscribe(this);
        assertThat(subscription).isNull();

        node.watch().started(7);

        assertThat(subscription).isNotNull();
    }

    @Test
    void theNodeGetsCreditOnlyForEventsThatWereRequested() {
        request.subscribe(this);
        for (int revision = 100; revision < 120; revision++) {
            node.watch().largeEvent(revision, "/a/1", 60_000);
        }
        assertThat(node.watch().credit()).isEqualTo(MIB);

        subscription.request(10);

        assertThat(signals).hasSize(10);
        assertThat(node.watch().credit()).isBetween(MIB + 500_000L, MIB + 700_000L);
    }

    @Test
    void theStateArrivesAsEventsAndAgainAfterAGap() {
        request.initialState().subscribe(this);
        subscription.request(Long.MAX_VALUE);
        node.watch().state(7, "/a/1", "/a/2");

        node.watch().ended(ErrorCode.COMPACTED);
        node.watch().state(20, "/a/2");

        assertThat(signals).containsExactly("7 ADDED /a/1", "7 ADDED /a/2", "20 GAP /a", "20 ADDED /a/2");
    }

    @Test
    void closingTheClientCompletesTheStreamAfterItsEvents() {
        request.subscribe(this);
        node.watch().events(100, "/a/1");

        client.close();
        subscription.request(1);

        assertThat(signals).hasSize(2).last().isEqualTo("complete");
    }

    @Test
    void aWatchThatCannotStartIsAnError() {
        node.cannotBeReached();
        request.subscribe(this);

        cluster.clock.passMillis(5_100);

        assertThat(subscription).isNotNull();
        assertThat(signals).containsExactly("UNAVAILABLE");
    }

    @Test
    void cancellingStopsTheWatch() {
        request.subscribe(this);

        subscription.cancel();

        assertThat(node.watches()).allMatch(FakeWatch::isOver);
    }
}
