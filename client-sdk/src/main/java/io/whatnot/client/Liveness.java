package io.whatnot.client;

import java.util.Optional;

/**
 * Whether this process can go on without a restart. Use it in the liveness probe of your application.
 *
 * @param problem why only a restart helps; empty if none is needed
 */
public record Liveness(Optional<String> problem) {
    /** False only if the node in this process can't heal itself. An outage of the cluster alone never makes it false. */
    public boolean isLive() {
        return problem.isEmpty();
    }
}
