package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.spring.cache.RequestStart;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cache.Cache;

/** Caches that are filled by a get and a put. */
@SuppressWarnings("try") // a request only has to be open
final class CacheAsideTest extends TableInstances {
    private static final String OPTION = "whatnot.cache.caches.rights.cache-aside=true";

    private final TableInstance instance = start(OPTION);
    private final Cache own = instance.cache("rights");
    private final Cache other = start(OPTION).cache("rights");

    CacheAsideTest() {
        other.get("key", () -> "other");
    }

    @Test
    void aPutAfterAMissIsALoad() {
        try (RequestStart request = new RequestStart()) {
            own.get("key");
            instance.cache("rights").put("key", "loaded");
        }

        assertThat(own.get("key", String.class)).isEqualTo("loaded");
        assertThat(other.get("key", String.class)).isEqualTo("other");
    }

    @Test
    void itIsNotStoredIfTheKeyWasWrittenSinceTheFirstMiss() {
        try (RequestStart request = new RequestStart()) {
            own.get("key");
            other.evict("key");
            own.get("key");
            own.putIfAbsent("key", "old");
        }

        assertThat(own.get("key")).isNull();
        assertThat(instance.unstored("rights")).isEqualTo(Map.of("written", 1L));
    }

    @Test
    void inATransactionItWaitsForTheCommit() {
        own.get("start");
        instance.transactions.executeWithoutResult(status -> {
            own.get("key");
            own.put("key", "uncommitted");
            status.setRollbackOnly();
        });
        instance.transactions.executeWithoutResult(status -> {
            assertThat(own.get("key")).isNull();
            own.put("key", "committed");
        });

        assertThat(own.get("key", String.class)).isEqualTo("committed");
        assertThat(instance.unstored("rights")).isEqualTo(Map.of("rolled-back", 1L));
    }

    @Test
    void outsideRequestsAndTransactionsAMissIsSoonForgotten() throws InterruptedException {
        own.get("key");
        Thread.sleep(2_100);

        own.put("key", "changed by the next job of this thread");

        assertThat(other.get("key")).isNull();
    }

    @Test
    void anyOtherPutEvicts() {
        TwoInstances.inThread(() -> own.get("key")).join();
        instance.transactions.executeWithoutResult(status -> own.get("key"));
        own.get("another key");

        own.putIfAbsent("key", "changed");

        assertThat(other.get("key")).isNull();
        assertThat(own.get("key")).isNull();
    }

    @Test
    void withoutTheOptionTheWarningNamesIt(CapturedOutput log) {
        Cache plain = instance.cache("plain");

        plain.get("key");
        plain.put("key", "loaded");

        assertThat(plain.get("key")).isNull();
        assertThat(log).contains("whatnot.cache.caches.plain.cache-aside=true");
        assertThat(instance.unstored("plain")).isEqualTo(Map.of("put-by-hand", 1L));
    }
}
