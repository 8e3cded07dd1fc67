package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys that a database takes for equal. */
final class SpellingsTest extends Processes {
    private final CoherentCache<String, String> users = builder(readerClient).build(key -> "old");
    private final CoherentCache<String, String> usersOfWriter =
            builder(writerClient).build(key -> "old");

    @ParameterizedTest
    @CsvSource({
        "Anna@example.org, anna@example.org",
        "anna@example.org, ANNA@example.org",
        "Anna, aNNa",
        "'anna ', anna",
        "Zoë, zoe",
        "Søren, soren",
        "Straße, STRASSE",
        "1.50, 1.5",
        "2.00, 2"
    })
    void aWriteReachesTheOtherSpellingAndNoOtherKey(String stored, String written) throws InterruptedException {
        users.get(stored);
        users.get("Bert");

        usersOfWriter.invalidate(written);
        assertThat(users.getIfPresent(stored)).isNull();

        usersOfWriter.update(written, () -> users.get(stored));
        assertThat(users.getIfPresent(stored)).isNull();
        assertThat(users.getIfPresent("Bert")).isEqualTo("old");
    }

    @Test
    void soDoesThatOfAGroup() {
        CoherentCache.Builder<String> grouped =
                builder(readerClient).groupBy("tenant", (String key) -> key.substring(0, key.indexOf(':')));
        CoherentCache<String, String> orders = grouped.build(key -> "old");
        orders.get("Acme:1");
        orders.get("Other:1");
        users.get("Anna");

        orders.invalidateGroup("ACME");

        assertThat(orders.getIfPresent("Acme:1")).isNull();
        assertThat(orders.getIfPresent("Other:1")).isEqualTo("old");
        assertThat(users.getIfPresent("Anna"))
                .as("an entry that knows no groups")
                .isNull();
    }

    @Test
    void aProcessThatKnowsOnlyTheExactHashHearsAndIsHeard() {
        Duration minute = Duration.ofMinutes(1);
        Coherence old = Coherence.of(cluster.client("old").namespace("shop"), "/products", 1, minute, System::nanoTime);
        old.subscribe().join();
        Entry<String> entry = Objects.requireNonNull(old.beginLoad(KeyHash.of("Anna"), null));
        usersOfWriter.invalidate("Anna");
        assertThat(entry.isCurrent()).isFalse();

        users.get("Anna");
        new WriteSet()
                .add(old.writer, CacheKeys.of(KeyHash.of("Anna").asKey()))
                .invalidate(minute)
                .join();
        assertThat(users.getIfPresent("Anna")).isNull();
    }
}
