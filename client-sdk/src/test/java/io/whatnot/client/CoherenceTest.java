package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A coherent cache that meets refusals, which only a scripted cluster gives. */
final class CoherenceTest extends CachingClients {
    private static final KeyHash KEY = new KeyHash(7, 1);

    private final Coherence reader = coherence(ns);

    private Coherence coherence(Namespace namespace) {
        return Coherence.of(namespace, "/products", 1_000, Duration.ofSeconds(3), cluster.clock::nanoTime);
    }

    private Entry<String> load(KeyHash key) {
        cluster.await(reader.subscribe());
        return Objects.requireNonNull(reader.<String>beginLoad(key, null)).fill("old");
    }

    @Test
    void belowLevel12NothingIsCoveredAndReadsSoonStopAsking() throws InterruptedException {
        FakeCluster old = new FakeCluster("a:1").at(11);
        NamespaceManager own = old.client();
        Coherence cache = Coherence.of(own.namespace("shop"), "/p", 1, Duration.ofSeconds(3), old.clock::nanoTime);
        for (int read = 0; read < 1_000; read++) {
            assertThat(cache.subscribe()).isCompleted();
            assertThat(cache.beginLoad(KEY, null)).isNull();
            old.clock.passMillis(1);
        }

        assertThat(old.node("a:1").calls(FakeCall.aCommand())).hasSizeLessThan(20);
        assertThat(own.health().toString()).contains("stores nothing", "feature level 12");
        assertThat(new WriteSet().add(cache.writer, CacheKeys.of(KEY.asKey())).invalidate(Duration.ofMinutes(1)))
                .isCompleted();
        old.client().admin().raiseLevel(FeatureLevel.NEWEST);
        // The refusal counts for 10 s, and a pause lasts up to 5 s.
        for (int millis = 0; millis < 16_000 && !own.health().isHealthy(); millis += 100) {
            old.clock.passMillis(100);
        }
        assertThat(own.health().isHealthy()).isTrue();
        cache.subscribe();
        assertThat(cache.beginLoad(KEY, null)).isNotNull();
    }

    @Test
    void aProcessDropsItsOwnEntryAlthoughItsInvalidationIsRefused() {
        Entry<String> entry = load(KEY);
        node.next(FakeCall.of(ElementCommand.Put.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        assertThat(new WriteSet().add(reader.writer, CacheKeys.of(KEY.asKey())).invalidate(Duration.ofMinutes(1)))
                .isCompletedExceptionally();
        assertThat(entry.isCurrent()).isFalse();
    }
}
