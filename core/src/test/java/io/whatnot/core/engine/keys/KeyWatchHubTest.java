package io.whatnot.core.engine.keys;

import static io.whatnot.core.engine.keys.WatchedKeys.NAMESPACE;
import static io.whatnot.core.engine.keys.WatchedKeys.compact;
import static io.whatnot.core.engine.keys.WatchedKeys.delete;
import static io.whatnot.core.engine.keys.WatchedKeys.key;
import static io.whatnot.core.engine.keys.WatchedKeys.prefix;
import static io.whatnot.core.engine.keys.WatchedKeys.put;
import static io.whatnot.core.engine.keys.WatchedKeys.putting;
import static io.whatnot.core.engine.keys.WatchedKeys.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.state.Client;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a stream of key watches hears. {@link RecordingSink} explains the lines. */
final class KeyWatchHubTest {
    private WatchedKeys node = new WatchedKeys();

    // ---- calls

    @Test
    void idsCountFromZeroAndLeaveOutChosenOnes() {
        RecordingSink client = node.open();
        client.stream.create(withId(1));
        client.stream.create(withId(0));
        client.stream.create(withId(1));
        client.stream.create(KeyWatchRequest.of(new KeyRange(Key.of("b"), Key.of("a")), 0));
        client.stream.create(withId(0));
        client.stream.cancel(7);
        client.stream.cancel(0);
        client.stream.create(withId(0));

        assertThat(client.read())
                .containsExactly(
                        "1 created @1",
                        "0 created @1",
                        "DUPLICATE_ID @1",
                        "EMPTY_RANGE @1",
                        "2 created @1",
                        "0 cancelled @1",
                        "3 created @1");
        assertThat(node.hub.watchCount()).isEqualTo(3);
    }

    @Test
    void aCallWaitsForTheRevisionThatTheNodeHasTold() {
        node.told.note(2);
        RecordingSink client = node.open();
        client.stream.create(withId(0));
        client.stream.requestProgress();
        assertThat(client.read()).isEmpty();

        node.apply(put("a"));

        assertThat(client.read()).containsExactly("0 created @2", "-1 progress @2");
    }

    @Test
    void aStreamEndsIfItsNodeDoesNotCatchUp() {
        node.obstacle = new Result.Refused(ErrorCode.UNAVAILABLE, "behind");
        RecordingSink early = node.watching(key("a"));
        node.pass(3_000);
        RecordingSink late = node.watching(key("a"));
        node.pass(KeyWatchHub.WAIT_MILLIS_MAX - 3_000);
        node.obstacle = null;
        node.pass(500);

        assertThat(early.read()).containsExactly("UNAVAILABLE: behind");
        assertThat(late.read()).containsExactly("0 created @1");
    }

    @Test
    void aClosedStreamLeavesNoWatchAndNoTimer() {
        RecordingSink client = node.watching(key("a"));
        client.stream.close();
        node.apply(put("a"));
        node.pass(500);

        assertThat(client.read()).isEmpty();
        assertThat(node.hub.watchCount()).isZero();
        assertThat(node.clock.pending()).isZero();
        node.apply(put("a"));
        assertThat(node.thread.pending()).isZero();
    }

    // ---- changes

    @Test
    void allNewRevisionsComeAtOnceAndEqualWatchesShareThem() {
        RecordingSink one = node.watching(prefix("a"));
        RecordingSink other = node.watching(prefix("a"));
        node.apply(put("a2"), put("b"));
        node.apply(put("a1"), delete(KeyRange.ALL), put("c"));

        assertThat(one.read()).containsExactly("0 +a2:2 +a1:4 -a1:5 -a2:5 @6");
        assertThat(other.parts.get(0)).isSameAs(one.parts.get(0));
    }

    @Test
    void aWatchThatIsALittleBehindSharesTheChangesToo() {
        RecordingSink fast = node.watching(key("a"));
        RecordingSink slow = node.watching(key("a")).takes(0);
        node.apply(put("a"));
        assertThat(fast.read()).containsExactly("0 +a:2 @2");

        assertThat(slow.takesAll().read()).containsExactly("0 +a:2 @2");
        assertThat(slow.parts.get(0).get(0)).isSameAs(fast.parts.get(0).get(0));
    }

    @Test
    void aResponseStaysBelowAMebibyteUnlessOneRevisionIsLarger() {
        RecordingSink plain = node.watching(KeyRange.ALL);
        RecordingSink withPrevious = node.open();
        withPrevious.stream.create(new KeyWatchRequest(0, KeyRange.ALL, 0, true, true, true, false, false));
        withPrevious.read();

        node.apply(
                put("a", 400_000), put("a", 400_000), together(putting("b", 600_000), putting("c", 600_000)), put("d"));

        assertThat(plain.read()).containsExactly("0 +a:2 +a:3 @3", "0 +b:4 +c:4 @4", "0 +d:5 @5");
        assertThat(withPrevious.read()).containsExactly("0 +a:2 @2", "0 +a:3 @3", "0 +b:4 +c:4 @4", "0 +d:5 @5");
    }

    @Test
    void aWatchFromTheFutureHearsNothingUntilThen() {
        RecordingSink client = node.open();
        client.stream.create(new KeyWatchRequest(0, key("a"), 3, true, true, false, true, false));
        node.apply(put("a"));
        client.stream.requestProgress();
        node.pass(KeyWatchHub.PROGRESS_MILLIS);
        assertThat(client.read()).containsExactly("0 created @2");

        node.apply(put("a"));
        client.stream.requestProgress();

        assertThat(client.read()).containsExactly("0 +a:3 @3", "-1 progress @3");
    }

    // ---- progress

    @Test
    void progressWaitsForTheWatchesThatAreBehind() {
        IntStream.range(0, 3).forEach(i -> node.apply(put("a")));
        RecordingSink client = node.open();
        client.stream.requestProgress(); // without a watch, there is no answer
        client.stream.create(KeyWatchRequest.of(key("a"), 3));
        client.stream.requestProgress();

        assertThat(client.read()).containsExactly("0 created @4", "0 +a:3 +a:4 @4", "-1 progress @4");
    }

    @Test
    void aQuietWatchHearsOfProgressIfItWantsTo() {
        RecordingSink client = node.open();
        client.stream.create(new KeyWatchRequest(0, key("busy"), 0, true, true, false, true, false));
        client.stream.create(new KeyWatchRequest(0, key("quiet"), 0, true, true, false, true, false));
        client.stream.create(KeyWatchRequest.of(key("quiet"), 0));
        client.read();
        node.apply(put("busy"));

        node.pass(KeyWatchHub.PROGRESS_MILLIS);
        assertThat(client.read()).containsExactly("0 +busy:2 @2", "1 progress @2");
        node.pass(KeyWatchHub.PROGRESS_MILLIS);
        assertThat(client.read()).containsExactly("0 progress @2", "1 progress @2");
    }

    @Test
    void aWatchFromTheNextRevisionHearsOfProgressOnlyOnceThatRevisionExists() {
        RecordingSink client = node.open();
        client.stream.create(new KeyWatchRequest(0, key("quiet"), 2, true, true, false, true, false));
        client.read();

        node.pass(KeyWatchHub.PROGRESS_MILLIS);
        assertThat(client.read()).isEmpty();
        node.apply(put("other"));
        node.pass(KeyWatchHub.PROGRESS_MILLIS);
        assertThat(client.read()).containsExactly("0 progress @2");
    }

    @Test
    void aWatchThatIsBehindHearsOfNoProgress() {
        RecordingSink client = node.open();
        client.stream.create(new KeyWatchRequest(0, key("a"), 0, true, true, false, true, false));
        client.stream.create(KeyWatchRequest.of(key("b"), 0));
        client.read();
        client.takes(0);
        node.apply(put("a"));
        client.read();
        node.apply(put("b"));
        node.pass(KeyWatchHub.PROGRESS_MILLIS);

        assertThat(client.takesAll().read()).containsExactlyInAnyOrder("0 +a:2 @3", "1 +b:3 @3");
    }

    // ---- compaction

    @Test
    void aCompactedWatchKeepsItsIdUntilItIsCancelled() {
        node.apply(put("a"), put("a"), compact(3));
        RecordingSink client = node.open();
        client.stream.create(KeyWatchRequest.of(key("a"), 2));
        client.stream.create(KeyWatchRequest.of(key("a"), 3));
        assertThat(client.read()).containsExactly("0 created @3", "0 compacted @3", "1 created @3", "1 +a:3 @3");

        client.stream.requestProgress();
        client.stream.cancel(0);
        client.stream.requestProgress();

        assertThat(client.read()).containsExactly("0 cancelled @3", "-1 progress @3");
    }

    @Test
    void onlyTheWatchThatHasMissedChangesIsCompacted() {
        RecordingSink stalled = node.watching(key("a"));
        stalled.stream.create(KeyWatchRequest.of(key("quiet"), 0));
        stalled.read();
        stalled.takes(0);
        RecordingSink reading = node.watching(key("a"));
        for (long bytes = 0; bytes <= RecentChanges.BYTES_MAX; bytes += 1_000_000) {
            node.apply(put("a", 1_000_000));
        }
        long oldest = node.apply(compact(node.machine.revision()));
        assertThat(reading.read()).hasSize(5).noneMatch(line -> line.contains("compacted"));

        node.apply(put("quiet"));

        assertThat(stalled.takesAll().read()).containsExactly("1 +quiet:7 @7", "0 compacted @" + oldest);
    }

    @Test
    void aLiveWatchGetsWhatItsOwnEntryPushesOutOfTheHistory() {
        node.machine.open("admin").send(settings(new AdminCommand.Setting("eventsMax", 100)));
        node.apply(IntStream.range(0, 200).mapToObj(i -> put("k" + i)).toArray(Command[]::new));
        RecordingSink quiet = node.watching(key("quiet"));
        RecordingSink busy = node.watching(key("k7"));
        long deleted = node.machine.revision() + 1;

        node.apply(delete(prefix("k")), put("other"), compact(deleted + 1));

        assertThat(busy.read()).containsExactly("0 -k7:" + deleted + " @" + (deleted + 1));
        assertThat(quiet.read()).isEmpty();
    }

    @Test
    void afterASnapshotWatchesGoOnAsFarAsItsHistoryAllows() {
        RecordingSink client = node.watching(key("a"));
        node.bySnapshot(() -> node.apply(put("a"), put("b")));
        node.apply(put("a"));
        assertThat(client.read()).containsExactly("0 +a:2 +a:4 @4");

        node.bySnapshot(() -> node.apply(put("a"), put("b"), compact(6)));

        assertThat(client.read()).containsExactly("0 compacted @6");
    }

    // ---- ends of streams

    @Test
    void aDroppedNamespaceEndsTheStreamEvenIfItIsCreatedAgainAtOnce() {
        Client admin = node.machine.open("admin");
        RecordingSink client = node.watching(key("a"));
        admin.send(new AdminCommand.DropNamespace(NAMESPACE));
        node.apply(new KeyCommand.Create(NAMESPACE), put("a"));

        assertThat(client.read()).singleElement().asString().startsWith("UNAVAILABLE: namespace etcd was dropped");
    }

    @Test
    void aNewEpochEndsTheStreamsAndNoneOpensDuringTheRecovery() {
        RecordingSink client = node.watching(key("a"));
        node.machine.reform(7, 1_000);
        assertThat(client.read()).singleElement().asString().startsWith("RECOVERING: the cluster lost its state");
        assertThat(node.open().read()).singleElement().asString().startsWith("RECOVERING");
        node.machine.pass(60_000);

        RecordingSink later = node.watching(key("a"));
        node.bySnapshot(() -> {
            node.machine.reform(8, 1_000);
            node.machine.pass(60_000);
        });

        assertThat(later.read()).singleElement().asString().startsWith("UNAVAILABLE: the cluster lost its state");
    }

    @Test
    void aStreamThatNeedsALeaderEndsAfterThreeElectionsWithoutOne() {
        RecordingSink needy = node.open(Peer.HERE, true);
        RecordingSink patient = node.watching(key("a"));
        node.hub.leaderIsKnown(false);
        node.pass(2 * WatchedKeys.ELECTION_MILLIS);
        node.hub.leaderIsKnown(true);
        node.hub.leaderIsKnown(false);
        node.pass(2 * WatchedKeys.ELECTION_MILLIS);
        node.hub.leaderIsKnown(false);
        assertThat(needy.read()).isEmpty();
        assertThat(node.open(Peer.HERE, true).read()).containsExactly("UNAVAILABLE: " + KeyService.NO_LEADER.message());

        node.pass(WatchedKeys.ELECTION_MILLIS);

        assertThat(needy.read()).containsExactly("UNAVAILABLE: " + KeyService.NO_LEADER.message());
        assertThat(patient.read()).isEmpty();
    }

    @Test
    void aNodeThatStopsEndsItsStreams() {
        RecordingSink client = node.watching(key("a"));
        node.hub.close();

        assertThat(client.read()).containsExactly("UNAVAILABLE: this node is stopping; use another one");
    }

    @Test
    void aSinkThatThrowsEndsOnlyItsOwnStream() {
        RecordingSink broken = node.watching(key("a"));
        RecordingSink sound = node.watching(key("a"));
        broken.fails = true;
        node.apply(put("a"));

        assertThat(sound.read()).containsExactly("0 +a:2 @2");
        assertThat(broken.read()).singleElement().asString().startsWith("UNAVAILABLE: the watches failed");
        assertThat(node.hub.watchCount()).isOne();
    }

    // ---- access

    @Test
    void aWatchNeedsTheRightOnAllOfItsRangeForAsLongAsItRuns() {
        Client root = node.machine.controlAccess("root").openAs("root").in(NAMESPACE);
        root.allow("team", "/a", Right.WATCH);
        root.grant("ann", "team");
        RecordingSink ann = node.open(Peer.ofUser("ann"), false);
        ann.stream.create(KeyWatchRequest.of(prefix("/a"), 0)); // includes /ab
        ann.stream.create(KeyWatchRequest.of(prefix("/a/"), 0));
        ann.stream.create(KeyWatchRequest.of(key("/a/open"), 0));
        long now = node.machine.revision();
        assertThat(ann.read()).containsExactly("PERMISSION_DENIED @" + now, "0 created @" + now, "1 created @" + now);

        root.deny("team", "/a/secret", Right.WATCH);
        node.apply(put("/a/secret"), put("/a/open"));

        assertThat(ann.read())
                .containsExactly(
                        "0 cancelled @" + now + ": user \"ann\" may not watch the keys from /a/ up to /a0 in namespace"
                                + " etcd; ask an administrator of the cluster",
                        "1 +/a/open:" + (now + 3) + " @" + (now + 3));
    }

    @Test
    void aWatchThatBeganBeforeAccessControlEnds() {
        RecordingSink stranger = node.watching(key("a"));
        node.machine.controlAccess("root");
        node.apply(put("a"));

        assertThat(stranger.read()).singleElement().asString().startsWith("0 cancelled");
    }

    @Test
    void aStreamEndsWithItsToken() {
        Client root = node.machine.controlAccess("root", "ann").openAs("root");
        long since = node.machine
                .state()
                .access()
                .accounts()
                .iterator()
                .next()
                .value()
                .since();
        long until = node.clock.nanoTime() + 2_000_000_000L;
        RecordingSink expiring = node.open(new Peer(Origin.ELSEWHERE, "root", false, until, 0), false);
        RecordingSink ann = node.open(new Peer(Origin.ELSEWHERE, "ann", false, Peer.FOR_GOOD, since), false);
        node.pass(1_000);
        assertThat(expiring.read()).isEmpty();
        assertThat(ann.read()).isEmpty();

        root.send(new AccessCommand.RemoveUser("ann"));
        node.pass(1_500);

        assertThat(expiring.read()).singleElement().asString().startsWith("UNAUTHENTICATED: the token of user root");
        assertThat(ann.read()).singleElement().asString().startsWith("UNAUTHENTICATED: user ann was removed");
    }

    // ---- bounds and fairness

    @Test
    void aConnectionCannotTakeAllMemoryForWatches() {
        node = new WatchedKeys(1 << 20);
        RecordingSink greedy = node.open();
        RecordingSink second = node.open();

        assertThat(createLarge(greedy, 4))
                .containsExactly("0 created @1", "1 created @1", "2 created @1", "TOO_MANY @1");
        assertThat(createLarge(second, 2)).containsExactly("0 created @1", "TOO_MANY @1");
        greedy.stream.close();
        assertThat(createLarge(second, 1)).containsExactly("1 created @1");
    }

    private static List<String> createLarge(RecordingSink client, int count) {
        return IntStream.range(0, count)
                .boxed()
                .flatMap(i -> {
                    client.stream.create(KeyWatchRequest.of(key("k".repeat(120_000)), 0));
                    return client.read().stream();
                })
                .toList();
    }

    @Test
    void aStreamThatAsksAndNeverReadsEndsAndHarmsNoOther() {
        node = new WatchedKeys(1 << 20);
        RecordingSink deaf = node.watching(key("a")).takes(0);
        RecordingSink other = node.open();
        for (int i = 0; i < 10_000; i++) {
            deaf.stream.requestProgress();
        }
        other.stream.create(withId(0));

        assertThat(deaf.read()).singleElement().asString().startsWith("RESOURCE_EXHAUSTED: the watch stream has");
        for (int i = 0; i < 1_000; i++) {
            other.stream.requestProgress();
        }
        assertThat(other.read()).hasSize(1_001).endsWith("-1 progress @1");
    }

    @Test
    void aWatchThatIsFarBehindDelaysNeitherOtherStreamsNorItsOwn() {
        node.apply(IntStream.range(0, 8).mapToObj(i -> put("old", 900_000)).toArray(Command[]::new));
        node.apply(put("new"));
        RecordingSink live = node.watching(key("new"));
        RecordingSink client = node.open().takes(4);
        client.stream.create(KeyWatchRequest.of(key("old"), 1));
        client.stream.create(KeyWatchRequest.of(key("new"), 10));
        assertThat(client.read()).hasSize(4).contains("1 +new:10 @10");

        node.apply(put("new"));

        assertThat(live.read()).containsExactly("0 +new:11 @11");
        assertThat(client.takes(2).read()).contains("1 +new:11 @11");
    }

    @Test
    void aChangeForManyWatchesLetsOthersUseTheThread() {
        RecordingSink client = node.open();
        IntStream.range(0, 3_000).forEach(i -> client.stream.create(withId(0)));
        client.read();
        node.apply(put("a"));
        client.stream.requestProgress();
        int[] sentBefore = new int[1];
        node.thread.execute(() -> sentBefore[0] = client.lines.size());

        assertThat(client.read()).hasSize(3_001).endsWith("-1 progress @2");
        assertThat(sentBefore[0]).isBetween(1, 2_000);
    }

    /** With a comparison of each change and watch, this would take hours. */
    @Test
    @Tag("thorough")
    void aStreamHasAHundredThousandWatchesOfRanges() {
        int count = KeyWatchQuota.STREAM_WATCHES_MAX;
        RecordingSink client = node.open();
        IntStream.range(0, count / 2).forEach(i -> node.apply(put(i + "/old")));
        IntStream.rangeClosed(0, count).forEach(i -> client.stream.create(KeyWatchRequest.of(prefix(i + "/"), 1)));
        assertThat(client.read()).hasSize(count + 1 + count / 2).containsOnlyOnce("TOO_MANY @" + (count / 2 + 1));

        for (int i = 0; i < count; i++) {
            long revision = node.apply(put(i + "/new"));
            assertThat(client.read()).containsExactly(i + " +" + i + "/new:" + revision + " @" + revision);
        }
        client.stream.close();
        client.read();
        assertThat(node.hub.watchCount()).isZero();
    }

    private static KeyWatchRequest withId(long id) {
        return new KeyWatchRequest(id, key("a"), 0, true, true, false, false, false);
    }

    private static Command settings(AdminCommand.Setting setting) {
        return new AdminCommand.ChangeSettings(List.of(setting));
    }
}
