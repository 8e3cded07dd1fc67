package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The bounds on cached leases that nobody uses.
 *
 * @param idleMax How many unused cached leases the client keeps, counted by their targets: 0 to 10000.
 * @param idleTime How long the client keeps a cached lease after its last use: 100ms to 24h.
 */
@ConfigurationProperties(prefix = "whatnot.cached-leases", ignoreUnknownFields = false)
record CachedLeasesProperties(
        @DefaultValue("5000") int idleMax,
        @DefaultValue("1m") Duration idleTime) {
    private static final int IDLE_MAX_LIMIT = 10_000;

    /** @throws WrongPropertyException if a value breaks a rule */
    void applyTo(NamespaceManager.Builder builder) {
        if (idleMax < 0 || idleMax > IDLE_MAX_LIMIT) {
            throw new WrongPropertyException(
                    "whatnot.cached-leases.idle-max is " + idleMax + ", but must be from 0 to " + IDLE_MAX_LIMIT,
                    "Set it to a number in these limits, or leave it out for the default.");
        }
        WhatnotProperties.requireBetween(
                "whatnot.cached-leases.idle-time", idleTime, Duration.ofMillis(100), Duration.ofDays(1));
        builder.cachedLeases(idleMax, idleTime);
    }
}
