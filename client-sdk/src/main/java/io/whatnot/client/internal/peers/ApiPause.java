package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoField;

/**
 * Spares an API server that is overloaded or failing: after such an answer, this process sends no request for that resource for a while.
 *
 * <p>That is an answer with status 429 or 5xx. The pause grows to 12 s at most, unless {@code Retry-After} asks for more; that
 * counts up to 60 s.
 */
final class ApiPause {
    private static final long FIRST_MILLIS = 500;
    private static final long GROWN_MILLIS_MAX = 8_000;
    private static final long ASKED_SECONDS_MAX = 60;

    private final InstantSource clock;
    private long nextMillis = FIRST_MILLIS;
    private Instant from = Instant.MIN;
    private Instant until = Instant.MIN;
    private String reason = "";

    ApiPause(InstantSource clock) {
        this.clock = clock;
    }

    /** Fails during a pause. A clock that is set back ends it. */
    synchronized void require() throws IOException {
        Instant now = clock.instant();
        if (!now.isBefore(from) && now.isBefore(until)) {
            throw new IOException(reason);
        }
    }

    /** @param retryAfter the header of the answer; empty if it has none */
    synchronized void begin(String why, String retryAfter) {
        long askedSeconds = retryAfter.matches("[0-9]{1,9}") ? Long.parseLong(retryAfter) : 0;
        long millis = Math.max(nextMillis, 1_000 * Math.min(askedSeconds, ASKED_SECONDS_MAX));
        from = clock.instant();
        // Many pods fail at the same moment, and must not return at the same moment. The microseconds differ.
        until = from.plus(Duration.ofMillis(millis + Math.floorMod(from.get(ChronoField.MICRO_OF_SECOND), millis / 2)));
        nextMillis = Math.min(2 * nextMillis, GROWN_MILLIS_MAX);
        reason = why;
    }

    synchronized void answered() {
        nextMillis = FIRST_MILLIS;
    }
}
