package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.wire.StreamFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After any fault, a watch, a cache or a multiplexer works again, or has told its user. */
final class WatchRecoveryTest {
    private static final long OLD_CLUSTER = 1;
    private static final long NEW_CLUSTER = 2;

    private final FakeCluster cluster = new FakeCluster("a:1", "b:2", "c:3");
    private final FakeNode a = cluster.node("a:1").belongsTo(OLD_CLUSTER);
    private final FakeNode b = cluster.node("b:2").belongsTo(OLD_CLUSTER);
    private final FakeNode c = cluster.node("c:3").belongsTo(OLD_CLUSTER);
    private final Steps steps = new Steps();
    private final NamespaceManager client = cluster.client();
    private final Namespace ns = client.namespace("shop");
    private final Seen seen = new Seen();

    private static final class Seen implements Subscriber {
        final List<String> lines = new ArrayList<>();

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            lines.add("state " + at);
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            lines.add("events " + at);
        }

        @Override
        public void resynced(Revision last, Revision now) {
            lines.add("resynced " + last + ".." + now);
        }

        @Override
        public void ended(WhatnotException why) {
            lines.add("ended " + why.code());
        }
    }

    private WatchSubscription start() {
        return ns.watch("/a").after(new Revision(50)).startInBackground(seen);
    }

    private SubtreeCache<String> cache(Namespace of) {
        CompletableFuture<SubtreeCache<String>> made = of.cacheAsync("/a", Value::text);
        SubtreeCacheTest.state(served(), 50, "/a/old");
        steps.runAll();
        return made.join();
    }

    private List<FakeWatch> open() {
        return cluster.nodes().stream()
                .flatMap(node -> node.watches().stream())
                .filter(watch -> !watch.isOver())
                .toList();
    }

    /** The only watch that a node has. */
    private FakeWatch served() {
        assertThat(open()).hasSize(1);
        return open().get(0);
    }

    /** Time passes, and the nodes report their progress as usual. */
    private void pass(long millis) {
        for (long left = millis; left > 0; left -= 100) {
            cluster.clock.passMillis(100);
            cluster.nodes().forEach(node -> node.progress(0));
        }
    }

    private void createClusterAnew() {
        cluster.forget();
        cluster.nodes().forEach(node -> node.belongsTo(NEW_CLUSTER).breakLines());
        pass(2_000);
    }

    /** What {@code health()} says while the session is fine. */
    private String problem() {
        cluster.await(ns.putAsync("/session", Value.of("1"), Put.with()));
        return client.health().problem().orElse("");
    }

    // ---- a new cluster

    @Test
    void aLambdaGetsAGapAsAnEventAndThenTheLaterEvents() {
        List<String> lines = new ArrayList<>();
        ns.watch("/a")
                .changes(Change.values())
                .after(new Revision(50))
                .startInBackground((at, events) ->
                        events.forEach(event -> lines.add(event.change() + " " + event.path() + " " + at)));

        createClusterAnew();
        SubtreeCacheTest.state(served(), 7, "/a/new");
        served().events(8, "/a");
        steps.runAll();

        assertThat(lines).containsExactly("GAP /a 7", "EDITED /a 8");
        assertThat(problem()).isEmpty();
    }

    @Test
    void aLambdaGetsAGapForTheFirstStateToo() {
        List<Change> changes = new ArrayList<>();
        ns.watch("/a")
                .initialState()
                .startInBackground((at, events) -> events.forEach(event -> changes.add(event.change())));

        SubtreeCacheTest.state(a.watch(), 7, "/a");
        steps.runAll();

        assertThat(changes).containsExactly(Change.GAP);
    }

    @Test
    void aWatchReadsTheStateOfANewClusterAlthoughItsRevisionsAreLower() {
        WatchSubscription watch = start();
        a.watch().events(51, "/a");
        createClusterAnew();
        assertThat(served().start().getInitialState()).isTrue();
        assertThat(served().start().getMinRevision()).isZero();
        served().state(3);
        served().events(4, "/a");
        assertThat(seen.lines).containsExactly("events 51", "resynced 51..3", "state 3", "events 4");
        assertThat(watch.position()).isEqualTo(new Revision(4));
    }

    @Test
    void aWatchThatWaitsForItsFirstStateGetsThatOfTheNewCluster() {
        ns.watch("/a").initialState().startInBackground(seen);
        a.watch().statePart(50, "/a/old");
        createClusterAnew();
        served().state(0);
        assertThat(seen.lines).containsExactly("state 0");
    }

    @Test
    void aWatchThatWasResyncingDoesNotWaitForTheRevisionsOfTheOldCluster() {
        start();
        List.of(a, b, c).forEach(node -> node.watch().ended(ErrorCode.COMPACTED));
        assertThat(served().start().getMinRevision()).isEqualTo(50);
        createClusterAnew();
        served().state(3);
        assertThat(seen.lines).containsExactly("resynced 50..3", "state 3");
    }

    @Test
    void aWatchAfterAnOldRevisionThatNoNodeHasStartedIsResynced() {
        ns.watch("/b").startInBackground((at, events) -> {}).close(); // the client learns the cluster's id
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        WatchSubscription watch = start();
        cluster.nodes().forEach(FakeNode::comesBack);
        createClusterAnew();
        served().state(3);
        assertThat(seen.lines).containsExactly("resynced 50..3", "state 3");
        assertThat(watch.started()).isCompletedWithValue(new Revision(3));
    }

    @Test
    void aCacheShowsTheValuesOfANewClusterAndTellsTheDifference() {
        SubtreeCache<String> cache = cache(ns);
        List<String> told = new ArrayList<>();
        cache.addListener((at, changes) -> changes.forEach(change -> told.add(at + " " + change.path())));
        createClusterAnew();
        SubtreeCacheTest.state(served(), 3, "/a/new");
        assertThat(cache.contents().values()).containsOnlyKeys("/a/new");
        assertThat(told).containsExactly("50 /a/old", "3 /a/new", "3 /a/old");
        cluster.nodes().forEach(node -> node.progress(4));
        assertThat(cache.revision()).isEqualTo(new Revision(4));
    }

    @Test
    void aCacheDoesNotPassOldValuesOffAsARevisionOfTheNewCluster() throws InterruptedException {
        SubtreeCache<String> cache =
                cache(cluster.client(cluster.options(), Runnable::run, steps).namespace("shop"));
        a.progress(60); // waits for the cache's thread
        createClusterAnew();
        Revision written = new Revision(3);
        assertThatThrownBy(() -> cache.await(written, Duration.ZERO)).hasMessageContaining("has not reached 3");
        steps.runAll();
        assertThatThrownBy(() -> cache.await(written, Duration.ZERO)).hasMessageContaining("has not reached 3");

        SubtreeCacheTest.state(served(), 3);
        steps.runAll();
        cache.await(written, Duration.ZERO);
        assertThat(cache.contents().values()).isEmpty();
    }

    @Test
    void allSubscribersOfAMultiplexerGetTheStateOfANewCluster() {
        EventMultiplexer events = ns.watch("/a").multiplex();
        events.subscribe(10, WhenFull.END, seen);
        a.watch().state(50);
        Seen late = new Seen();
        events.subscribe(10, WhenFull.END, late);
        createClusterAnew();

        assertThat(open()).hasSize(2);
        open().forEach(watch -> watch.state(3));
        served().events(4, "/a");
        assertThat(seen.lines).containsExactly("state 50", "resynced 50..3", "state 3", "events 4");
        assertThat(late.lines).containsExactly("state 3", "events 4");
    }

    @Test
    void aStrangerAtAnOldAddressIsNotBelieved() {
        start();
        a.belongsTo(NEW_CLUSTER).watch().events(99, "/a");
        pass(1_000);
        assertThat(b.watch().start().getAfter()).isEqualTo(50);
        served().events(51, "/a");
        assertThat(seen.lines).containsExactly("events 51");
    }

    // ---- refusals

    @ParameterizedTest
    @EnumSource(StreamFailure.Kind.class)
    void aWatchThatHasStartedOutlastsAnyEndOfItsStreams(StreamFailure.Kind kind) {
        start();
        cluster.nodes()
                .forEach(node ->
                        node.refusesClients(new StreamFailure(kind, "not now")).breakLines());
        pass(20_000);
        cluster.nodes().forEach(FakeNode::comesBack);
        pass(1_000);
        served().events(51, "/a");
        assertThat(seen.lines).containsExactly("events 51");
    }

    @Test
    void aNewWatchOutlastsOneNodeThatRefusesIt() {
        a.refusesClients();
        WatchSubscription watch = start();
        pass(100);
        assertThat(watch.started()).isCompleted();
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void oneNodeThatRefusesToResumeAWatchDoesNotEndIt(ErrorCode code) {
        start();
        a.watch().events(51, "/a");
        b.saysNothingOfWatches();
        a.cannotBeReached();
        pass(100);
        assertThat(b.watch().start().getMinRevision()).as("for its permissions").isEqualTo(51);
        b.watch().ended(code);
        pass(1_000);
        served().events(52, "/a");
        assertThat(seen.lines).containsExactly("events 51", "events 52");
    }

    @Test
    void aPermissionThatWasRevokedWhileTheWatchHadNoNodeEndsIt() {
        start();
        List.of(b, c).forEach(FakeNode::saysNothingOfWatches);
        a.cannotBeReached();
        for (FakeNode node : List.of(b, c)) {
            pass(200);
            assertThat(seen.lines).isEmpty();
            node.watch().ended(ErrorCode.PERMISSION_DENIED);
        }
        pass(200);
        assertThat(seen.lines).containsExactly("ended PERMISSION_DENIED");
    }

    @Test
    void nodesThatKeepRefusingAreAskedWithPausesAndHealthShowsIt() {
        start();
        cluster.nodes().forEach(FakeNode::saysNothingOfWatches);
        int refusals = 0;
        for (int i = 0; i < 200; i++) {
            for (FakeWatch watch : open()) {
                watch.ended(ErrorCode.RESOURCE_EXHAUSTED);
                refusals++;
            }
            pass(100);
        }
        assertThat(refusals).isBetween(10, 50);
        assertThat(problem())
                .startsWith("the watch of /a in shop has had no node for ")
                .contains("ended by the script");

        pass(1_000);
        served().started(50);
        assertThat(problem()).isEmpty();
        assertThat(seen.lines).isEmpty();
    }

    // ---- silence

    @Test
    void theConnectionsOfASilentStreamAndOfTheNextNodeAreReplaced() {
        start();
        cluster.clock.passMillis(4_000);
        assertThat(served()).isSameAs(b.watch());
        assertThat(cluster.nodes()).extracting(FakeNode::replacements).containsExactly(1, 1, 0);
    }

    @Test
    void watchesThatLiveBrieflyNoticeASilentConnectionToo() {
        a.isNowhere();
        for (int i = 0; i < 4; i++) {
            WatchSubscription watch = start();
            cluster.clock.passMillis(1_000);
            watch.close();
        }
        assertThat(a.replacements()).isEqualTo(1);
        assertThat(start().started()).isCompleted();
    }

    // ---- members that leave

    @Test
    void aWatchDoesNotKeepTryingANodeThatHasLeftTheCluster() {
        Namespace knowingOne = cluster.client(Simulated.options(List.of("a:1"), "bob", "", 10_000, 5_000, 0.01))
                .namespace("shop");
        knowingOne.watch("/a").after(new Revision(50)).startInBackground(seen);
        a.watch().ended(ErrorCode.UNAVAILABLE, "a:1", "b:2");
        pass(200);
        b.watch().events(51, "/a");

        cluster.membersAre(List.of("a:1", "c:3"));
        cluster.await(knowingOne.putAsync("/session", Value.of("1"), Put.with())); // the client learns of it
        b.cannotBeReached();
        pass(2_000);

        served().events(52, "/a");
        assertThat(seen.lines).containsExactly("events 51", "events 52");
    }

    // ---- health

    @Test
    void aCacheThatHasEndedIsAProblemUntilItIsClosed() {
        SubtreeCache<String> cache = cache(ns);
        served().ended(ErrorCode.NO_SUCH_NAMESPACE);
        assertThat(problem()).startsWith("the cache of /a in shop has ended: NO_SUCH_NAMESPACE");
        cache.close();
        assertThat(problem()).isEmpty();
    }

    @Test
    void aMultiplexerThatHasEndedIsAProblemUntilItIsReplaced() {
        ns.watch("/a").multiplex().subscribe(10, WhenFull.END, seen);
        a.watches().get(0).ended(ErrorCode.PERMISSION_DENIED);
        assertThat(seen.lines).containsExactly("ended PERMISSION_DENIED");
        assertThat(problem())
                .startsWith("the multiplexer of /a in shop has ended: ")
                .doesNotContain("more)");
        ns.watch("/a").multiplex();
        assertThat(problem()).isEmpty();
    }

    @Test
    void closingAWatchDoesNotHideThatAnotherOfItsPathHasEnded() {
        WatchSubscription other = start();
        start();
        a.watch().ended(ErrorCode.PERMISSION_DENIED);
        other.close();
        assertThat(problem()).startsWith("the watch of /a in shop has ended: ");
    }

    @Test
    void twoEndedWatchesOfOnePathAreProblemsUntilBothAreClosed() {
        WatchSubscription first = start();
        WatchSubscription second = start();
        a.watches().forEach(watch -> watch.ended(ErrorCode.PERMISSION_DENIED));
        first.close();
        assertThat(problem()).startsWith("the watch of /a in shop has ended: ");
        second.close();
        assertThat(client.health().isHealthy()).isTrue();
    }

    @Test
    void aWatchThatIsClosedWhileItHasNoNodeLeavesNoProblem() {
        cluster.nodes().forEach(FakeNode::saysNothingOfWatches);
        WatchSubscription watch = start();
        pass(4_000);
        assertThat(problem()).isEmpty();
        pass(2_000);
        assertThat(problem()).contains("has had no node");
        watch.close();
        pass(2_000);
        assertThat(problem()).isEmpty();
    }
}
