package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Readers and writers that lose their leases, and a cluster that loses its memory. */
final class FailuresTest extends Processes {
    private void updateWhileTimePasses() throws Exception {
        Future<Boolean> update = inThread(() -> writer.update(KEY, lease -> {
            change(KEY);
            return true;
        }));
        passUntil(update::isDone);
        update.get();
    }

    @Test
    void aPausedReaderDelaysTheWriterAndThenServesNothing() throws Exception {
        List.of(KEY, NEIGHBOUR).forEach(reader::get);
        cluster.pause(readerClient);

        updateWhileTimePasses();

        assertThat(reader.lookupNow(KEY).isHit()).isFalse(); // it has heard nothing yet
        cluster.resume(readerClient);
        passUntil(() -> reader.lookupNow(NEIGHBOUR).isHit());
        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void aReaderThatIsCutOffUsesItsLoaderUntilItIsBack() throws Exception {
        CoherentCache<Long, String> cache =
                builder(readerClient).readWait(Duration.ofMillis(1)).build(this::load);
        until(() -> cache.get(KEY).equals(cache.getIfPresent(KEY)));
        cluster.partition(readerClient);

        updateWhileTimePasses();

        assertThat(cache.get(KEY)).isEqualTo("new");
        assertThat(cache.getIfPresent(KEY)).isNull();
        cluster.heal(readerClient);
        passUntil(() -> cache.get(KEY).equals(cache.getIfPresent(KEY)));
    }

    @Test
    void withoutTheClusterOnlyTheFirstReadWaits() {
        cluster.partition(readerClient);
        CoherentCache<Long, String> cache =
                builder(readerClient).readWait(Duration.ofMillis(20)).build(this::load);
        long waitsBefore = waitsOfThisThread();

        LongStream.range(0, 200).forEach(cache::get);

        assertThat(cache.stats().loadsWithoutLease()).isEqualTo(200);
        assertThat(waitsOfThisThread() - waitsBefore)
                .as("locks cause waits, too")
                .isLessThan(100);
    }

    private static long waitsOfThisThread() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount();
    }

    @Test
    void aCacheOfAClosedClientReadsFromItsLoaderAndRefusesWrites() {
        reader.get(KEY);
        readerClient.close();
        change(KEY);

        assertThat(reader.get(KEY)).isEqualTo("new");
        assertThatThrownBy(() -> reader.invalidate(KEY)).hasMessageContaining("this client is closed");
    }

    @Test
    void aWriterThatLostItsLeaseInvalidatesAgainAlsoIfInterrupted() throws Exception {
        writer.update(KEY, lease -> {
            loseAndLetTheReaderLoad(lease);
            change(KEY);
            Thread.currentThread().interrupt();
            return true;
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void aWriterThatCannotInvalidateAgainSaysSo() {
        assertThatThrownBy(() -> writer.update(KEY, lease -> {
                    writerClient.close();
                    return true;
                }))
                .isInstanceOfSatisfying(WhatnotException.class, failure -> {
                    assertThat(failure.code()).isEqualTo(ErrorCode.LEASE_LOST);
                    assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                })
                .hasMessageContainingAll("/products", "has run", "call invalidate", "this client is closed");
    }

    private void loseAndLetTheReaderLoad(LeaseContext lease) throws Exception {
        cluster.expire(writerClient);
        passUntil(() -> !lease.isHeld());
        assertThat(inThread(() -> reader.lookup(KEY).canStore()).get())
                .as("the mark outlasts the session")
                .isFalse();
        writerClient.namespace("shop").deleteTree("/products/coherent-cache/marks");
        until(() -> inThread(() -> reader.get(KEY)).get().equals(reader.getIfPresent(KEY)));
    }

    @Test
    void aLossOfMemoryEmptiesTheCache() throws Exception {
        reader.get(KEY);
        writer.update(KEY, () -> change(KEY));

        cluster.loseMemory();

        passUntil(() -> !reader.lookupNow(NEIGHBOUR).canStore());
        passUntil(() -> reader.lookupNow(NEIGHBOUR).canStore());
        assertThat(reader.get(KEY)).isEqualTo("new");
        assertThat(reader.stats().droppedStripes()).isEqualTo(1);
    }

    @Test
    void aWriteAfterALossOfMemoryReachesAReaderThatHasNotHeardOfIt() throws Exception {
        reader.get(KEY);
        cluster.partition(readerClient);
        cluster.loseMemory();

        updateWhileTimePasses();

        assertThat(reader.lookupNow(KEY).isHit()).isFalse();
    }

    @Test
    void aCacheThatIsSeldomReadKeepsItsHits() {
        NamespaceManager client = cluster.client("idle", options -> options.cachedLeases(10, Duration.ofSeconds(1)));
        CoherentCache<Long, String> cache = builder(client).build(this::load);
        cache.get(KEY);
        long loaded = System.nanoTime();

        cluster.pass(Duration.ofSeconds(3));

        assertThat(cache.lookup(NEIGHBOUR).isUnwrittenSince(loaded)).isTrue();
        assertThat(cache.getIfPresent(KEY)).isEqualTo("old");
    }
}
