package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates lazily over the held targets at a path: the prefix locks above it, the locks and claims of the path itself and, if wanted,
 * those below it. A lease appears once for each such target. The iterator may also return other claims of the pools above the path.
 */
public final class HeldTargets implements Iterator<HeldTargets.Held> {
    /** One target of a lease. */
    public record Held(Lease lease, Target target) {}

    /** The holders of one target, or the claims of a pool if the target is null. */
    private record Holding(@Nullable Target target, Iterator<OrderedMap.Entry<LeaseId, Owner>> leases) {}

    private record Children(
            AbsolutePath parent, Mode mode, Iterator<OrderedMap.Entry<String, LockTree.Node<LeaseId, Owner>>> left) {}

    private final Locks locks;
    private final Deque<Holding> holdings = new ArrayDeque<>();
    private final Deque<Children> subtrees = new ArrayDeque<>();

    /** Finds the targets in a published state. */
    public HeldTargets(Locks locks, String namespace, AbsolutePath path, boolean belowToo) {
        this.locks = locks;
        for (int depth = 0; depth <= path.depth(); depth++) {
            AbsolutePath above = path.ancestor(depth);
            for (Mode mode : Mode.values()) {
                LockTree.Node<LeaseId, Owner> node = locks.holders().tree.node(namespace, mode, above);
                if (node != null && depth < path.depth()) {
                    add(new Target(above, Scope.PREFIX, mode), node);
                } else if (node != null) {
                    visit(path, mode, node, belowToo);
                }
            }
        }
        if (locks.pools().isClaimed(namespace, path)) {
            for (Pools.Pool pool : locks.pools().withClaimsAlong(namespace, path, belowToo)) {
                holdings.add(new Holding(null, pool.claims().iterator()));
            }
        }
    }

    private void visit(AbsolutePath path, Mode mode, LockTree.Node<LeaseId, Owner> node, boolean belowToo) {
        add(new Target(path, Scope.PREFIX, mode), node);
        add(new Target(path, Scope.ELEMENT, mode), node);
        if (belowToo && !node.children().isEmpty()) {
            subtrees.push(new Children(path, mode, node.children().iterator()));
        }
    }

    private void add(Target target, LockTree.Node<LeaseId, Owner> node) {
        if (!node.at(target.scope()).isEmpty()) {
            holdings.add(new Holding(target, node.at(target.scope()).iterator()));
        }
    }

    @Override
    public boolean hasNext() {
        while (holdings.isEmpty() && !subtrees.isEmpty()) {
            Children children = subtrees.element();
            OrderedMap.Entry<String, LockTree.Node<LeaseId, Owner>> child = children.left.next();
            if (!children.left.hasNext()) {
                subtrees.pop();
            }
            visit(children.parent.resolve(new SubPath(child.key())), children.mode, child.value(), true);
        }
        return !holdings.isEmpty();
    }

    @Override
    public Held next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Holding holding = holdings.element();
        Lease lease = locks.byId(holding.leases.next().key());
        if (!holding.leases.hasNext()) {
            holdings.remove();
        }
        return new Held(
                lease, holding.target != null ? holding.target : lease.targets().getFirst());
    }
}
