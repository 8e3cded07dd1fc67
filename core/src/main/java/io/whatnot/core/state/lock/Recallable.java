package io.whatnot.core.state.lock;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The cached leases that are not recalled yet, in lock trees of their own. So a search for leases to recall never visits
 * an ordinary lease, or a lease twice, however many there are.
 */
public final class Recallable {
    private static final long TARGET_BYTES = 500;

    private final Edit edit;
    private OrderedMap<String, LockNode> trees;
    private int count;

    Recallable(Edit edit) {
        this.edit = edit;
        this.trees = OrderedMap.empty();
    }

    Recallable(Recallable from, Edit edit) {
        this.edit = edit;
        this.trees = from.trees;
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

    /** The leases of other owners that conflict with one of the targets, by id. */
    public List<LeaseId> against(String namespace, List<Target> targets, Owner owner) {
        LockNode root = trees.get(namespace);
        if (root == null || targets.get(0).isClaim()) {
            return List.of();
        }
        Set<LeaseId> found = new TreeSet<>();
        for (Target target : targets) {
            Conflicts.held(root, target, (id, holder) -> {
                if (!holder.equals(owner)) {
                    found.add(id);
                }
                return true;
            });
        }
        return List.copyOf(found);
    }

    /** Adds or removes a lease. Ignores it unless it is cached and not recalled. */
    void note(Lease lease, boolean ends) {
        if (lease.caching() == Caching.CACHED) {
            count += ends ? -1 : 1;
            for (Target target : lease.targets()) {
                LockNode.Step step = new LockNode.Step.Hold(target, lease.id(), lease.owner(), ends);
                trees = trees.update(edit, lease.namespace(), root -> LockNode.apply(edit, root, step));
            }
        }
    }
}
