package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Accuracy;
import io.whatnot.client.Compare;
import io.whatnot.client.DeadlockException;
import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.Raft;
import io.whatnot.client.RateLimiter;
import io.whatnot.client.SemaphoreClaim;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One behaviour, whether the cluster is elsewhere, in the application, or there is none. */
@Timeout(120)
final class EveryWayInTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @Nested
    final class InThisProcessAlone extends Behaviour {
        @Override
        void start(Path folder) {
            manager = NamespaceManager.local();
        }
    }

    @Nested
    final class InANamespaceOfOneManager extends Behaviour {
        @Override
        void start(Path folder) {
            manager = NamespaceManager.connect("127.0.0.1:1"); // where nobody is
        }

        @Override
        Namespace namespace(String name) {
            return manager.namespace(name, Accuracy.LOCAL);
        }
    }

    @Nested
    final class AtAClusterElsewhere extends Behaviour {
        @SuppressWarnings("NullAway.Init")
        private TestCluster cluster;

        @Override
        void start(Path folder) throws IOException {
            cluster = TestCluster.start(folder, 3);
            manager = cluster.connect("client");
        }

        @AfterAll
        @Override
        void stop() {
            super.stop();
            cluster.close();
        }
    }

    @Nested
    final class WithANodeInTheApplication extends Behaviour {
        @Override
        void start(Path folder) throws IOException {
            String self = FreePorts.pairs(1).get(0);
            manager = NamespaceManager.builder()
                    .withRaft(Raft.node(self).data(folder).voters(1))
                    .withGossip(self)
                    .build();
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Behaviour {
        @SuppressWarnings("NullAway.Init")
        NamespaceManager manager;

        @SuppressWarnings("NullAway.Init")
        private Namespace ns;

        abstract void start(Path folder) throws IOException;

        Namespace namespace(String name) {
            return manager.namespace(name);
        }

        @BeforeAll
        void begin(@TempDir Path folder) throws IOException {
            start(folder);
        }

        @BeforeEach
        void take(TestInfo test) {
            ns = namespace(test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT));
        }

        @AfterAll
        void stop() {
            manager.close();
        }

        private static Value text(String text) {
            return Value.of(text);
        }

        private static void assertRefused(ErrorCode code, Action action) {
            assertThatThrownBy(action::run)
                    .isInstanceOfSatisfying(
                            WhatnotException.class, e -> assertThat(e.code()).isEqualTo(code));
        }

        interface Action {
            void run() throws Exception;
        }

        @Test
        void aLockOnAPrefixStopsTheWritesOfOthersBelowIt() throws Exception {
            try (LeaseContext lease = ns.lease("/orders").prefix().acquire()) {
                ns.put("/orders/1", text("mine"), Put.with().lease(lease));
                assertRefused(
                        ErrorCode.LOCKED,
                        () -> ns.put("/orders/1", text("theirs"), Put.with().owner("somebody")));
            }
            ns.put("/orders/1", text("theirs"), Put.with().owner("somebody"));
        }

        @Test
        void theNextInLineIsGrantedWithAGreaterToken() throws Exception {
            LeaseContext first = ns.lease("/a").acquire();
            CompletableFuture<LeaseContext> second = ns.lease("/a").acquireAsync();
            first.close();

            assertThat(second)
                    .succeedsWithin(SOON)
                    .satisfies(lease -> assertThat(lease.token()).isGreaterThan(first.token()));
        }

        @Test
        void whoWouldCloseACycleIsTold() throws Exception {
            ns.lease("/a").owner("one").acquire();
            LeaseContext b = ns.lease("/b").owner("two").acquire();
            CompletableFuture<LeaseContext> waits = ns.lease("/b").owner("one").acquireAsync();

            assertThatThrownBy(() -> ns.lease("/a").owner("two").acquire()).isInstanceOf(DeadlockException.class);
            b.close();
            assertThat(waits).succeedsWithin(SOON);
        }

        @Test
        void theWorkUnderALeaseThatEndsIsInterrupted() {
            assertThatThrownBy(() -> ns.lease("/a").ttl(Duration.ofMillis(300)).call(lease -> {
                        Thread.sleep(SOON.toMillis());
                        return "never";
                    }))
                    .isInstanceOf(LeaseLostException.class);
        }

        @Test
        void aWatchTellsTheStateAndThenEachChangeInOrder() throws Exception {
            ns.put("/routes/a", text("1"));
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            try (WatchSubscription watch = ns.watch("/routes")
                    .recursive()
                    .initialState()
                    .start(new WatchListener() {
                        @Override
                        public void initialState(Revision at, List<ElementView> elements) {
                            elements.forEach(element -> seen.add("there " + element.path()));
                        }

                        @Override
                        public void events(Revision at, List<WatchEvent> events) {
                            events.forEach(event -> seen.add(event.change() + " " + event.path()));
                        }
                    })) {
                assertThat(watch.started()).succeedsWithin(SOON);
                ns.put("/routes/b", text("2"));
                ns.delete("/routes/a");
                for (String next :
                        List.of("there /routes", "there /routes/a", "ADDED /routes/b", "DELETED /routes/a")) {
                    assertThat(seen.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(next);
                }
            }
        }

        @Test
        void subscribersOfOneWatchAreToldTheStateAndThenEachChange() throws Exception {
            ns.put("/routes/a", text("1"));
            try (EventMultiplexer events = ns.watch("/routes").recursive().multiplex()) {
                for (int i = 2; i <= 3; i++) {
                    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
                    EventMultiplexer.Subscriber subscriber = new EventMultiplexer.Subscriber() {
                        @Override
                        public void initialState(Revision at, List<ElementView> elements) {
                            elements.forEach(element -> seen.add(element.value().text()));
                        }

                        @Override
                        public void events(Revision at, List<WatchEvent> all) {
                            all.forEach(event -> seen.add(event.change().name()));
                        }
                    };
                    assertThat(events.subscribe(10, EventMultiplexer.WhenFull.END, subscriber)
                                    .started())
                            .succeedsWithin(SOON);
                    ns.put("/routes/a", text("" + i));
                    for (String next : List.of("", "" + (i - 1), "EDITED")) {
                        assertThat(seen.poll(SOON.toSeconds(), TimeUnit.SECONDS))
                                .isEqualTo(next);
                    }
                }
            }
        }

        @Test
        void aTransactionIsDoneWholeOrNotAtAll() throws Exception {
            ns.put("/jobs/1", text("new"));
            assertThat(ns.transact()
                            .when(Compare.absent("/done/1"))
                            .then(Op.delete("/jobs/1"), Op.put("/done/1", text("ok")))
                            .commit()
                            .succeeded())
                    .isTrue();
            assertThat(ns.exists("/jobs/1")).isFalse();
            try (LeaseContext lease = ns.lease("/locked").owner("somebody").acquire()) {
                assertThat(lease.isHeld()).isTrue();
                assertRefused(
                        ErrorCode.LOCKED,
                        () -> ns.transact()
                                .then(Op.put("/x", text("1")), Op.put("/locked", text("1")))
                                .commit());
            }
            assertThat(ns.exists("/x")).isFalse();
        }

        @Test
        void aPoolLetsInAsManyAsItHasSlotsFor() throws Exception {
            ns.pool("/pdf").create(3);
            try (SemaphoreClaim two = ns.pool("/pdf").claim(2).acquire()) {
                assertThat(two.isHeld()).isTrue();
                assertThat(ns.pool("/pdf").claim(2).tryAcquire()).isEmpty();
                ns.pool("/pdf").claim(1).acquire().close();
            }
            ns.pool("/pdf").claim(3).acquire().close();
        }

        @Test
        void aRateLimiterGrantsItsLimitAndMoreWhenThePeriodIsOver() throws Exception {
            RateLimiter limiter = ns.rateLimiter("/limits/mail", 3, Duration.ofSeconds(2));
            limiter.acquire(2);
            assertThat(limiter.tryAcquire(2, Duration.ZERO)).isFalse();
            assertThat(limiter.tryAcquire(3, SOON)).isTrue();
        }

        @Test
        void aVersionThatIsNotTheLatestIsRefused() throws Exception {
            ns.put("/a", text("1"));
            ns.put("/a", text("2"), Put.with().ifVersion(1));
            assertRefused(
                    ErrorCode.CONDITION_FAILED,
                    () -> ns.put("/a", text("3"), Put.with().ifVersion(1)));
        }

        @Test
        void aCacheShowsWhatWasWritten() throws Exception {
            try (SubtreeCache<String> cache = ns.cache("/config", Value::text)) {
                ns.put("/config/rate", text("7"));
                cache.await(ns.get("/config/rate").orElseThrow().modRevision(), SOON);
                assertThat(cache.get("/config/rate")).contains("7");
            }
        }

        @Test
        void childrenWithUniqueNamesKeepTheOrderInWhichTheyCame() throws Exception {
            List<String> made = List.of(
                    ns.element("/queue").registerUnique().path().toString(),
                    ns.element("/queue").registerUnique().path().toString());
            assertThat(ns.children("/queue"))
                    .extracting(child -> child.path().toString())
                    .containsExactlyElementsOf(made);
        }
    }
}
