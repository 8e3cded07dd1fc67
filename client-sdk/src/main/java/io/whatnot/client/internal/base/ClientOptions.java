package io.whatnot.client.internal.base;

import io.whatnot.client.LossReason;
import io.whatnot.client.Recovered;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Tracing;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * The configuration of a client.
 *
 * @param endpoints where to find nodes
 * @param name the client's name
 * @param cluster the cluster it expects; empty for any
 * @param sessionTtlMillis the ttl of its sessions
 * @param requestMillis how long a request may go without an answer
 * @param drift the maximum difference between clock rates, as a fraction
 * @param followLeader whether to connect to the leader rather than only to the configured endpoints
 * @param onRecovered called when the cluster has lost its state
 * @param onSessionLost called when the session ends before the client is closed
 * @param loggers the logger of each of its classes
 * @param tracing traces its requests
 * @param idleLimits bounds the cached leases that nobody uses
 */
public record ClientOptions(
        List<String> endpoints,
        String name,
        String cluster,
        long sessionTtlMillis,
        long requestMillis,
        double drift,
        boolean followLeader,
        Consumer<Recovered> onRecovered,
        Consumer<LossReason> onSessionLost,
        Function<Class<?>, Logger> loggers,
        Tracing tracing,
        IdleLimits idleLimits) {
    private static final long REQUEST_MILLIS_MAX = 24L * 3600 * 1000;

    public ClientOptions {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("there is no endpoint; set at least one");
        }
        new SessionCommand.Open(new Secret(0, 0), sessionTtlMillis, name); // validates the ttl and the name
        if (requestMillis < 1 || requestMillis > REQUEST_MILLIS_MAX) {
            throw new IllegalArgumentException("request time-out in milliseconds is " + requestMillis
                    + ", but must be from 1 to " + REQUEST_MILLIS_MAX);
        }
    }

    /** The logger of one of the client's classes. */
    public Logger logger(Class<?> of) {
        return loggers.apply(of);
    }
}
