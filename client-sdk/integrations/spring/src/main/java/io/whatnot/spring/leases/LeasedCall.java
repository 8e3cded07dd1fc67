package io.whatnot.spring.leases;

import io.whatnot.client.LeaseContext;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running call of an annotated method.
 *
 * @param scheduledTime null unless it is the firing of a job
 * @param outer the call within which it runs
 */
public record LeasedCall(
        LeaseContext lease,
        @Nullable Instant scheduledTime,
        @Nullable LeasedCall outer) implements AutoCloseable {
    private static final ThreadLocal<@Nullable LeasedCall> INNERMOST = new ThreadLocal<>();

    static LeasedCall begin(LeaseContext lease, @Nullable Instant scheduledTime) {
        LeasedCall call = new LeasedCall(lease, scheduledTime, INNERMOST.get());
        INNERMOST.set(call);
        return call;
    }

    /** The calls of this thread, innermost first. */
    public static Stream<LeasedCall> running() {
        return Stream.iterate(INNERMOST.get(), Objects::nonNull, LeasedCall::outer);
    }

    @Override
    public void close() {
        INNERMOST.set(outer);
    }
}
