package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.MarkedCommit;
import io.whatnot.client.internal.coherence.Update;
import io.whatnot.client.internal.coherence.WriteSet;
import io.whatnot.core.model.CacheKeys;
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

/** A coherent cache whose node answers no polls, in orders of events that only a scripted cluster gives. */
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
        return Coherence.of(namespace, "/products", 1_000, Duration.ofSeconds(3), cluster.clock::nanoTime);
    }

    private Entry<String> load(KeyHash key) {
        cluster.await(reader.subscribe());
        return Objects.requireNonNull(reader.<String>beginLoad(key, null)).fill("old");
    }

    private Update write(KeyHash key) {
        return writer.update(CacheKeys.of(key.asKey()), "writer-" + ++writes, Duration.ofMinutes(1));
    }

    private CompletableFuture<Void> invalidate(KeyHash key) {
        return new WriteSet()
                .add(writer, CacheKeys.of(key.asKey()))
                .invalidate("writer-" + ++writes, Duration.ofMinutes(1));
    }

    @Test
    void aWriteThatTheClusterHasForgottenStillCounts() {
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
    void aWriteInAnotherClusterStillCounts() {
        Entry<String> entry = load(KEY);
        cluster.await(invalidate(KEY));

        cluster.createAnew(99);
        cluster.clock.passMillis(20_000);

        assertThat(load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isCurrent()).isFalse();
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
    void aWriterThatDeletesTheNotesAfterItsLeaseHasEndedBeginsAgain() throws InterruptedException {
        List<FakeCall> held = new ArrayList<>();
        node.next(FakeCall.of(Transaction.class), held::add);
        CompletableFuture<Void> invalidated = invalidate(KEY);
        client.admin().revoke(cluster.leases().get(0));
        Entry<String> entry = load(KEY);
        assertThat(entry.isCurrent()).isTrue();

        held.get(0).carryOutAndAnswer();

        cluster.await(invalidated);
        load(NEIGHBOUR);
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void belowLevel12NothingIsCoveredAndReadsSoonStopAsking() throws InterruptedException {
        FakeCluster old = new FakeCluster("a:1").at(11);
        old.node("a:1").sendsEmptyStates();
        NamespaceManager own = old.client();
        Coherence cache = Coherence.of(own.namespace("shop"), "/p", 1, Duration.ofSeconds(3), old.clock::nanoTime);
        for (int read = 0; read < 1_000; read++) {
            assertThat(cache.subscribe()).isCompleted();
            assertThat(cache.beginLoad(KEY, null)).isNull();
            old.clock.passMillis(1);
        }

        assertThat(old.node("a:1").calls(FakeCall.aCommand())).hasSizeLessThan(20);
        assertThat(own.health().toString()).contains("stores nothing", "feature level 12");
        assertThat(new WriteSet().add(cache, CacheKeys.of(KEY.asKey())).invalidate("writer", Duration.ofMinutes(1)))
                .isCompleted();
        old.client().admin().raiseLevel(FeatureLevel.NEWEST);
        old.clock.passMillis(16_000); // the refusal counts for 10 s, and a pause lasts up to 5 s
        assertThat(own.health().isHealthy()).isTrue();
        cache.subscribe();
        assertThat(cache.beginLoad(KEY, null)).isNotNull();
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
        assertThat(entry.isCurrent()).isFalse();
        assertThat(reader.beginLoad(KEY, null)).isNull();
        cluster.clock.passMillis(1_000);
        assertThat(load(KEY).isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void aReaderThatLosesTheRightToWatchStoresNothingUntilItHasItAgain() {
        Entry<String> entry = load(KEY);

        node.watch().ended(ErrorCode.PERMISSION_DENIED);

        assertThat(entry.isCurrent()).isFalse();
        assertThat(reader.beginLoad(KEY, null)).isNull();
        cluster.clock.passMillis(61_000);
        assertThat(load(KEY).isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void aProcessDropsItsOwnEntryAlthoughItsInvalidationIsRefused() {
        Entry<String> entry = load(KEY);
        node.next(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        assertThat(new WriteSet().add(reader, CacheKeys.of(KEY.asKey())).invalidate("writer", Duration.ofMinutes(1)))
                .isCompletedExceptionally();
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aCacheThatReliesOnMarksStoresNothingWithANodeThatTellsOfNone() {
        reader.requireMarks();
        cluster.await(reader.subscribe());
        MarkedCommit mark = writer.mark(CacheKeys.of(KEY.asKey()), List.of(KEY.asGroup()), false);
        cluster.await(mark.ready());
        cluster.await(reader.subscribe());
        cluster.clock.passMillis(1_000);

        assertThat(reader.beginLoad(KEY, null)).isNull();
        assertThat(mark.release()).isCompleted();
    }
}
