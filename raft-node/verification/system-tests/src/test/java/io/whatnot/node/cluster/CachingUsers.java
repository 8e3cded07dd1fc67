package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Two clients that ask for cached leases and share a coherent cache, while their cluster is upgraded. */
final class CachingUsers {
    private static final String PATH = "/lock";

    private final Namespace one;
    private final Namespace other;
    private final AtomicLong database = new AtomicLong();
    private final CoherentCache<String, Long> reader;
    private final CoherentCache<String, Long> writer;

    CachingUsers(NamespaceManager one, NamespaceManager other) {
        this.one = one.namespace("caching");
        this.other = other.namespace("caching");
        this.reader = CoherentCache.in(this.one, "/rows").build(key -> database.get());
        this.writer = CoherentCache.in(this.other, "/rows").build(key -> database.get());
    }

    /** The same clients begin to cache by themselves. */
    void awaitCaching() throws InterruptedException {
        await("a cached lease").atMost(Duration.ofMinutes(2)).until(this::staysWithItsClient);
        await("a hit").atMost(Duration.ofMinutes(2)).until(() -> {
            reader.get("row");
            return reader.stats().hits() > 0;
        });
        assertRightResults();
    }

    private boolean staysWithItsClient() throws InterruptedException {
        one.lease(PATH).cached().acquire().close();
        return !one.locks(PATH, Scope.ELEMENT).held().isEmpty();
    }

    private void assertRightResults() throws InterruptedException {
        try (LeaseContext use = one.lease(PATH).cached().acquire()) {
            one.put(PATH, Value.of("under a use"), Put.with().lease(use));
            assertThat(other.lease(PATH).cached().tryAcquire()).isEmpty();
        }
        other.lease(PATH).cached().tryAcquire().orElseThrow().close();

        String row = "row " + database.get();
        for (int round = 0; round < 2; round++) {
            assertThat(reader.get(row)).isEqualTo(database.get());
            long written = writer.update(row, lease -> database.incrementAndGet());
            assertThat(reader.get(row)).isEqualTo(written);
        }
    }
}
