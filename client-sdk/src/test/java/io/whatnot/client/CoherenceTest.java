package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.Writing;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The protocol of a coherent cache, in orders of events that only a scripted cluster gives. */
final class CoherenceTest extends CachingClients {
    private static final KeyHash KEY = new KeyHash(7, 1);
    private static final KeyHash NEIGHBOUR = new KeyHash(7, 2);

    private int writes;
    private final Coherence reader = coherence(ns);
    private final Coherence writer = coherence(others);

    CoherenceTest() {
        node.sendsEmptyStates();
    }

    private Coherence coherence(Namespace namespace) {
        return new Coherence(namespace, "/products", 1_000, cluster.clock::nanoTime, new Coherence.Listener() {});
    }

    private Entry<String> load(KeyHash key) {
        assertThat(cluster.await(reader.cover(key).done())).isTrue();
        return Objects.requireNonNull(reader.<String>beginLoad(key)).fill("old");
    }

    private Writing.Update write(KeyHash key) {
        return writer.writing().update(List.of(key), "writer-" + ++writes, Duration.ofMinutes(1));
    }

    private CompletableFuture<Void> invalidate(KeyHash key) {
        return writer.writing().invalidate(List.of(key), "writer-" + ++writes, Duration.ofMinutes(1));
    }

    @Test
    void notesThatFellBackToWhatTheReaderKnowsProveNothingInANewEpoch() {
        Entry<String> entry = load(KEY);
        State beforeTheWrite = cluster.state();
        cluster.await(invalidate(KEY));

        cluster.fallBackTo(beforeTheWrite);
        cluster.reform(7, 10_000);
        node.hint("a:1");
        cluster.clock.passMillis(20_000);

        assertThat(load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void theNotesOfAnotherClusterProveNothing() {
        Entry<String> entry = load(KEY);
        cluster.await(invalidate(KEY));

        cluster.createAnew(99);
        cluster.clock.passMillis(20_000);

        assertThat(load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void notesThatWereReadDuringAWriteBeginNoTerm() {
        List<FakeCall> held = new ArrayList<>();
        node.next(FakeCall.of(Transaction.class), held::add);
        CompletableFuture<Boolean> covered = reader.cover(KEY).done();
        cluster.await(write(KEY).ready());

        held.get(0).carryOutAndAnswer();

        assertThat(covered).isCompletedWithValue(false);
        assertThat(reader.beginLoad(KEY)).isNull();
    }

    @Test
    void aWriterThatDiesAfterItsChangeHasInvalidatedItsKey() {
        Entry<String> entry = load(KEY);
        LeaseContext lease = cluster.await(write(KEY).ready());

        cluster.endSession(lease.id().session());

        assertThat(load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void aWriterWhoseNoteArrivesAfterItsLeaseHasEndedBeginsAgain() throws InterruptedException {
        Entry<String> entry = load(KEY);
        List<FakeCall> held = new ArrayList<>();
        node.next(FakeCall.of(ElementCommand.Put.class), held::add);
        CompletableFuture<Void> invalidated = invalidate(KEY);
        client.admin().revoke(cluster.leases().get(0));
        load(NEIGHBOUR);
        assertThat(entry.isCurrent()).isTrue();

        held.get(0).carryOutAndAnswer();

        cluster.await(invalidated);
        load(NEIGHBOUR);
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aReaderThatMayNotReadTheNotesKeepsEntriesUntilAnyWriteOfTheStripe() {
        node.every(FakeCall.of(Transaction.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        Entry<String> entry = load(KEY);
        assertThat(entry.isCurrent()).isTrue();

        cluster.await(invalidate(NEIGHBOUR));

        assertThat(load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void belowLevel12NothingIsCoveredAndReadsSoonStopAsking() throws InterruptedException {
        FakeCluster old = new FakeCluster("a:1").at(11);
        old.node("a:1").sendsEmptyStates();
        Coherence cache = new Coherence(
                old.client().namespace("shop"), "/p", 1, old.clock::nanoTime, new Coherence.Listener() {});

        for (int read = 0; read < 1_000; read++) {
            assertThat(cache.cover(KEY).done()).isCompletedWithValue(false);
            old.clock.passMillis(1);
        }

        assertThat(old.node("a:1").calls(FakeCall.aCommand())).hasSizeLessThan(20);
        assertThat(cache.writing().invalidate(List.of(KEY), "writer", Duration.ofMinutes(1)))
                .isCompleted();
        old.client().admin().raiseLevel(FeatureLevel.NEWEST);
        old.clock.passMillis(11_000);
        assertThat(cache.cover(KEY).done()).isCompletedWithValue(true);
    }

    @Test
    void aReaderThatHasMissedEventsOfTheWritersDropsItsEntries() {
        Entry<String> entry = load(KEY);
        node.watch().ended(ErrorCode.COMPACTED);
        cluster.clock.passMillis(1_000);
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void aReaderWhoseWatchIsRefusedStoresNothingUntilItHasOne() {
        Entry<String> entry = load(KEY);
        node.watch().ended(ErrorCode.NO_SUCH_NAMESPACE);
        assertThat(entry.isOutdated()).isTrue();
        assertThat(reader.beginLoad(KEY)).isNull();
        cluster.clock.passMillis(1_000);
        assertThat(load(KEY).isCurrent()).isTrue();
    }

    @Test
    void aReaderThatLosesTheRightToWatchStoresNothingUntilItHasItAgain() {
        Entry<String> entry = load(KEY);

        node.watch().ended(ErrorCode.PERMISSION_DENIED);

        assertThat(entry.isOutdated()).isTrue();
        assertThat(reader.beginLoad(KEY)).isNull();
        cluster.clock.passMillis(61_000);
        assertThat(load(KEY).isCurrent()).isTrue();
    }

    @Test
    void aProcessDropsItsOwnEntryAlthoughItsInvalidationIsRefused() {
        Entry<String> entry = load(KEY);
        node.next(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        assertThat(reader.writing().invalidate(List.of(KEY), "writer", Duration.ofMinutes(1)))
                .isCompletedExceptionally();
        assertThat(entry.isCurrent()).isFalse();
    }
}
