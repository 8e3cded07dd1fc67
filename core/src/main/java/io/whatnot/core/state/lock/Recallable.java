package io.whatnot.core.state.lock;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The cached leases that are not recalled yet, in lock trees of their own. So a search for leases to recall never visits
 * an ordinary lease, or a lease twice, however many there are.
 */
public final class Recallable {
    private static final long TARGET_BYTES = 500;

    private final Holders holders;
    private int count;

    Recallable(Edit edit) {
        this.holders = new Holders(edit);
    }

    Recallable(Recallable from, Edit edit) {
        this.holders = new Holders(from.holders, edit);
        this.count = from.count;
    }

    /** How many there are. */
    public int count() {
        return count;
    }

    /** About how much more memory a lease takes if it is cached. */
    public static long bytes(List<Target> targets) {
        return TARGET_BYTES * targets.size();
    }

    /** Up to {@code max} leases of other owners that conflict with one of the targets, by id. */
    public List<LeaseId> against(String namespace, List<Target> targets, Owner owner, int max) {
        if (count == 0 || targets.get(0).isClaim()) {
            return List.of();
        }
        Set<LeaseId> found = new TreeSet<>();
        for (int i = 0; i < targets.size() && found.size() < max; i++) {
            holders.visitOthers(namespace, targets.get(i), owner, (id, holder) -> {
                found.add(id);
                return found.size() < max;
            });
        }
        return List.copyOf(found);
    }

    /** Adds or removes a lease. Ignores it unless it is cached and not recalled. */
    void note(Lease lease, boolean ends) {
        if (lease.caching() == Caching.CACHED) {
            count += ends ? -1 : 1;
            for (Target target : lease.targets()) {
                holders.note(lease, target, ends);
            }
        }
    }
}
