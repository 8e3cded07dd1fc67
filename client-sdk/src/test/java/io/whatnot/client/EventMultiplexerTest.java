package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
final class EventMultiplexerTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace ns = whatnot.namespace("shop");
    private final EventMultiplexer events = ns.watch("/routes").recursive().multiplex();

    @AfterEach
    void close() {
        events.close();
        whatnot.close();
    }

    private void put(String path, int value) throws InterruptedException {
        ns.put("/routes/" + path, Value.of(Integer.toString(value)));
    }

    /** Writes down what it is told, and waits for a permit before it takes anything but the state. */
    private static final class Reader implements Subscriber {
        private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
        private final Semaphore pace;

        Reader(int permits) {
            pace = new Semaphore(permits);
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            elements.forEach(element -> {
                if (!element.value().equals(Value.NONE)) {
                    told.add("state " + element.path().name() + "="
                            + element.value().text());
                }
            });
            told.add("state");
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            pace.acquireUninterruptibly();
            List<String> all = new ArrayList<>();
            for (WatchEvent event : events) {
                Value value = event.value();
                all.add(event.path().name() + "=" + (value == null ? event.change() : value.text()));
            }
            told.add(String.join(" ", all));
        }

        @Override
        public void dropped(long events) {
            told.add("dropped " + events);
        }

        @Override
        public void resynced(Revision last, Revision now) {
            told.add("resynced");
        }

        @Override
        public void ended(WhatnotException why) {
            told.add("ended " + why.code());
        }

        /** Then all who subscribed before this reader have it, too, or have left it out. */
        void awaitTold(String last) throws InterruptedException {
            String next;
            do {
                next = told.poll(SOON.toSeconds(), TimeUnit.SECONDS);
                assertThat(next).as("before %s", last).isNotNull();
            } while (!last.equals(next));
        }

        void assertTold(String... expected) throws InterruptedException {
            for (String next : expected) {
                assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(next);
            }
        }
    }

    private Reader subscribe(int capacity, WhenFull whenFull, int permits) {
        Reader reader = new Reader(permits);
        assertThat(events.subscribe(capacity, whenFull, reader).started()).succeedsWithin(SOON);
        return reader;
    }

    @Test
    void everySubscriberIsToldTheStateAndThenEachChange() throws Exception {
        put("a", 1);
        Reader first = subscribe(100, WhenFull.END, 100);
        put("b", 2);
        first.assertTold("state a=1", "state", "b=2");

        Reader late = subscribe(100, WhenFull.END, 100);
        put("a", 3);
        ns.delete("/routes/b");

        late.assertTold("state a=1", "state b=2", "state", "a=3", "b=DELETED");
        first.assertTold("a=3", "b=DELETED");
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_OLDEST", "KEEP_NEWEST"})
    void aSlowLambdaGetsAGapAsAnEventAndThenTheLaterEvents(WhenFull whenFull) throws Exception {
        Reader slow = new Reader(0);
        assertThat(events.subscribe(2, whenFull, slow::events).started()).succeedsWithin(SOON);
        Reader quick = subscribe(100, WhenFull.END, 100);
        for (int i = 0; i < 20; i++) {
            put("p" + i, i);
        }
        quick.awaitTold("p19=19");

        slow.pace.release(100);

        await().atMost(SOON).until(() -> slow.told.stream().anyMatch(line -> line.startsWith("routes=GAP")));
        put("later", 1);
        await().atMost(SOON).until(() -> slow.told.stream().anyMatch(line -> line.endsWith("later=1")));
    }

    @Test
    void whoComesWhileOthersWriteMissesNothing() throws Exception {
        List<Map<String, String>> tables = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            put("p" + i % 17, i);
            if (i % 100 == 50) {
                Map<String, String> table = new TreeMap<>();
                tables.add(table);
                events.subscribe(1_000, WhenFull.END, new Subscriber() {
                    @Override
                    public void initialState(Revision at, List<ElementView> elements) {
                        elements.forEach(element -> apply(element.path().name(), element.version(), element.value()));
                    }

                    @Override
                    public void events(Revision at, List<WatchEvent> events) {
                        for (WatchEvent event : events) {
                            apply(event.path().name(), event.version(), Objects.requireNonNull(event.value()));
                        }
                    }

                    /* Each version follows the one before. */
                    private synchronized void apply(String name, long version, Value value) {
                        String before = table.put(name, version + ": " + value.text());
                        if (before != null && !before.startsWith(version - 1 + ":")) {
                            table.put("gap", before + " and then " + version);
                        }
                    }
                });
            }
        }
        Map<String, String> expected = new TreeMap<>();
        for (ElementView element : ns.subtree("/routes")) {
            expected.put(
                    element.path().name(),
                    element.version() + ": " + element.value().text());
        }
        for (Map<String, String> table : tables) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(Map.copyOf(table)).containsAllEntriesOf(expected));
            assertThat(table).doesNotContainKey("gap");
        }
    }

    @Test
    void aLateSubscriberGetsNoStateThatIsOlderThanTheEventsBeforeIt() throws Exception {
        FakeCluster cluster = new FakeCluster("a:1", "b:2");
        FakeNode lagging = cluster.node("b:2");
        EventMultiplexer shared = cluster.client().namespace("shop").watch("/a").multiplex();
        cluster.node("a:1").watch().events(8, "/a");
        cluster.node("a:1").cannotBeReached();
        cluster.clock.passMillis(100);

        WatchSubscription late = shared.subscribe(100, WhenFull.END, new Reader(100));
        lagging.watch().state(7);
        assertThat(late.started()).isNotDone();

        cluster.clock.passMillis(100);
        lagging.watch().state(8);
        assertThat(late.started()).isCompletedWithValue(new Revision(8));
    }

    @Test
    void aSubscriberChangesToTheSharedWatchWithoutAGapOrARepetition() throws Exception {
        FakeCluster cluster = new FakeCluster("a:1");
        FakeNode node = cluster.node("a:1");
        EventMultiplexer multiplexer =
                cluster.client().namespace("shop").watch("/a").multiplex();
        FakeWatch shared = node.watch();
        Reader behind = new Reader(100);
        multiplexer.subscribe(100, WhenFull.END, behind);
        FakeWatch ofBehind = node.watch();
        Reader ahead = new Reader(100);
        multiplexer.subscribe(100, WhenFull.END, ahead);

        shared.events(6, "/six");
        node.watch().state(7);
        ofBehind.state(5);
        shared.events(7, "/seven");
        ofBehind.events(6, "/six");
        ofBehind.events(7, "/seven");
        shared.events(8, "/eight");

        assertThat(behind.told).containsExactly("state", "six=EDITED", "seven=EDITED", "eight=EDITED");
        assertThat(ahead.told).containsExactly("state", "eight=EDITED");
        assertThat(node.watches()).extracting(FakeWatch::isOver).containsExactly(false, true, true);
    }

    @Test
    void aSubscriberStillGetsItsStateIfThatTakesLongerThanTheTimeOut() throws Exception {
        FakeCluster cluster = new FakeCluster("a:1");
        FakeNode node = cluster.node("a:1");
        EventMultiplexer shared = cluster.client().namespace("shop").watch("/a").multiplex();
        Reader reader = new Reader(100);
        WatchSubscription patient = shared.subscribe(100, WhenFull.END, reader);
        WatchSubscription impatient = shared.subscribe(100, WhenFull.END, new Reader(100));
        for (int i = 0; i < 60; i++) {
            node.progress(0);
            cluster.clock.passMillis(500);
        }
        assertThat(patient.started()).isCompletedExceptionally();
        assertThat(node.watches().get(1).isOver()).isFalse();

        node.watches().get(1).state(0);
        impatient.close();

        reader.assertTold("state");
        assertThat(node.watches()).extracting(FakeWatch::isOver).containsExactly(false, true, true);
    }

    @Test
    void aSlowSubscriberMissesTheOldestEventsAndDelaysNobody() throws Exception {
        Reader slow = subscribe(3, WhenFull.DROP_OLDEST, 0);
        Reader fast = subscribe(100, WhenFull.END, 100);
        put("x", 0); // registers the parent, too
        await().until(slow.pace::hasQueuedThreads);
        for (int i = 1; i <= 10; i++) {
            put("x", i);
        }
        fast.assertTold("state", "routes= x=0", "x=1", "x=2", "x=3", "x=4", "x=5", "x=6", "x=7", "x=8", "x=9", "x=10");

        slow.pace.release(100);

        slow.assertTold("state", "routes= x=0", "dropped 7", "x=8", "x=9", "x=10");
    }

    @Test
    void thePositionOfAClosedSubscriberIsNotThatOfEventsItDidNotGet() {
        FakeCluster cluster = new FakeCluster("a:1");
        FakeNode node = cluster.node("a:1");
        Steps steps = new Steps();
        WatchSubscription[] subscription = new WatchSubscription[1];
        subscription[0] = cluster.client(cluster.options(), Runnable::run, steps)
                .namespace("shop")
                .watch("/a")
                .multiplex()
                .subscribe(1, WhenFull.DROP_OLDEST, new Subscriber() {
                    @Override
                    public void dropped(long events) {
                        subscription[0].close();
                    }

                    @Override
                    public void events(Revision at, List<WatchEvent> events) {}
                });
        steps.runAll();
        node.watches().get(1).state(5, "/a");
        steps.runAll();
        node.watches().get(0).events(6, "/a");
        node.watches().get(0).events(7, "/a");
        steps.runAll();
        assertThat(subscription[0].position()).isEqualTo(new Revision(5));
    }

    @Test
    void aSubscriberThatWantsTheNewestGetsNoOtherAndTheStateIfItFallsTooFarBehind() throws Exception {
        put("a", 0);
        Reader slow = subscribe(3, WhenFull.KEEP_NEWEST, 0);
        Reader witness = subscribe(100, WhenFull.END, 100);
        put("a", 1);
        await().until(slow.pace::hasQueuedThreads);
        for (int i = 2; i <= 10; i++) {
            put("a", i);
            put("b", i);
        }
        witness.awaitTold("b=10");
        slow.pace.release(3);
        slow.assertTold("state a=0", "state", "a=1", "a=10", "b=10");

        put("a", 11);
        await().until(slow.pace::hasQueuedThreads);
        for (int i = 0; i < 5; i++) {
            put("c" + i, i);
        }
        witness.awaitTold("c4=4");
        slow.pace.release(100);
        slow.assertTold("a=11", "resynced", "state a=11", "state b=10", "state c0=0", "state c1=1", "state c2=2");
    }

    @Test
    void aSubscriberThatMustSeeEverythingEndsWhenItCant() throws Exception {
        put("x", 0);
        Reader slow = subscribe(3, WhenFull.END, 0);
        Reader witness = subscribe(100, WhenFull.END, 100);
        put("x", 1);
        await().until(slow.pace::hasQueuedThreads);
        for (int i = 2; i <= 5; i++) {
            put("x", i);
        }
        witness.awaitTold("x=5");
        slow.pace.release(100);
        slow.assertTold("state x=0", "state", "x=1", "ended RESOURCE_EXHAUSTED");
    }

    @Test
    void aTransactionIsNeverToldInParts() throws Exception {
        put("a", 0);
        Reader reader = subscribe(1, WhenFull.DROP_OLDEST, 0);
        Reader witness = subscribe(100, WhenFull.END, 100);
        put("a", 1);
        await().until(reader.pace::hasQueuedThreads);
        for (int i = 2; i <= 4; i++) {
            Value value = Value.of("" + i);
            ns.transact()
                    .then(Op.put("/routes/a", value), Op.put("/routes/b", value), Op.put("/routes/c", value))
                    .commit();
        }
        witness.awaitTold("a=4 b=4 c=4");
        reader.pace.release(100);
        reader.assertTold("state a=0", "state", "a=1", "dropped 6", "a=4 b=4 c=4");
    }

    @Test
    void whatASubscriberThrowsHarmsNobodyNotEvenItself() throws Exception {
        put("x", 0);
        BlockingQueue<Revision> told = new LinkedBlockingQueue<>();
        events.subscribe(10, WhenFull.END, (at, all) -> {
                    told.add(at);
                    throw new IllegalStateException("as a careless subscriber does");
                })
                .started()
                .get();
        put("x", 1);
        put("x", 2);
        assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void whoHasUnsubscribedIsToldNothing() throws Exception {
        put("x", 0);
        Reader reader = new Reader(100);
        WatchSubscription subscription = events.subscribe(10, WhenFull.END, reader);
        assertThat(subscription.started()).succeedsWithin(SOON);
        reader.assertTold("state x=0", "state");
        subscription.close();
        Reader other = subscribe(10, WhenFull.END, 10);
        put("x", 1);
        other.assertTold("state x=0", "state", "x=1");
        assertThat(reader.told).isEmpty();
    }

    @Test
    void whenTheNamespaceIsDroppedAllSubscribersAreToldLaterOnesToo() throws Exception {
        put("x", 0);
        Reader reader = subscribe(10, WhenFull.END, 10);
        reader.assertTold("state x=0", "state");
        whatnot.admin().dropNamespace("shop");
        await().untilAsserted(() -> assertThat(reader.told).contains("ended NO_SUCH_NAMESPACE"));
        Reader late = new Reader(1);
        assertThat(events.subscribe(10, WhenFull.END, late).started()).failsWithin(SOON);
        late.assertTold("ended NO_SUCH_NAMESPACE");
    }

    @Test
    @SuppressWarnings("NullAway") // as callers without such a check do
    void wrongArgumentsAreRefused() {
        for (int capacity : new int[] {0, -1, Integer.MIN_VALUE}) {
            assertThatThrownBy(() -> events.subscribe(capacity, WhenFull.END, new Reader(1)))
                    .hasMessage("the capacity is " + capacity + " events, but must be at least 1");
        }
        assertThatThrownBy(() -> events.subscribe(1, null, new Reader(1))).hasMessage("whenFull must not be null");
        assertThatThrownBy(() -> events.subscribe(1, WhenFull.END, null)).hasMessage("subscriber must not be null");
        assertThatThrownBy(() -> ns.watch("/routes").after(new Revision(1)).multiplex())
                .isInstanceOf(IllegalArgumentException.class);
        events.close();
        assertThatThrownBy(() -> events.subscribe(Integer.MAX_VALUE, WhenFull.END, new Reader(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("this multiplexer is closed; create another one");
    }

    @Test
    void afterTheClientIsClosedNoSubscriptionStarts() {
        whatnot.close();
        assertThat(ns.watch("/routes")
                        .multiplex()
                        .subscribe(1, WhenFull.END, new Reader(1))
                        .started())
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
        assertThat(events.subscribe(1, WhenFull.END, new Reader(1)).started()).failsWithin(SOON);
    }
}
