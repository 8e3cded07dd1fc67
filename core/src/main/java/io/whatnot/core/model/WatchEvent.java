package io.whatnot.core.model;

import org.jspecify.annotations.Nullable;

/**
 * One change, as watchers see it. All events of a revision are delivered together, in the order of their index.
 *
 * @param namespace the namespace
 * @param revision the revision of the change
 * @param index the position among the events of its revision, starting at 0
 * @param path the element, or the path of the lock's target, or the path that slots were claimed for
 * @param change what happened
 * @param cause the reason for the change
 * @param actor the client that made the change or owned the resource
 * @param timeMillis cluster time
 * @param value for ADDED and EDITED, the new value; otherwise null
 * @param previous for EDITED, DELETED and PRUNED, the previous value if the watch requested it; otherwise null
 * @param version for ADDED and EDITED, the element's version; for DELETED and PRUNED, its last version; otherwise 0
 * @param token for LOCKED, UNLOCKED, CLAIMED and RELEASED, the fencing token; otherwise null
 * @param target for the same four changes, the locked target, or the claim with its pool; otherwise null
 * @param note the label of the lease; else empty
 */
public record WatchEvent(
        String namespace,
        Revision revision,
        int index,
        AbsolutePath path,
        Change change,
        Cause cause,
        Actor actor,
        long timeMillis,
        @Nullable Value value,
        @Nullable Value previous,
        long version,
        @Nullable Token token,
        @Nullable Target target,
        String note) {}
