package io.whatnot.client.internal.lease;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.session.NamedLeases;
import io.whatnot.client.internal.session.Uses;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a change under a use behave as under an ordinary lease. The cluster knows only the cached lease, which has an owner of its
 * own. So the client refuses a change that names a closed use, and sends a change of the use's owner as one of the lease's owner.
 * Guarded by the client lock.
 */
final class UsesInChanges implements Uses {
    private final CachedLeases cached;

    UsesInChanges(CachedLeases cached) {
        this.cached = cached;
    }

    @Override
    public boolean makeRoom() {
        return cached.idle.makeRoom();
    }

    @Override
    public Attempt begin(String owner, Command command, NamedLeases leases) {
        if (cached.isEmpty()) {
            return new Change(owner, command, List.of(), List.of());
        }
        OwnerState sender = cached.owners.find(owner);
        List<LeaseUse> relied = new ArrayList<>(1);
        for (LeaseId id : leases.ids()) {
            CachedLease lease = cached.find(id);
            if (lease != null) {
                relied.add(named(lease, id, sender));
            }
        }
        Command sent =
                command instanceof Transaction transaction ? withComparedUses(transaction, sender, relied) : command;
        LeaseUse own = sender == null ? null : exclusiveUse(sender, command);
        if (own != null) {
            relied.add(own);
        }
        List<LeaseUse> unknown = new ArrayList<>(0);
        relied.forEach(use -> addIfNotRevealed(use.owner, unknown));
        if (sender != null) {
            addIfNotRevealed(sender, unknown);
        }
        relied.forEach(LeaseUse::callBegins);
        return new Change(
                own == null
                        ? owner
                        : LeaseCommand.ownerOfCached(own.lease().held.id()),
                sent,
                relied,
                unknown);
    }

    private static LeaseUse named(CachedLease lease, LeaseId id, @Nullable OwnerState sender) {
        LeaseUse use = openUse(lease, id, sender);
        if (use == null) {
            throw new WhatnotException(
                    ErrorCode.STALE_TOKEN,
                    Outcome.NOT_APPLIED,
                    "the change names cached lease " + id
                            + ", but no use of it that is open; acquire it again, and name"
                            + " the LeaseContext that you get");
        }
        if (!lease.isUsedOnlyBy(use.owner)) {
            throw new WhatnotException(
                    ErrorCode.LOCKED,
                    Outcome.NOT_APPLIED,
                    lease.held.targets() + " is locked: other owners in this client share lease " + id
                            + "; acquire an exclusive lease to write",
                    new Detail.Blocked(0, lease.blockers()));
        }
        if (lease.isShared) {
            lease.retire(); // another owner must not begin a use while the change is on its way
        }
        return use;
    }

    /** The use that an id stands for; null if that has ended. The object that a use has handed out stands for that use. */
    private static @Nullable LeaseUse openUse(CachedLease lease, LeaseId id, @Nullable OwnerState sender) {
        for (LeaseUse use : lease.uses()) {
            if (use.hasHandedOut(id)) {
                return use.isRunning() ? use : null;
            }
        }
        return lease.endedIds.contains(id) ? null : useOfACopy(lease, sender);
    }

    /** A copy of the id stands for the sender's own use, or else for the only use that it can have come from. */
    private static @Nullable LeaseUse useOfACopy(CachedLease lease, @Nullable OwnerState sender) {
        List<LeaseUse> open = lease.uses().stream().filter(LeaseUse::isRunning).toList();
        for (LeaseUse use : open) {
            if (use.owner == sender) {
                return use;
            }
        }
        if (open.isEmpty()) {
            return null;
        }
        lease.retire(); // so the next use gets an id of its own
        if (!lease.endedIds.isEmpty() || open.size() < lease.uses().size()) {
            throw new WhatnotException(
                    ErrorCode.STALE_TOKEN,
                    Outcome.NOT_APPLIED,
                    "the change names a copy of the id of cached lease " + lease.held.id() + ", which may be from a use"
                            + " that has ended; name the LeaseContext or its id(), or make the change as its owner");
        }
        return open.get(0);
    }

    /** The cluster would say that a closed use is held. So its comparison gets an id that no lease has. */
    private Transaction withComparedUses(Transaction asked, @Nullable OwnerState sender, List<LeaseUse> relied) {
        List<Compare> compares = new ArrayList<>(asked.compares());
        for (int i = 0; i < compares.size(); i++) {
            if (compares.get(i) instanceof Compare.Held held) {
                CachedLease lease = cached.find(held.lease());
                LeaseUse use = lease == null ? null : openUse(lease, held.lease(), sender);
                if (use != null) {
                    relied.add(use);
                } else if (lease != null) {
                    compares.set(i, new Compare.Held(new LeaseId(held.lease().session(), Long.MAX_VALUE)));
                }
            }
        }
        return new Transaction(asked.namespace(), compares, asked.then(), asked.otherwise());
    }

    /** The owner's use that the change most probably needs: the latest that covers its path, or else the latest. */
    private static @Nullable LeaseUse exclusiveUse(OwnerState owner, Command command) {
        LeaseUse best = null;
        for (LeaseUse use : owner.uses()) {
            if (use.isRunning()
                    && use.isHidden()
                    && !use.lease().isShared
                    && (best == null || covers(use, command) || !covers(best, command))) {
                best = use;
            }
        }
        return best;
    }

    private static boolean covers(LeaseUse use, Command command) {
        if (!(command instanceof ElementCommand change) || !change.namespace().equals(use.namespace())) {
            return false;
        }
        Target changed = new Target(change.path(), Scope.ELEMENT, Mode.EXCLUSIVE);
        return use.targets().stream().anyMatch(held -> held.covers(changed));
    }

    private static void addIfNotRevealed(OwnerState owner, List<LeaseUse> uses) {
        if (!owner.uses().stream().allMatch(LeaseUse::isRevealed)) {
            uses.addAll(owner.uses());
        }
    }

    /**
     * @param unknown the uses of the owners that the cluster may take for several, because it has not seen them all. They may end
     *     before the answer comes
     */
    private record Change(String owner, Command command, List<LeaseUse> relied, List<LeaseUse> unknown)
            implements Attempt {
        @Override
        public boolean clearUp(Refused refused) {
            boolean mayBeItsOwn = refused.code() == ErrorCode.LOCKED
                    && refused.detail() instanceof Detail.Blocked blocked
                    && blocked.blockers().stream().anyMatch(by -> isOfAnUnknownOwner(by.id(), by.owner()));
            if (mayBeItsOwn) {
                unknown.forEach(use -> use.owner.revealUses());
            }
            return mayBeItsOwn;
        }

        private boolean isOfAnUnknownOwner(LeaseId lease, String label) {
            return unknown.stream()
                    .anyMatch(use -> use.lease().held.id().session() == lease.session()
                            && (use.lease().held.id().equals(lease) || use.owner.label.equals(label)));
        }

        @Override
        public void end(boolean mayStillApply) {
            for (LeaseUse use : relied) {
                if (mayStillApply) {
                    use.lease().retire();
                }
                use.callEnds();
            }
        }
    }
}
