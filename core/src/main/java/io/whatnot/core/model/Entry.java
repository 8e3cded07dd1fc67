package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/**
 * A log entry: an ordered batch of requests, and the cluster time at which the leader created it.
 *
 * @param timeMillis cluster time, in milliseconds
 * @param requests the requests; empty if the entry only advances time
 * @param foundingLevel the cluster's initial feature level, which the first leader determines by asking all nodes;
 *     ignored if the cluster already has a level; usually 0, for none
 */
@Internal
public record Entry(long timeMillis, List<Request> requests, int foundingLevel) {
    /** Creates an entry without a founding level. */
    public Entry(long timeMillis, List<Request> requests) {
        this(timeMillis, requests, 0);
    }

    public Entry {
        Rules.notNegative("founding level", foundingLevel);
        requests = List.copyOf(requests);
    }
}
