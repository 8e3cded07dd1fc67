package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads and writes while nothing fails. */
final class CoherentCacheTest extends Processes {
    @Test
    void theSecondReadIsAHit() {
        assertThat(reader.getIfPresent(KEY)).isNull();
        assertThat(reader.get(KEY)).isEqualTo("old");
        assertThat(reader.get(KEY)).isEqualTo("old");
        assertThat(reader.getIfPresent(KEY)).isEqualTo("old");

        assertThat(loads).containsExactly(KEY);
        assertThat(reader.stats()).isEqualTo(new CoherentCache.Stats(2, 2, 0, 0, 1));
    }

    @Test
    void anUpdateDropsItsKeyEverywhereAndKeepsTheRestOfTheStripe() throws Exception {
        List.of(KEY, NEIGHBOUR).forEach(reader::get);
        List.of(KEY, NEIGHBOUR).forEach(writer::get);
        loads.clear();

        writer.update(KEY, () -> change(KEY));

        for (CoherentCache<Long, String> cache : List.of(reader, writer)) {
            assertThat(cache.get(KEY)).isEqualTo("new");
            assertThat(cache.get(NEIGHBOUR)).isEqualTo("old");
        }
        assertThat(loads).containsExactly(KEY, KEY);
    }

    @Test
    void invalidateAllDropsEveryKey() {
        writer.invalidateAll(); // there is no reader yet
        List.of(KEY, 1L).forEach(reader::get);
        change(KEY);
        change(1L);

        writer.invalidateAll();

        assertThat(List.of(reader.get(KEY), reader.get(1L))).containsOnly("new");
        assertThat(reader.stats().droppedStripes()).isEqualTo(2);
    }

    @Test
    void aValueThatIsStoredAfterAnInvalidationIsNotServed() {
        CoherentCache.Lookup<String> early = reader.lookup(KEY);
        CoherentCache.Lookup<String> neighbour = reader.lookup(NEIGHBOUR);
        writer.invalidate(KEY);

        early.store("old");
        neighbour.store("kept");

        assertThat(reader.lookup(KEY).isHit()).isFalse();
        assertThat(reader.lookup(NEIGHBOUR).value()).isEqualTo("kept");
    }

    @Test
    void aMissKnowsWhetherAnOlderSnapshotIsGoodEnough() {
        reader.get(NEIGHBOUR);
        long snapshot = System.nanoTime();
        CoherentCache.Lookup<String> before = reader.lookup(KEY);
        assertThat(before.isUnwrittenSince(snapshot)).isTrue();
        assertThat(before.canStore()).isTrue();

        writer.invalidate(KEY);

        CoherentCache.Lookup<String> after = reader.lookup(KEY);
        assertThat(before.canStore()).isFalse();
        assertThat(after.canStore()).isTrue();
        assertThat(after.isUnwrittenSince(snapshot)).isFalse();
    }

    @Test
    void lookupNowAsksForTheLeaseInTheBackground() {
        cluster.pause(readerClient);
        assertThat(reader.lookupNow(KEY).canStore()).isFalse();

        cluster.resume(readerClient);
        until(() -> reader.lookupNow(KEY).canStore());
    }
}
