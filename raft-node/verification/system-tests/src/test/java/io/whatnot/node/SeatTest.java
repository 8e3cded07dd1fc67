package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.State;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.config.InstanceSettings;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.faults.elastic.RaftLock;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.Host;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.members.elastic.seat.Seat.Change;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.RaftPort;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts and seats on real ports. The test decides what an instance would decide. */
@Timeout(180)
final class SeatTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long CLUSTER_ID = -7;
    private static final Generation FIRST = new Generation(CLUSTER_ID, 1, Revision.startOf(5) + 100, 0);
    private static final Generation WITHOUT_LOSS = new Generation(CLUSTER_ID, 2, FIRST.firstRevision(), 0);
    private static final Generation AFTER_LOSS = new Generation(CLUSTER_ID, 2, Revision.startOf(6), 200);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Map<String, String> settings = new HashMap<>(Map.of("cluster", "shop"));
    private int numbers;

    /** One host and its latest seat. */
    private final class Place implements Seat.Owner, AutoCloseable {
        final String endpoint;
        final InstanceNodes nodes;
        final Host host;
        volatile String whyFenced = "";
        volatile String waitsFor = "";
        MemberId id;
        Seat seat;

        Place() throws IOException {
            this(FreePorts.pairs(1).get(0));
        }

        Place(String endpoint) throws IOException {
            this.endpoint = endpoint;
            settings.putAll(Map.of("endpoint", endpoint, "data", folder.toString()));
            nodes = InstanceNodes.open(settings, null, FeatureLevel.NEWEST, null);
            host = nodes.host();
            id = new MemberId(endpoint, ++numbers);
            seat = host.open(id, this);
            opened.push(this);
        }

        @Override
        public String whyFenced() {
            return whyFenced;
        }

        @Override
        public boolean hangs() {
            return false;
        }

        @Override
        public String pause() {
            return "";
        }

        @Override
        public int copies() {
            return 0;
        }

        void reopen() throws IOException {
            seat.close();
            id = new MemberId(endpoint, ++numbers);
            seat = host.open(id, this);
        }

        Place lead(Generation generation) {
            seat.lead(generation);
            soon().until(() -> seat.status().isSettled());
            return this;
        }

        void change(Change change, MemberId member) throws Exception {
            soon().until(() -> seat.status().isSettled());
            seat.change(change, member).get();
            soon().until(() -> seat.status().isSettled());
        }

        Place add(Change change, Place other, Generation generation) throws Exception {
            other.seat.follow(generation);
            change(change, other.id);
            soon().until(() ->
                    other.seat.status().membership().equals(seat.status().membership())
                            && other.seat.status().appliedIndex()
                                    == seat.status().appliedIndex());
            return other;
        }

        String role() {
            return nodes.node().status().getRole();
        }

        NamespaceManager connect() {
            NamespaceManager client =
                    NamespaceManager.builder().sessionTtl(PATIENCE).connect(endpoint);
            opened.push(client);
            return client;
        }

        @Override
        public void changed() {}

        @Override
        public void failed(String why) {
            failures.add(why);
        }

        @Override
        public CompletableFuture<Boolean> keepTtl(long term, long millis) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<Boolean> keepRevision(long revision) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public String waitsFor() {
            return waitsFor;
        }

        @Override
        public CompletableFuture<String> found() {
            return CompletableFuture.completedFuture("founded");
        }

        @Override
        public void close() {
            seat.close();
            host.close();
        }
    }

    private static ConditionFactory soon() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened.stream()
                .sorted(Comparator.comparing(each -> each instanceof Place))
                .toList()) {
            each.close();
        }
        assertThat(failures).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aLeaderWithPausedWritesStillReleasesLeasesAndClosesTheSessionOfTheDead() throws Exception {
        Place one = new Place().lead(FIRST);
        Namespace app = one.connect().namespace("app");
        LeaseContext released = app.lease("/released").acquire();
        LeaseContext held = app.lease("/held").acquire();
        Engine engine = one.nodes.node().engine();

        one.seat.pauseWrites(true);
        var put = app.putAsync("/a", Value.of("paused"), Put.with());
        released.releaseAsync().get();
        assertThat(put).isNotDone();
        one.seat.pauseWrites(false);
        put.get();

        one.seat.pauseWrites(true);
        SessionKey session = new SessionKey(
                engine.state().sessions().require(held.id().session()).secret());
        assertThat(one.seat.hasSession(session)).isTrue();
        one.seat.endSession(session);
        assertThat(held.lost().get()).isEqualTo(LossReason.SESSION_ENDED);
        assertThat(one.seat.hasSession(session)).isFalse();
    }

    @Test
    void aRefusalDuringPausedWritesSaysThatItIsAHandOver() throws Exception {
        Place one = new Place().lead(FIRST);
        Namespace app = one.connect().namespace("app");
        app.put("/a", Value.of("opens the session"));

        one.seat.pauseWrites(true);

        assertThatThrownBy(() -> app.lease("/a").waitTimeout(Duration.ZERO).acquire())
                .isInstanceOfSatisfying(WhatnotException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.RATE_LIMITED);
                    assertThat(refusal.detail()).isEqualTo(new Result.Detail.RetryAfter(50, true));
                });
    }

    @Test
    void aFencedLeaderAnswersNoChangeAndNoReadNotEvenThroughAnotherMember() throws Exception {
        Place leader = new Place().lead(FIRST);
        Place learner = leader.add(Change.ADD_LEARNER, new Place(), FIRST);
        for (Place asked : List.of(leader, learner)) {
            try (NamespaceManager client = NamespaceManager.builder()
                    .followLeader(false)
                    .requestTimeout(Duration.ofSeconds(2))
                    .connect(asked.endpoint)) {
                Namespace app = client.namespace("app");
                soon().ignoreExceptions().untilAsserted(() -> app.put("/a", Value.of("before")));

                leader.whyFenced = "the record is away";
                var put = app.putAsync("/b", Value.of("fenced"), Put.with());
                assertThatThrownBy(() -> app.get("/a", Consistency.LINEARIZABLE))
                        .hasMessageContaining("UNAVAILABLE");
                // If an attempt is on its way when the time is over, the client can't know that it is refused too.
                assertThatThrownBy(put::get)
                        .hasMessageFindingMatch("UNAVAILABLE|TIMEOUT.*the record is away.*may have taken effect");
            }
            leader.whyFenced = ""; // after the close, because such an attempt is repeated
        }
        assertThat(leader.connect().namespace("app").get("/b", Consistency.LINEARIZABLE))
                .isEmpty();
    }

    /** The heap is still full when JRaft describes the error. */
    private static final class LastingError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("of a test");
        }
    }

    @Test
    void noEntryIsAppliedTwiceAfterAnOutOfMemoryError() throws Exception {
        Place one = new Place().lead(FIRST);
        Namespace app = one.connect().namespace("app");
        app.put("/a", Value.of("before"));
        AtomicInteger applied = new AtomicInteger();
        one.nodes.node().engine().plant((observer, entry) -> {
            applied.incrementAndGet();
            throw new LastingError();
        });
        var _ = app.putAsync("/a", Value.of("interrupted"), Put.with());
        soon().until(() -> applied.get() > 0);
        var _ = one.seat
                .change(Change.ADD_LEARNER, new MemberId(FreePorts.pairs(1).get(0), 99))
                .thenApply(done -> null);

        soon().until(() -> !failures.isEmpty());
        assertThat(failures.get(0)).contains("has interrupted entry");
        assertThat(applied).hasValue(1);
        one.seat.distrustThreads();
        assertThatThrownBy(one.seat::seal).hasMessageContaining("has damaged its replica");
        one.seat.close();
        failures.clear();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderThatLackedTheMemoryToStopCanStopLater(boolean closes) throws Exception {
        Place one = new Place().lead(FIRST);
        Place two = one.add(Change.ADD_VOTER, new Place(), FIRST);
        Place three = one.add(Change.ADD_VOTER, new Place(), FIRST);
        Runnable stop = closes ? one.seat::close : one.seat::seal;
        ThreadLocal<String> noNewThread = new InheritableThreadLocal<>() {
            @Override
            protected String childValue(String parent) {
                throw new OutOfMemoryError("of a test");
            }
        };
        one.seat.distrustThreads();
        noNewThread.set("");
        try {
            assertThatThrownBy(stop::run).hasMessage("of a test");
        } finally {
            noNewThread.remove();
        }

        stop.run();

        soon().until(() -> two.seat.status().serves() || three.seat.status().serves());
    }

    @Test
    @Tag("slow")
    void aLeaderThatCannotBeStoppedPreventsNoElection() throws Exception {
        Place one = new Place().lead(FIRST);
        Place two = one.add(Change.ADD_VOTER, new Place(), FIRST);
        Place three = one.add(Change.ADD_VOTER, new Place(), FIRST);
        one.seat.distrustThreads();
        Lock held = RaftLock.take(one.endpoint);
        try {
            assertThatThrownBy(one.seat::seal).hasMessageContaining("has damaged its replica");

            soon().until(() -> two.seat.status().serves() || three.seat.status().serves());
        } finally {
            held.unlock();
            failures.clear();
        }
    }

    @Test
    void aVoterThatWasRemovedReturnsWithItsData() throws Exception {
        Place one = new Place().lead(FIRST);
        Place two = one.add(Change.ADD_VOTER, new Place(), FIRST);
        one.change(Change.REMOVE_VOTER, two.id);
        one.connect().namespace("app").put("/a", Value.of("meanwhile"));

        one.change(Change.ADD_LEARNER, two.id);
        soon().until(() -> two.seat.status().appliedIndex() == one.seat.status().appliedIndex());
        one.change(Change.REMOVE_LEARNER, two.id);
        one.change(Change.ADD_VOTER, two.id);
        soon().until(() -> one.seat.handOver(two.id));
        assertThat(two.connect().namespace("app").get("/a")).isPresent();
    }

    @Test
    void aSeatGoesFromClientToLeaderAndOnToTheNextGeneration() throws Exception {
        Place one = new Place();
        one.waitsFor = "it waits for a test";
        assertThat(one.seat.status()).isEqualTo(Seat.Status.EMPTY);
        assertThat(one.role()).isEqualTo("client");
        assertThat(one.nodes.node().status().getWaitsFor()).isEqualTo("it waits for a test");
        one.waitsFor = "";

        one.lead(FIRST);
        Engine engine = one.nodes.node().engine();
        NamespaceManager client = one.connect();
        LeaseContext lock = client.namespace("app").lease("/job").acquire();
        assertThat(lock.token().value()).isGreaterThan(FIRST.firstRevision());
        assertThat(one.role()).isEqualTo("leader");
        assertThatThrownBy(() -> client.admin().addMember("127.0.0.1:1"))
                .hasMessageContaining("chooses its members itself");

        one.seat.seal();
        State sealed = engine.state();
        assertThat(one.role()).isEqualTo("sealed");
        assertThat(one.seat.status().leader()).isNull();
        assertThat(one.seat.status().hasHolders()).isTrue();

        one.lead(WITHOUT_LOSS);
        assertThat(one.nodes.node().engine()).isSameAs(engine);
        assertThat(engine.state().revision()).isEqualTo(sealed.revision());
        client.namespace("app").put("/a", Value.of("later"));
        assertThat(lock.isHeld()).isTrue();
    }

    @Test
    @Tag("slow")
    void aClientOfASeatWithoutAReplicaFollowsTheMembersUntilAllAreReplaced() throws Exception {
        settings.put("raft.snapshotEntries", "100");
        Place first = new Place().lead(FIRST);
        Place plain = new Place();
        plain.seat.pointTo(CLUSTER_ID, first.id, List.of(first.id));
        Namespace app = plain.connect().namespace("app");
        for (int i = 0; i < 350; i++) { // so that the next member needs a snapshot
            app.put("/config/a", Value.of("v" + i));
        }
        SubtreeCache<String> cache = plain.connect().namespace("app").cache("/config", Value::text);
        assertThat(cache.contents().values()).containsEntry("/config/a", "v349");
        assertThat(plain.connect().namespace("app").get("/config/a", Consistency.NODE))
                .isPresent();
        LeaseContext lock = app.lease("/job").acquire();

        Place second = first.add(Change.ADD_LEARNER, new Place(), FIRST);
        assertThat(second.role()).isEqualTo("learner");
        first.change(Change.REMOVE_LEARNER, second.id);
        first.change(Change.ADD_VOTER, second.id);
        assertThat(first.seat.handOver(second.id)).isTrue();
        second.change(Change.REMOVE_VOTER, first.id);
        first.close();
        plain.seat.pointTo(CLUSTER_ID, second.id, List.of(second.id));

        assertThat(second.seat.status().membership()).isEqualTo(new Membership(Set.of(second.id), Set.of(), Set.of()));
        app.put("/config/a", Value.of("new"));
        soon().until(() -> "new".equals(cache.contents().values().get("/config/a")));
        assertThat(lock.isHeld()).isTrue();

        second.seat.seal(); // with a snapshot that came from a leader
        second.lead(WITHOUT_LOSS);
        assertThat(app.get("/config/a").orElseThrow().value()).isEqualTo(Value.of("new"));
    }

    @Test
    @Tag("slow")
    void aNewIdAtAnOldEndpointDoesNotCountForItsPredecessor() throws Exception {
        Place one = new Place().lead(FIRST);
        Place two = one.add(Change.ADD_VOTER, new Place(), FIRST);
        Place three = one.add(Change.ADD_VOTER, new Place(), FIRST);
        MemberId gone = three.id;
        three.reopen();
        assertThatThrownBy(() -> one.change(Change.ADD_VOTER, three.id))
                .as("without a replica")
                .hasMessageContaining("catch up");

        one.add(Change.ADD_VOTER, three, FIRST);
        assertThat(one.seat.status().membership().voters()).containsExactlyInAnyOrder(one.id, two.id, gone, three.id);
        one.change(Change.REMOVE_VOTER, gone);
        one.connect().admin().transferLeadership(two.endpoint);
        soon().until(() -> two.seat.status().serves());

        two.reopen();
        soon().until(() -> one.seat.status().serves() || three.seat.status().serves());
        assertThat(two.seat.status()).isEqualTo(Seat.Status.EMPTY);
    }

    @Test
    @Tag("slow")
    void anHeirKeepsItsUncommittedEntriesButShowsThemOnlyInTheNewEpoch() throws Exception {
        settings.put("raft.electionTimeoutMillis", "5000"); // it must still lead when the entry comes
        Place heir = new Place().lead(FIRST);
        Place other = heir.add(Change.ADD_VOTER, new Place(), FIRST);
        Engine engine = heir.nodes.node().engine();
        Namespace app = heir.connect().namespace("app");
        app.put("/a", Value.of("committed"));
        List<WatchEvent> events = new CopyOnWriteArrayList<>();
        app.watch("/").recursive().start((revision, changes) -> events.addAll(changes));
        other.seat.seal();
        long elements = engine.status().getElements();
        long bytes = heir.nodes.node().status().getCountersOrThrow("log_bytes");
        CompletableFuture<?> put = app.putAsync("/tail", Value.of("x".repeat(10_000)), Put.with());
        soon().until(() -> heir.nodes.node().status().getCountersOrThrow("log_bytes") > bytes + 10_000);

        heir.seat.seal();
        assertThat(engine.status().getElements()).isEqualTo(elements);
        assertThat(heir.seat.status().lastIndex())
                .isGreaterThan(other.seat.status().lastIndex());
        heir.lead(AFTER_LOSS);

        assertThat(engine.state().epoch()).isEqualTo(6);
        assertThat(engine.status().getElements()).isEqualTo(elements + 1);
        put.handle((written, failure) -> true).get();
        app.put("/b", Value.of("new"));
        soon().until(() ->
                events.stream().anyMatch(event -> event.path().toString().equals("/b")));
        assertThat(events).allMatch(event -> event.revision().epoch() == 6);

        other.reopen();
        heir.add(Change.ADD_VOTER, other, AFTER_LOSS);
        assertThat(other.nodes.node().status().getElements()).isEqualTo(elements + 2);
    }

    @Test
    @Tag("slow")
    void aLeaderConfirmsNoReadAloneWhileTheOtherVoterMayHaveGoneOn() throws Exception {
        settings.put("raft.electionTimeoutMillis", "10000"); // like a pause, after which it reads before it steps down
        Place old = new Place().lead(FIRST);
        Place heir = old.add(Change.ADD_VOTER, new Place(), FIRST);
        Place learner = old.add(Change.ADD_LEARNER, new Place(), FIRST);
        old.connect().namespace("app").put("/a", Value.of("stale"));
        heir.seat.seal();
        old.seat.change(Change.REMOVE_VOTER, heir.id);
        heir.lead(WITHOUT_LOSS);

        for (Place asked : List.of(old, learner)) {
            try (NamespaceManager reader = NamespaceManager.builder()
                    .followLeader(false)
                    .requestTimeout(Duration.ofSeconds(2))
                    .connect(asked.endpoint)) {
                assertThatThrownBy(() -> reader.namespace("app").get("/a", Consistency.LINEARIZABLE))
                        .as(asked.role())
                        .hasMessageContaining("UNAVAILABLE");
            }
        }
    }

    @Test
    @Tag("slow")
    void membersWithIpv6AddressesGetSnapshots() throws Exception {
        settings.put("raft.snapshotEntries", "100");
        List<String> endpoints = FreePorts.pairs(2).stream()
                .map(each -> each.replace("127.0.0.1", "[::1]"))
                .toList();
        Place one = new Place(endpoints.get(0)).lead(FIRST);
        Namespace app = one.connect().namespace("app");
        for (int i = 0; i < 350; i++) {
            app.put("/a", Value.of("v" + i));
        }
        Place two = one.add(Change.ADD_VOTER, new Place(endpoints.get(1)), FIRST);
        assertThat(two.seat.status().leader()).isEqualTo(one.id);
        assertThat(two.nodes.node().status().getRevision())
                .isEqualTo(one.nodes.node().status().getRevision());
    }

    @Test
    @Tag("slow")
    void aCleanedTemporaryFolderLosesNothing() throws Exception {
        settings.put("raft.snapshotEntries", "100");
        Place one = new Place().lead(FIRST);
        Namespace app = one.connect().namespace("app");
        for (int i = 0; i < 250; i++) {
            app.put("/a", Value.of("v" + i));
        }
        soon().until(() -> one.nodes.node().status().getCountersOrThrow("snapshots") == 2);
        MoreFiles.deleteDirectoryContents(folder, RecursiveDeleteOption.ALLOW_INSECURE);

        Place two = one.add(Change.ADD_VOTER, new Place(), FIRST);
        MoreFiles.deleteDirectoryContents(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        one.seat.seal();
        two.seat.seal();
        two.lead(WITHOUT_LOSS);

        assertThat(two.connect().namespace("app").get("/a").map(it -> it.value().text()))
                .contains("v249");
    }

    @Test
    void onlyInstancesOfTheSameClusterAnswerEachOther() throws Exception {
        Place caller = new Place();
        Place called = new Place();
        assertThatThrownBy(() -> call(caller, called.endpoint)).hasMessageContaining("it is starting");
        called.host
                .calls()
                .answerWith(request -> CompletableFuture.completedFuture(InstanceResponse.getDefaultInstance()));
        assertThat(call(caller, called.endpoint)).isEqualTo(InstanceResponse.getDefaultInstance());

        String endpoint = FreePorts.pairs(1).get(0);
        try (RaftPort ofNode =
                new RaftPort("shop", "127.0.0.1:" + (Endpoints.port(endpoint) + 1), NodeTransport.PLAIN_TEXT, false)) {
            ofNode.listen("");
            assertThatThrownBy(() -> call(caller, endpoint))
                    .hasMessageContaining("this is cluster \"shop\", not \"shop (elastic)\"");
        }
    }

    @Test
    @Tag("slow")
    void aCallBetweenInstancesWhoseSecretsDifferNamesTheVariable() throws Exception {
        Place plain = new Place();
        settings.put("tls.secret", ClusterSecret.create("shop").text());
        Place one = new Place();
        settings.put("tls.secret", ClusterSecret.create("shop").text());
        Place other = new Place();

        for (List<Place> pair : List.of(List.of(one, other), List.of(one, plain), List.of(plain, one))) {
            soon().untilAsserted(() -> assertThatThrownBy(() -> call(pair.get(0), pair.get(1).endpoint))
                    .hasMessageContaining("WHATNOT_SECRET"));
        }
    }

    private static InstanceResponse call(Place from, String to) throws Exception {
        return from.host
                .calls()
                .call(to, InstanceRequest.getDefaultInstance(), PATIENCE.toMillis())
                .get();
    }

    @Test
    void settingsOfOtherNodesAndUnusableAddressesAreRefused() {
        settings.putAll(Map.of("gossip.seeds", "127.0.0.1:1", "raft.log", "rocksdb"));
        assertThatThrownBy(() -> new Place("127.0.0.1:65535"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "needs the next one too",
                        "gossip.seeds is not for an elastic cluster",
                        "keeps its log in memory");
        assertThatThrownBy(() -> new Place("0.0.0.0:7400")).hasMessageContaining("nobody can connect to it");
    }

    @Test
    void aSettingWhoseLibraryIsMissingNamesTheArtifact() throws Exception {
        settings.putAll(Map.of("endpoint", "127.0.0.1:7400"));
        ClassLoader bare = ClassLoader.getPlatformClassLoader();
        OptionalLibraries.require(InstanceSettings.read(settings, folder), bare);

        settings.put("listen.http", "127.0.0.1:7402");
        NodeConfig withHttp = InstanceSettings.read(settings, folder);
        assertThatThrownBy(() -> OptionalLibraries.require(withHttp, bare))
                .hasMessageContainingAll("listen.http", "io.whatnot:whatnot-raft-node");
    }

    @Test
    void neitherLocksNorCachesNorMessagesCountAsData() throws Exception {
        Place one = new Place();
        one.lead(FIRST);
        Namespace app = one.connect().namespace("app");
        app.lease("/job").acquire();
        CoherentCache.in(app, "/caches/prices").build().invalidate(1);
        app.topic("/news/sport").publish(Value.of("goal"));
        assertThat(one.seat.hasData()).isFalse();
        await().until(() -> app.get("/news/sport/topic-message").isEmpty());
        assertThat(one.seat.hasData()).isFalse();

        app.put("/flag", Value.NONE);
        one.seat.seal();
        assertThat(one.seat.hasData()).isTrue();
    }
}
