package io.whatnot.core.testing.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The checkers accept small right histories, and find each kind of fault. */
class VerdictTest {
    private static final long SECOND = 1_000_000_000;
    private static final Key A = Key.of("/a");
    private static final Key B = Key.of("/b");
    private static final long LEASE = 7;
    private static final long NEXT_EPOCH = Revision.startOf(3);
    private static final Result UNKNOWN = new Result.Refused(ErrorCode.TIMEOUT, "unknown");

    private final Journal journal = new Journal();
    private long nanos;

    @BeforeEach
    void beginEmpty() {
        journal.timeline.listed(1, List.of());
    }

    @Test
    void aWriteWithoutAnAnswerMayTakeEffectLateOrNever() {
        write(put(A, "never", 0), UNKNOWN);
        KeyOperation.Put late = put(A, "late", 0);
        write(late, UNKNOWN);
        read("n1", Call.Kind.LINEARIZABLE, 0, 1, List.of());
        happens(2, late);
        read("n1", Call.Kind.LINEARIZABLE, 0, 2, keysAt(2));

        assertThat(broken()).isEmpty();
    }

    @Test
    void aWriteMustNotTakeEffectTwice() {
        KeyOperation.Put put = put(A, "x", 0);
        happens(2, put);
        happens(3, put);
        write(put, UNKNOWN);

        assertThat(broken()).containsExactly(CallChecker.ONCE);
    }

    @Test
    void aRefusedWriteMustNotTakeEffect() {
        KeyOperation.Put put = put(A, "x", 0);
        happens(2, put);
        write(put, new Result.Refused(ErrorCode.UNAVAILABLE, "no leader"));

        assertThat(broken()).containsExactly(CallChecker.ONCE);
    }

    @Test
    void anAcknowledgedWriteMustTakeEffect() {
        write(put(A, "x", 0), new Result.Keyed(2, new KeyResult.Stored(2, null)));
        journal.timeline.reached(2, List.of());

        assertThat(broken()).containsExactly(CallChecker.LINEARIZABLE);
    }

    @Test
    void aWriteMustNotBeSeenBeforeItsStart() {
        KeyOperation.Put put = put(A, "x", 0);
        happens(2, put);
        read("n1", Call.Kind.LINEARIZABLE, 0, 2, keysAt(2));
        write(put, UNKNOWN);

        assertThat(broken()).containsExactly(CallChecker.LINEARIZABLE);
    }

    @Test
    void onlyASerializableReadOnAnotherNodeMayBeStale() {
        stored(2, A, 0);
        read("n2", Call.Kind.SERIALIZABLE, 0, 1, List.of());
        assertThat(broken()).isEmpty();

        read("n1", Call.Kind.SERIALIZABLE, 0, 1, List.of());
        assertThat(broken()).containsExactly(CallChecker.NOT_BEHIND);

        read("n2", Call.Kind.LINEARIZABLE, 0, 1, List.of());
        assertThat(broken()).containsExactly(CallChecker.NOT_BEHIND, CallChecker.LINEARIZABLE);
    }

    @Test
    void aReadOfAnOldRevisionHasItsKeysAndTheirCount() {
        stored(2, A, 0);
        stored(3, B, 0);
        read("n1", Call.Kind.LINEARIZABLE, 2, 3, keysAt(2));
        assertThat(broken()).isEmpty();

        call(
                "n1",
                Call.Kind.LINEARIZABLE,
                null,
                get(2),
                new Result.Keyed(3, new KeyResult.Found(3, keysAt(2), 2, false)));
        assertThat(broken()).containsExactly(CallChecker.LINEARIZABLE);
    }

    @Test
    void aRevisionIsCompactedOnlyAtTheRequestOfAClient() {
        stored(2, A, 0);
        call("n1", Call.Kind.LINEARIZABLE, null, get(1), new Result.Keyed(0, KeyResult.Problem.COMPACTED));
        watch(1, true, new WatchNews.Compacted(2));
        stored(3, A, 0);
        assertThat(broken()).containsExactlyInAnyOrder(CallChecker.LINEARIZABLE, KeyWatchChecker.COMPLETE);

        KeyCommand compact = new KeyCommand.Compact(KeyWay.NAMESPACE, "", 2);
        journal.calls.add(new Call("n1", Call.Kind.LINEARIZABLE, compact, null, 0, 1, UNKNOWN));
        assertThat(broken()).isEmpty();
    }

    @Test
    void aWatchHasExactlyTheChangesUpToEachRevision() {
        KeyOperation both = new KeyOperation.Branch(List.of(), List.of(put(A, "x", 0), put(B, "y", 0)), List.of());
        write(both, UNKNOWN);
        happens(2, both);
        stored(4, A, 0);
        List<KeyEvent> all = journal.timeline.events(1, 4);
        KeyEvent last = all.get(2);

        assertThat(brokenBy(reached(3, all.get(0), all.get(1)), reached(4, last), reached(4)))
                .isEmpty();
        List<List<WatchNews>> wrong = List.of(
                List.of(reached(4, last)),
                List.of(reached(2, all.get(0)), reached(4, all.get(1), last)),
                List.of(reached(2, all.get(1), all.get(0))),
                List.of(reached(2), reached(4, all.get(0), all.get(1), last)),
                List.of(new WatchNews.Reached(4, all), reached(4, last)),
                List.of(new WatchNews.Reached(4, all), reached(3)),
                List.of(reached(4, all.get(0), all.get(1), last.withoutPrevious())),
                List.of(new WatchNews.Reached(NEXT_EPOCH, all)));
        assertThat(wrong)
                .allSatisfy(told ->
                        assertThat(brokenBy(told.toArray(WatchNews[]::new))).containsExactly(KeyWatchChecker.COMPLETE));
    }

    @Test
    void aNewWatchBeginsAtWhatItsNodeHasAnswered() {
        stored(2, A, 0);
        watch(0, false, new WatchNews.Created(1));

        assertThat(broken()).containsExactly(CallChecker.NOT_BEHIND);
    }

    @Test
    void aLeaseMayEndAfterItsTtl() {
        granted();
        stored(2, A, LEASE);
        nanos += 2 * SECOND;
        happens(3, new KeyOperation.Delete(KeyRange.ALL, false));
        stored(4, B, 0);
        stored(5, B, 0);

        assertThat(broken()).isEmpty();
    }

    @Test
    void aLeaseEndsEarlyOnlyByARevoke() {
        granted();
        stored(2, A, LEASE);
        happens(3, new KeyOperation.Delete(KeyRange.ALL, false));
        stored(4, B, 0);
        stored(5, B, 0);
        assertThat(broken()).containsExactly(KeyLeaseChecker.LASTS);

        KeyCommand revoke = new KeyCommand.Revoke(KeyWay.NAMESPACE, "", LEASE);
        journal.calls.add(new Call("n1", Call.Kind.LINEARIZABLE, revoke, null, 0, 1, UNKNOWN));
        assertThat(broken()).isEmpty();
    }

    @Test
    void theKeysOfALeaseGoTogether() {
        granted();
        stored(2, A, LEASE);
        stored(3, B, LEASE);
        nanos += 2 * SECOND;
        happens(4, new KeyOperation.Delete(KeyRange.of(A), false));

        assertThat(broken()).containsExactly(KeyLeaseChecker.ENDS);
    }

    @Test
    void aLeaseThatHasEndedNeverReturns() {
        granted();
        nanos += 2 * SECOND;
        keptAlive(1, 0);
        keptAlive(1, 2);

        assertThat(broken()).contains(KeyLeaseChecker.ENDS);
    }

    @Test
    void aNewEpochMayEndALeaseEarlyAndMustEndIt() {
        granted();
        stored(2, A, LEASE);
        keptAlive(NEXT_EPOCH, 0);
        assertThat(broken()).isEmpty();

        journal.timeline.listed(NEXT_EPOCH, keysAt(2));
        assertThat(broken()).containsExactly(KeyLeaseChecker.EPOCH);
    }

    @Test
    void holdersFollowEachOther() {
        journal.holds.add(new Journal.Hold("c1", 1, 10));
        journal.holds.add(new Journal.Hold("c2", 10, 20));
        assertThat(broken()).isEmpty();

        journal.holds.add(new Journal.Hold("c3", 15, 16));
        assertThat(broken()).containsExactly(KeyLeaseChecker.EXCLUDES);
    }

    @Test
    void aNativeLockStopsTheWritesBelowItsPath() {
        journal.freezes.add(new Journal.Freeze(3, 6));
        stored(2, Key.of("/frozen/0"), 0);
        stored(4, A, 0);
        assertThat(broken()).isEmpty();

        stored(5, Key.of("/frozen/0"), 0);
        assertThat(broken()).containsExactly(CallChecker.LOCKED);
    }

    private List<String> broken() {
        List<String> broken = new ArrayList<>();
        Verdict.of(journal, (guarantee, words) -> broken.add(guarantee));
        return broken;
    }

    private List<String> brokenBy(WatchNews... told) {
        journal.watches.clear();
        watch(2, true, told);
        return broken();
    }

    private static KeyOperation.Put put(Key key, String value, long lease) {
        return KeyOperation.Put.of(key, Value.of(value), lease);
    }

    private static KeyOperation.Get get(long revision) {
        return new KeyOperation.Get(
                KeyRange.ALL,
                revision,
                0,
                KeyOperation.Order.BY_KEY,
                KeyOperation.Content.ALL,
                KeyOperation.Bounds.NONE);
    }

    private static WatchNews reached(long revision, KeyEvent... events) {
        return new WatchNews.Reached(revision, List.of(events));
    }

    private List<KeyRecord> keysAt(long revision) {
        return Objects.requireNonNull(journal.timeline.keysAt(revision));
    }

    private void happens(long revision, KeyOperation operation) {
        KeyModel model = new KeyModel(keysAt(journal.timeline.end()), revision);
        model.run(operation);
        journal.timeline.reached(revision, model.events());
    }

    private void stored(long revision, Key key, long lease) {
        KeyOperation.Put put = put(key, "at " + revision, lease);
        happens(revision, put);
        write(put, new Result.Keyed(revision, new KeyResult.Stored(revision, null)));
    }

    private void granted() {
        KeyCommand grant = new KeyCommand.Grant(KeyWay.NAMESPACE, "", LEASE, 2);
        call("n1", Call.Kind.LINEARIZABLE, grant, null, new Result.Keyed(1, new KeyResult.Alive(LEASE, 2)));
    }

    private void keptAlive(long revision, long ttlSeconds) {
        KeyCommand keepAlive = new KeyCommand.KeepAlive(KeyWay.NAMESPACE, "", LEASE);
        Result result = new Result.Keyed(revision, new KeyResult.Alive(LEASE, ttlSeconds));
        call("n1", Call.Kind.LINEARIZABLE, keepAlive, null, result);
    }

    private void write(KeyOperation operation, Result result) {
        call("n1", Call.Kind.LINEARIZABLE, new KeyCommand.Write(KeyWay.NAMESPACE, "", operation), operation, result);
    }

    private void read(String node, Call.Kind kind, long at, long revision, List<KeyRecord> keys) {
        call(node, kind, null, get(at), new Result.Keyed(revision, new KeyResult.Found(0, keys, keys.size(), false)));
    }

    private void call(
            String node,
            Call.Kind kind,
            @Nullable KeyCommand command,
            @Nullable KeyOperation operation,
            Result result) {
        journal.calls.add(new Call(node, kind, command, operation, ++nanos, ++nanos, result));
    }

    private void watch(long start, boolean wantsPrevious, WatchNews... told) {
        KeyWatchRequest request = new KeyWatchRequest(0, KeyRange.ALL, start, true, true, wantsPrevious, false, false);
        Journal.Watch watch = new Journal.Watch("n1", request, ++nanos, new ArrayList<>());
        for (WatchNews news : told) {
            watch.told().add(new Journal.Told(++nanos, news));
        }
        journal.watches.add(watch);
    }
}
