package io.whatnot.client.internal.lease.cached;

import io.whatnot.core.model.LeaseId;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * The ids that the ended uses of one cached lease have handed out. They are all equal, so it knows them as objects, for as
 * long as the application keeps them. Guarded by the client lock.
 */
final class EndedIds {
    private static final int PRUNE_AT_MIN = 16;

    private final List<WeakReference<LeaseId>> ids = new ArrayList<>();
    private int pruneAt = PRUNE_AT_MIN;

    void add(LeaseId id) {
        if (ids.size() >= pruneAt) {
            ids.removeIf(each -> each.refersTo(null));
            pruneAt = Math.max(PRUNE_AT_MIN, 2 * ids.size());
        }
        ids.add(new WeakReference<>(id));
    }

    /** Whether no ended use has handed out its id, so that nobody can have a copy of it either. */
    boolean isEmpty() {
        return ids.isEmpty();
    }

    boolean contains(LeaseId object) {
        return ids.stream().anyMatch(each -> each.refersTo(object));
    }
}
