package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.cache.internal.AdaptedCache;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A loader that reads from a replica. */
final class ReplicaLagTest extends Processes {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    private CoherentCache<Long, String> lagging(Duration lag) {
        return builder(readerClient).replicaLag(lag).build(this::load);
    }

    @Test
    void noWayOfLoadingStoresWithinTheLag() {
        CoherentCache<Long, String> cache = lagging(LONG);
        cache.get(KEY);
        writer.invalidate(KEY);

        assertThat(cache.get(KEY)).isEqualTo("old");
        assertThat(cache.get(KEY, key -> "of a loader")).isEqualTo("of a loader");
        assertThat(cache.lookup(KEY).canStore()).isFalse();
        cache.lookup(KEY).store("of a lookup");
        cache.lookupNow(KEY).store("of a lookup");
        change(KEY); // the replica has caught up

        assertThat(cache.get(KEY)).isEqualTo("new");
        assertThat(cache.stats()).isEqualTo(new CoherentCache.Stats(0, 7, 7, 0, 0));
    }

    @Test
    void aKeyIsStoredAgainWhenTheLagHasPassedSinceItsWrite() {
        CoherentCache<Long, String> cache = lagging(SHORT);
        until(() -> cache.lookup(NEIGHBOUR).canStore());
        long before = System.nanoTime();
        writer.invalidate(KEY);

        assertThat(cache.lookup(NEIGHBOUR).canStore()).isTrue();
        until(() -> cache.lookup(KEY).canStore());
        cache.get(KEY);

        assertThat(cache.getIfPresent(KEY)).isEqualTo("old");
        assertThat(cache.lookup(NEIGHBOUR).isUnwrittenSince(before + SHORT.toNanos()))
                .isTrue();
    }

    @Test
    void theLagCountsFromTheBeginningOfATransaction() {
        CoherentCache<Long, String> cache = lagging(SHORT);
        cache.get(KEY);
        long before = System.nanoTime();
        writer.invalidate(KEY);
        long after = System.nanoTime();
        until(() -> cache.lookup(KEY).canStore());

        assertThat(cache.lookup(KEY).isUnwrittenSince(before + SHORT.toNanos())).isFalse();
        until(() -> cache.lookup(KEY).isUnwrittenSince(after + SHORT.toNanos()));
    }

    @Test
    void aDefaultHoldsForRunningLoadsButNotAgainstTheBuilder() {
        CoherentCache<Long, String> explicit = lagging(Duration.ZERO);
        CoherentCache.Lookup<String> running = reader.lookup(NEIGHBOUR);

        reader.get(KEY, key -> {
            ((AdaptedCache) reader).defaultReplicaLag(LONG);
            return "old";
        });
        running.store("old");
        ((AdaptedCache) explicit).defaultReplicaLag(LONG);
        explicit.get(KEY);

        assertThat(reader.stats().size()).isZero();
        assertThat(explicit.getIfPresent(KEY)).isEqualTo("old");
    }

    @Test
    void aLagOutOfRangeIsRefused() {
        assertThatThrownBy(() -> lagging(Duration.ofSeconds(-1)))
                .hasMessage("replicaLag of the cache /products is PT-1S, but must be from 0 to an hour");
        assertThatThrownBy(() -> lagging(LONG.plusMillis(1))).hasMessageContaining("from 0 to an hour");
    }
}
