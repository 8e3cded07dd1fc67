package io.whatnot.node.faults.clients;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * W19: writers change a row and end before they invalidate it. Nothing else ever invalidates that row, so only their registrations keep
 * a reader from serving an old value for ever (C5).
 */
final class VanishingWriterLoad {
    private static final String PATH = "/w19";

    /** More than a session's ttl and the replacement of a silent connection together. */
    private static final long STALE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** Of a longer time between two reads, the reader may have been paused. */
    private static final long GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final Rows rows;
    private final CoherentCache<Integer, Long> cache;
    private long served = -1;
    private long staleNanos;
    private long readNanos = System.nanoTime();

    VanishingWriterLoad(Client client, Namespace namespace, Rows rows) {
        this.client = client;
        this.rows = rows;
        this.cache = CoherentCache.in(namespace, PATH).build(rows::read);
    }

    /** For one thread. */
    void read(Random unused) {
        long current = rows.read(Rows.ABANDONED);
        long value = cache.get(Rows.ABANDONED);
        long now = System.nanoTime();
        staleNanos = value < current && value == served ? staleNanos + Math.min(now - readNanos, GAP_NANOS_MAX) : 0;
        served = value;
        readNanos = now;
        if (staleNanos > STALE_NANOS_MAX) {
            staleNanos = 0;
            client.history()
                    .violation("C5 a writer that has ended leaves no stale value: " + value
                            + " was served for 30 s, but the row is " + current);
        }
    }

    void write(Random unused) throws InterruptedException {
        try (NamespaceManager writer = client.connect("vanishing", Duration.ofSeconds(3))) {
            CoherentCache.in(Client.namespace(writer), PATH)
                    .build()
                    .announceChange()
                    .known()
                    .get();
            rows.increase(Rows.ABANDONED);
            client.history().note('c', 0, "vanished");
        } catch (ExecutionException e) {
            // It could not register, so it has changed nothing.
        }
    }
}
