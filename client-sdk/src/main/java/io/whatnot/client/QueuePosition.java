package io.whatnot.client;

import io.whatnot.core.model.Blocker;
import java.util.List;

/**
 * The place of a waiting request.
 *
 * @param position its position in the queue, from 1
 * @param blockedBy the first leases and requests that block it: holders first, then earlier requests
 */
public record QueuePosition(long position, List<Blocker> blockedBy) {
    public QueuePosition {
        blockedBy = List.copyOf(blockedBy);
    }
}
