package io.whatnot.client.internal.session;

import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.LeaseId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the unanswered commands of each owner, and those that name each lease. A release must not overtake them,
 * because they rely on its lease. Guarded by the client lock.
 */
final class PendingWrites {
    private final Map<String, Integer> byOwner = new HashMap<>();
    private final Map<LeaseId, Integer> byLease = new HashMap<>();

    void add(String owner, List<LeaseId> leases) {
        count(owner, leases, 1);
    }

    void remove(String owner, List<LeaseId> leases) {
        count(owner, leases, -1);
    }

    boolean mayRelyOn(LeaseId lease, String owner) {
        return byLease.containsKey(lease) || byOwner.containsKey(owner);
    }

    private void count(String owner, List<LeaseId> leases, int change) {
        if (!owner.equals(Owners.FRESH)) {
            count(byOwner, owner, change);
        }
        leases.forEach(lease -> count(byLease, lease, change));
    }

    private static <K> void count(Map<K, Integer> counts, K key, int change) {
        counts.merge(key, change, (before, more) -> before + more == 0 ? null : before + more);
    }
}
