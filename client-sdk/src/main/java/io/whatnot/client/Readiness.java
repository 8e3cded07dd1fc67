package io.whatnot.client;

import java.util.Optional;

/**
 * Whether an old instance may be stopped for this one. Use it in the readiness probe of your application.
 *
 * @param problem why the instance is not ready; empty if it is
 */
public record Readiness(Optional<String> problem) {
    /**
     * Whether this instance has the cluster's data, or the cluster has all the copies that it wants without it. Once this is
     * true it stays true, so an outage of the cluster takes no instance out of service. A client of servers is ready once
     * it has had a session, so an update with wrong credentials stops; the first call opens that session.
     */
    public boolean isReady() {
        return problem.isEmpty();
    }
}
