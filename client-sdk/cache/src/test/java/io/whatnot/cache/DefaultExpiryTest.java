package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The data changes, and nobody tells the caches. */
final class DefaultExpiryTest extends Processes {
    private static final List<Long> KEYS = LongStream.range(0, 200).boxed().toList();

    private long oldValuesIn(CoherentCache<Long, String> cache) {
        return KEYS.stream().map(cache::get).filter("old"::equals).count();
    }

    private void fillAndChange(CoherentCache<Long, String> cache) {
        KEYS.forEach(cache::get);
        KEYS.forEach(this::change);
    }

    /** In steps, with reads, so that the cache stays subscribed. */
    private void pass(int seconds, CoherentCache<Long, String> cache) {
        for (int passed = 0; passed < seconds; passed += 5) {
            cluster.pass(Duration.ofSeconds(5));
            cache.get(KEY);
        }
    }

    @Test
    void oldValuesGoOneAfterTheOtherInTheFifthMinute() {
        fillAndChange(reader);

        pass(235, reader);
        assertThat(oldValuesIn(reader)).isEqualTo(200);
        pass(35, reader);
        assertThat(oldValuesIn(reader)).isBetween(40L, 160L);
        pass(30, reader);
        assertThat(oldValuesIn(reader)).isZero();

        loads.clear();
        oldValuesIn(reader);
        assertThat(loads).isEmpty();
    }

    @Test
    void anExpiryAfterAccessDoesNotKeepThem() {
        CoherentCache<Long, String> cache =
                builder(readerClient).expireAfterAccess(Duration.ofDays(1)).build(this::load);
        fillAndChange(cache);

        pass(300, cache);

        assertThat(oldValuesIn(cache)).isZero();
    }

    @Test
    void theUsersExpiryReplacesTheDefault() {
        CoherentCache<Long, String> forADay =
                builder(readerClient).expireAfterWrite(Duration.ofDays(1)).build(this::load);
        CoherentCache<Long, String> forever = builder(readerClient)
                .expireAfterWrite(ChronoUnit.FOREVER.getDuration())
                .build(this::load);
        KEYS.forEach(forever::get);
        fillAndChange(forADay);

        pass(360, forADay);

        assertThat(List.of(oldValuesIn(forADay), oldValuesIn(forever))).containsOnly(200L);
    }
}
