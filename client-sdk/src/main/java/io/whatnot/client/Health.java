package io.whatnot.client;

import java.util.Optional;

/**
 * Whether the cluster serves this client. The client knows this without a request, so the check is fast and never blocks. It is
 * for dashboards and for the application. Probes should ask {@link Readiness} and {@link Liveness} instead.
 *
 * @param problem the reason why the client is not served; empty if it is
 */
public record Health(Optional<String> problem) {
    /**
     * Whether a majority of the cluster has confirmed the client's session recently, within two thirds of its ttl, and the client's
     * watches, caches, kept elements and candidacies work. One of these is a problem when it has not worked for 5 s. One that has
     * ended is a problem until you close it, or start another at its path. A recovery from a loss of memory is a
     * problem too, and so is a node in this process that has failed. So is a node that can't write to its disk, while the client
     * is connected to it.
     */
    public boolean isHealthy() {
        return problem.isEmpty();
    }
}
