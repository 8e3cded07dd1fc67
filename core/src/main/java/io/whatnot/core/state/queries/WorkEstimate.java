package io.whatnot.core.state.queries;

import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.KeyTree;
import io.whatnot.core.state.session.Session;
import java.util.List;
import java.util.stream.Stream;

/**
 * Estimates how many things a request touches that its bytes don't tell of. Some commands must take effect in one revision,
 * such as a recursive delete or the end of a session. So the leader keeps an entry short by putting few of them into it.
 * The estimate is no part of the rules, and may come from a slightly older state.
 */
public final class WorkEstimate {
    /** The work with which an entry is full. */
    public static final int ENTRY_MAX = 4_000;

    /** A look at a thing, which changes nothing, costs about this much less than a change. */
    private static final int LOOKS_PER_CHANGE = 8;

    private WorkEstimate() {}

    /** About as many units as the request causes events; 0 for an ordinary request. It takes O(depth) for each operation. */
    public static long of(State state, Request request) {
        Command command = request.command();
        if (command instanceof LeaseCommand.Acquire acquire) {
            return ifWide(acquire.targets()) + skippedLocks(state, request, acquire.namespace(), acquire.targets());
        }
        if (command instanceof LeaseCommand.Release release) {
            return ifWide(state, new LeaseId(request.session(), release.lease()));
        }
        if (command instanceof LeaseCommand.Cancel cancel) {
            return ifWide(state, new LeaseId(request.session(), cancel.request()));
        }
        if (command instanceof LeaseCommand.Adopt adopt) {
            return ifWide(state, new LeaseId(request.session(), adopt.lease()));
        }
        if (command instanceof AdminCommand.Revoke revoke) {
            return ifWide(state, revoke.lease());
        }
        if (command instanceof ElementCommand element) {
            return of(state, request, element);
        }
        if (command instanceof KeyCommand key) {
            KeySpace space = state.keys.space(key.namespace());
            return space == null ? 0 : of(space, key);
        }
        if (command instanceof Transaction transaction) {
            return Stream.concat(transaction.then().stream(), transaction.otherwise().stream())
                    .mapToLong(operation -> operation instanceof Transaction.Operation.Change change
                            ? 1 + of(state, request, change.command())
                            : 0)
                    .sum();
        }
        if (command instanceof SessionCommand.Close) {
            return owned(state, request.session());
        }
        if (command instanceof SessionCommand.Reclaim reclaim) {
            return reclaim.held().stream()
                            .mapToLong(held -> 1 + ifWide(held.lease().targets()))
                            .sum()
                    + owned(state, reclaim.session());
        }
        if (command instanceof PoolCommand pool) {
            Pools.Pool present = state.locks.pools().at(new Pools.Place(pool.namespace(), pool.path()));
            return present == null
                    ? 0
                    : present.claims().size() + present.queue().size();
        }
        if (command instanceof NamespaceCommand.Drop drop) {
            return (long) state.elements.count(drop.namespace())
                    + state.locks.pools().count(drop.namespace())
                    + state.locks.waitingCount()
                    + owned(state, request.session());
        }
        boolean mayTouchAll = command instanceof AccessCommand
                || command instanceof ClusterCommand.ResolveWaits
                || command instanceof AdminCommand;
        return mayTouchAll ? ENTRY_MAX : 0;
    }

    private static long of(State state, Request request, ElementCommand command) {
        if (!(command instanceof ElementCommand.Delete delete) || !delete.recursive()) {
            return 0;
        }
        KeySpace keys = state.keys.space(delete.namespace());
        long below = keys == null
                ? state.elements.countBelow(delete.namespace(), delete.path())
                : KeyTree.subtree(delete.path()).stream().mapToLong(keys::count).sum();
        Target prefix = new Target(delete.path(), Scope.PREFIX, Mode.EXCLUSIVE);
        return below + skippedLocks(state, request, delete.namespace(), List.of(prefix));
    }

    private static long ifWide(State state, LeaseId id) {
        Lease lease = state.locks.lease(id);
        WaitingRequest waiting = lease == null ? state.locks.waiting(id) : null;
        return lease != null ? ifWide(lease.targets()) : waiting != null ? ifWide(waiting.targets()) : 0;
    }

    /** Its targets go into several indexes, and a request that waits also searches from each. */
    private static long ifWide(List<Target> targets) {
        return targets.size() > LeaseCommand.NARROW_TARGETS_MAX ? 2L * targets.size() : 0;
    }

    /** A refusal lists the blockers, and has to pass the requesting owner's own locks for that. */
    private static long skippedLocks(State state, Request request, String namespace, List<Target> targets) {
        long own = 0;
        if (owned(state, request.session()) > LOOKS_PER_CHANGE * LOOKS_PER_CHANGE) {
            for (Target target : targets) {
                own += state.locks.ownAgainst(namespace, target, Owner.of(request));
            }
        }
        return own / LOOKS_PER_CHANGE;
    }

    private static long owned(State state, long id) {
        Session session = state.sessions.get(id);
        return session == null ? 0 : session.owned();
    }

    private static long of(KeySpace space, KeyCommand command) {
        if (command instanceof KeyCommand.Write write) {
            return of(space, write.operation());
        }
        if (command instanceof KeyCommand.Revoke revoke) {
            KeyLease lease = space.lease(revoke.lease());
            return lease == null ? 0 : lease.keys().size();
        }
        return command instanceof KeyCommand.Compact ? space.history().size() / LOOKS_PER_CHANGE : 0;
    }

    private static long of(KeySpace space, KeyOperation operation) {
        if (operation instanceof KeyOperation.Delete delete) {
            return space.count(delete.range());
        }
        if (operation instanceof KeyOperation.Get get) {
            return (space.count(get.range())
                            + (get.revision() == 0 ? 0 : space.history().size()))
                    / LOOKS_PER_CHANGE;
        }
        long work = 0;
        if (operation instanceof KeyOperation.Branch branch) {
            for (KeyComparison condition : branch.conditions()) {
                work += space.count(condition.range()) / LOOKS_PER_CHANGE;
            }
            for (List<KeyOperation> list : List.of(branch.then(), branch.otherwise())) {
                for (KeyOperation inner : list) {
                    work += 1 + of(space, inner);
                }
            }
        }
        return work;
    }
}
