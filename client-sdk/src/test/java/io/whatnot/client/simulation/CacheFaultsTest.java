package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one process's trouble, or the cluster's, costs the coherent caches of the others. */
final class CacheFaultsTest extends CacheCluster {
    @Test
    void aFrozenReaderDelaysOneWriteByLessThanThreeSecondsAndOthersKeepTheirHits() {
        Entry<String> frozen = reader.load(KEY);
        Entry<String> kept = reader.load(NEIGHBOUR);
        Entry<String> healthy = writer.load(NEIGHBOUR);
        reader.process.stall(15_000 * MILLI);

        CompletableFuture<Void> write = writer.invalidate(KEY);
        assertThat(until(() -> write.isDone() || !healthy.isCurrent())).isLessThan(3_000);
        assertThat(write).isCompleted();
        assertThat(frozen.isCurrent()).isFalse();
        assertThat(await(writer.invalidate(OTHER))).isLessThan(100);

        until(kept::isCurrent); // in a new session
        assertThat(frozen.isCurrent()).isFalse();
    }

    @Test
    void aReaderThatFreezesTogetherWithTheLeaderDelaysAWriteByLessThanFiveSeconds() {
        Entry<String> frozen = reader.load(KEY);
        Entry<String> healthy = writer.load(OTHER);
        reader.process.stall(15_000 * MILLI);
        Objects.requireNonNull(cluster.leader()).stall(15_000 * MILLI);
        cluster.log().isolate(leader(), 15_000 * MILLI);

        assertThat(await(writer.invalidate(KEY))).isLessThan(5_000);
        assertThat(frozen.isCurrent()).isFalse();
        assertThat(healthy.isCurrent()).isTrue();
    }

    @Test
    void aLongTimeOutEndsWithTheSession() {
        Entry<String> entry =
                stored(Coherence.of(reader.shop, "/patient", 1, Duration.ofHours(1), reader.process::nanoTime), KEY);
        reader.process.stall(60_000 * MILLI);
        assertThat(await(new WriteSet()
                        .add(writer.cacheAt("/patient").writer, CacheKeys.ALL)
                        .invalidate(WAIT)))
                .isLessThan(11_000);
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aNewLeaderWaitsForAReaderThatOnlyItsPredecessorHasAnswered() {
        writer.load(OTHER);
        Entry<String> entry = reader.load(KEY);
        reader.process.stall(15_000 * MILLI);
        cluster.log().elect(0, true);
        await(writer.invalidate(KEY));
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aLeaderDiesBetweenTheEntryAndTheAcknowledgements() {
        writer.load(OTHER);
        Entry<String> entry = reader.load(KEY);
        Entry<String> kept = reader.load(NEIGHBOUR);
        cluster.names().forEach(node -> cluster.network().cut(node, "reader", 1_500 * MILLI));
        entries.clear();
        CompletableFuture<Void> write = writer.invalidate(KEY);
        until(() -> commands() == 1);
        cluster.kill(leader());

        await(write);
        assertThat(entry.isCurrent()).isFalse();
        until(kept::isCurrent);
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aDeposedLeaderCannotKeepAReaderServing() {
        Entry<String> entry = reader.load(KEY);
        String deposed = leader();
        cluster.names().stream()
                .filter(node -> !node.equals(deposed))
                .forEach(node -> cluster.network().cut("reader", node, 20_000 * MILLI));
        cluster.network().cut("writer", deposed, 20_000 * MILLI);
        cluster.log().isolate(deposed, 20_000 * MILLI);
        cluster.log().elect(0, true);

        await(writer.invalidate(KEY));
        for (int step = 0; step < 300; step++) {
            assertThat(entry.isCurrent()).isFalse();
            pass(100);
        }
    }

    @Test
    void aReaderThatPollsWithoutAcknowledgingDelaysAWriteOnlyByItsTimeOut() {
        Entry<String> entry = reader.load(KEY);
        long stuckAt = cluster.witness().state().revision();
        reader.wire.change = call -> call.toBuilder()
                .mergeCache(V1.CacheCall.newBuilder()
                        .setPoll(V1.PollCaches.newBuilder().setAfter(stuckAt).setNotice(0))
                        .build())
                .build();
        assertThat(await(writer.invalidate(KEY))).isBetween(2_500L, 3_000L);
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void heartbeatsAloneGiveNoRightToServe() {
        Entry<String> entry = reader.load(KEY);
        reader.wire.change = call -> call.toBuilder().setId(0).build(); // its answer finds no call
        pass(1_000);
        await(writer.invalidate(KEY));
        assertThat(entry.isCurrent()).isFalse();
        pass(20_000);
        assertThat(entry.isCurrent()).isFalse();
        assertThat(cluster.witness().state().locks().leaseCount()).isOne();
    }

    @Test
    void aCrashTwoSecondsAfterTheLastChangeEmptiesNoCache() {
        Entry<String> entry = reader.load(OTHER);
        await(writer.invalidate(KEY));
        pass(2_000);
        writer.die();
        pass(15_000);
        assertThat(entry.isCurrent()).isTrue();
    }

    @Test
    void aCrashDuringALongChangeEmptiesTheCacheAlsoAfterALossOfMemory() {
        await(writer.cache.writer.announceChange());
        cluster = cluster.afterLossOfMemory();
        Entry<String> entry = reader.load(KEY);
        pass(20_000);
        assertThat(entry.isCurrent()).isTrue();
        writer.die();
        until(entry::isOutdated);
    }

    @Test
    void aWriteThatTheClusterHasForgottenStillCounts() {
        Entry<String> entry = reader.load(KEY);
        reader.process.stall(5_000 * MILLI);
        await(writer.invalidate(KEY));
        cluster = cluster.afterLossOfMemory();
        pass(20_000);

        assertThat(reader.load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aWriterThatDiesDuringItsUpdateHasInvalidatedItsKey() {
        Entry<String> entry = reader.load(KEY);
        await(writer.update(KEY).ready());
        writer.die();

        assertThat(reader.load(NEIGHBOUR).isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }

    @Test
    void readersServeAllTheTimeInAQuietCluster() {
        Entry<String> entry = reader.load(KEY);
        entries.clear();
        for (int step = 0; step < 1_500; step++) {
            pass(100);
            assertThat(entry.isCurrent()).isTrue();
        }
        assertThat(entries).allMatch(List::isEmpty);
        assertThat(entries).hasSizeLessThan(2 * 150);
    }

    @Test
    void aPauseOfTheClusterBeyondAllSessionsDropsOnlyTheWrittenKeys() {
        Entry<String> kept = reader.load(OTHER);
        Entry<String> written = reader.load(KEY);
        Instance recent = new Instance("recent");
        await(recent.invalidate(NEIGHBOUR));
        await(writer.invalidate(NEIGHBOUR));
        cluster.names()
                .forEach(node -> Objects.requireNonNull(cluster.process(node)).stall(45_000 * MILLI));
        writer.invalidate(KEY);
        pass(45_000);
        assertThat(kept.isCurrent()).isFalse();

        assertThat(until(kept::isCurrent)).isLessThan(3_000);
        pass(20_000);
        assertThat(kept.isCurrent()).isTrue();
        assertThat(written.isCurrent()).isFalse();
    }

    @Test
    void aReaderThatHasMissedMoreThanTheLeaderKeepsDropsEverything() {
        Entry<String> entry = reader.load(KEY);
        cluster.names().forEach(node -> cluster.network().cut("reader", node, 5_000 * MILLI));
        cluster.network().breakLines(reader.process);
        await(writer.invalidate(KEY));
        Coherence busy = writer.cacheAt("/busy");
        CacheKeys many = CacheInsides.keys(IntStream.range(0, 10_000)
                .mapToObj(bits -> new KeyHash(1, bits))
                .toList());
        IntStream.range(0, 30)
                .forEach(write -> await(new WriteSet().add(busy.writer, many).invalidate(WAIT)));

        assertThat(reader.load(OTHER).isCurrent()).isTrue();
        assertThat(entry.isCurrent()).isFalse();
    }

    @Test
    void aFullHeapWhileAReaderRecordsWritesHidesNoLaterWrite() {
        Entry<String> entry = reader.load(KEY);
        assertThatThrownBy(() ->
                        CacheInsides.runOutOfMemoryBetween(reader.shop, reader.cache, reader.cacheAt("/pages"), OTHER))
                .isInstanceOf(OutOfMemoryError.class);
        assertThat(entry.isCurrent()).isTrue();

        await(writer.invalidate(KEY));
        assertThat(entry.isCurrent()).isFalse();
        assertThat(reader.load(OTHER).isUnwrittenSince(reader.process.nanoTime()))
                .isTrue();
    }

    @Test
    void theHistoryOfAnotherClusterProvesNothing() {
        Entry<String> entry = reader.load(KEY);
        IntStream.range(0, 8).forEach(write -> await(reader.invalidate(OTHER)));
        reader.process.stall(5_000 * MILLI);
        cluster.destroy();
        cluster = cluster.another(SimulatedCluster.NAME, cluster.endpoints());
        Instance early = new Instance("early");
        IntStream.range(0, 10).forEach(write -> await(early.invalidate(OTHER)));
        pass(5_000);

        Entry<String> later = reader.load(NEIGHBOUR);
        assertThat(later.isCurrent()).isTrue();
        assertThat(entry.isOutdated()).isTrue();
    }
}
