package io.whatnot.client.internal.connection;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.wire.StreamFailure;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the client knows of one endpoint. Guarded by the client lock. */
final class KnownNode {
    /** For this long after a failure, a node is used only if no other is available. */
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** For this long, a lagging node is used only if no other is available. Doubles each time the node lags again. */
    private static final long LAGGING_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    private static final long LAGGING_NANOS_MAX = TimeUnit.SECONDS.toNanos(80);

    private enum Membership {
        /** Never reported as a member. It may be another name of a member, or a load balancer. */
        UNLISTED,
        MEMBER,
        LEFT
    }

    private record Lag(long pauseNanos, long untilNanos) {}

    final String endpoint;
    /** Whether the user gave this endpoint. */
    final boolean configured;
    /** The number of the node's last failure among those of all nodes; 0 if it has answered since. */
    long failure;
    /** The id that the node reported, if it is not that of the client's cluster; otherwise 0. */
    long otherClusterId;

    private Membership membership = Membership.UNLISTED;
    private long failedNanos;
    private @Nullable StreamFailure refusal;
    private @Nullable Lag lag;

    KnownNode(String endpoint, boolean configured) {
        this.endpoint = endpoint;
        this.configured = configured;
    }

    /** Records whether the newest list of members names this node. */
    void listed(boolean isListed) {
        if (isListed) {
            membership = Membership.MEMBER;
        } else if (membership == Membership.MEMBER) {
            membership = Membership.LEFT;
        }
    }

    boolean isMember() {
        return membership == Membership.MEMBER;
    }

    /** Whether the user gave this endpoint, and no list of members has named it. */
    boolean isAlias() {
        return configured && membership == Membership.UNLISTED;
    }

    boolean hasLeft() {
        return membership == Membership.LEFT;
    }

    void answered() {
        failure = 0;
        refusal = null;
        otherClusterId = 0;
    }

    void failed(long number, long nowNanos, @Nullable StreamFailure refusal) {
        this.failure = number;
        this.failedNanos = nowNanos;
        this.refusal = refusal;
    }

    long avoidedForNanos(long nowNanos) {
        return failure == 0 ? 0 : Math.max(0, failedNanos + AVOIDED_NANOS - nowNanos);
    }

    /** Whether the last failure was a refusal of this client. */
    boolean hasRefused() {
        return refusal != null;
    }

    WhatnotException refusal(Outcome outcome) {
        return Errors.ofRefusal(endpoint, Objects.requireNonNull(refusal), outcome);
    }

    void lags(long nowNanos) {
        if (lag == null || nowNanos - lag.untilNanos > LAGGING_NANOS_MAX) {
            lag = new Lag(LAGGING_NANOS_MIN, nowNanos + LAGGING_NANOS_MIN);
        } else if (lag.untilNanos - nowNanos <= 0) {
            long pause = Math.min(2 * lag.pauseNanos, LAGGING_NANOS_MAX);
            lag = new Lag(pause, nowNanos + pause);
        }
    }

    boolean isLagging(long nowNanos) {
        return lag != null && lag.untilNanos - nowNanos > 0;
    }
}
