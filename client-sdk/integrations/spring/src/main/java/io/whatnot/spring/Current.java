package io.whatnot.spring;

import io.whatnot.client.LeaseContext;
import io.whatnot.spring.leases.LeasedCall;
import java.time.Instant;
import java.util.Objects;

/** What a method with {@link WithLease} or {@link RunOnce} can ask about its call. So can all that it calls in the same thread. */
public final class Current {
    private Current() {}

    /**
     * The lease of the innermost such method, as in {@code guard.enter(connection, id, Current.lease().token())}.
     *
     * @throws IllegalStateException if this thread runs none
     */
    public static LeaseContext lease() {
        return LeasedCall.running()
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "this thread runs no method with @WithLease or @RunOnce. Call that method through its bean and not"
                                        + " through \"this\", and not with an empty collection; without Spring Boot, add @EnableLeases"))
                .lease();
    }

    /**
     * The time for which the running job was scheduled. It is the same in all instances, however early or late they begin.
     *
     * @throws IllegalStateException if this thread runs no such job
     */
    public static Instant scheduledTime() {
        return LeasedCall.running()
                .map(LeasedCall::scheduledTime)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "this thread runs no firing of a method with @RunOnce. A direct call has no scheduled time, so pass"
                                        + " the time on to a method without the annotation; without Spring Boot, add @EnableLeases"));
    }
}
