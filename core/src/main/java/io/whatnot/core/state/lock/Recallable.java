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
    private final Edit edit;
    private OrderedMap<String, LockNode> trees;

    Recallable(Edit edit) {
        this.edit = edit;
        this.trees = OrderedMap.empty();
    }

    Recallable(Recallable from, Edit edit) {
        this.edit = edit;
        this.trees = from.trees;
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
            for (Target target : lease.targets()) {
                LockNode.Step step = new LockNode.Step.Hold(target, lease.id(), lease.owner(), ends);
                trees = trees.update(edit, lease.namespace(), root -> LockNode.apply(edit, root, step));
            }
        }
    }
}
