package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.lease.OwnerState;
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
 * Checks the writes of threads that share a cached lease. Guarded by the client lock.
 *
 * <p>The cluster sees one long lease, while the application sees many short ones: a {@link LeaseUse} for each acquire and
 * close. So the cluster can't tell that thread A has closed its use and thread B has the lease now. If A still writes, this
 * class refuses that in the client. The cluster does not know B either, because a cached lease has an owner of its own. B's
 * use is <i>hidden</i> until the client {@linkplain LeaseUse#reveal reveals} it, which usually ends the caching.
 * These rules apply to each attempt to send a command:
 *
 * <ul>
 *   <li>A cached lease that the command names must stand for an open use, or the command fails with STALE_TOKEN. If
 *       another owner also uses that lease, it fails with LOCKED.
 *   <li>In a transaction, the comparison "this lease is held" is false if the use has ended.
 *   <li>If the sender has a hidden exclusive use, the command is sent as the owner of that cached lease. Otherwise the
 *       sender's own lock would block it.
 *   <li>The uses that the command relies on are <i>pinned</i>: their close waits until the attempt ends.
 * </ul>
 */
final class CachedLeaseGuard implements Uses {
    private final CachedLeases cached;

    CachedLeaseGuard(CachedLeases cached) {
        this.cached = cached;
    }

    @Override
    public boolean makeRoom() {
        return cached.idle.makeRoom();
    }

    @Override
    public Attempt begin(String owner, Command command, NamedLeases leases) {
        if (cached.isEmpty()) {
            return new GuardedAttempt(owner, command, List.of(), List.of());
        }
        OwnerState sender = cached.owners.find(owner);
        List<LeaseUse> pinned = new ArrayList<>(1);
        for (LeaseId id : leases.ids()) {
            CachedLease lease = cached.find(id);
            if (lease != null) {
                pinned.add(requireWritableUse(lease, id, sender));
            }
        }
        Command sent = command instanceof Transaction transaction ? checkHeld(transaction, sender, pinned) : command;
        LeaseUse sendersUse = sender == null ? null : hiddenExclusiveUse(sender, command);
        if (sendersUse != null) {
            pinned.add(sendersUse);
        }
        List<LeaseUse> unrevealed = new ArrayList<>(0);
        pinned.forEach(use -> addIfNotRevealed(use.owner, unrevealed));
        if (sender != null) {
            addIfNotRevealed(sender, unrevealed);
        }
        pinned.forEach(LeaseUse::callBegins);
        return new GuardedAttempt(
                sendersUse == null
                        ? owner
                        : LeaseCommand.ownerOfCached(sendersUse.lease().held.id()),
                sent,
                pinned,
                unrevealed);
    }

    /** Returns the use behind a lease that the command names. Throws unless the command may write under it. */
    private static LeaseUse requireWritableUse(CachedLease lease, LeaseId id, @Nullable OwnerState sender) {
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

    /** The open use that an id stands for; null if it has ended. The uses' ids are equal, so the object's identity selects the use. */
    private static @Nullable LeaseUse openUse(CachedLease lease, LeaseId id, @Nullable OwnerState sender) {
        for (LeaseUse use : lease.uses()) {
            if (use.hasHandedOut(id)) {
                return use.isRunning() ? use : null;
            }
        }
        return lease.endedIds.contains(id) ? null : useOfCopiedId(lease, sender);
    }

    /**
     * Resolves an id object that no use has returned, such as a parsed one. It stands for the sender's open use, or else
     * for the oldest open use. In the second case, this throws if the id may have been copied from a use that has ended.
     */
    private static @Nullable LeaseUse useOfCopiedId(CachedLease lease, @Nullable OwnerState sender) {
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

    /** The cluster would report a closed use as held. So its comparison gets an id that no lease has, and is false. */
    private Transaction checkHeld(Transaction original, @Nullable OwnerState sender, List<LeaseUse> pinned) {
        List<Compare> compares = new ArrayList<>(original.compares());
        for (int i = 0; i < compares.size(); i++) {
            if (compares.get(i) instanceof Compare.Held held) {
                CachedLease lease = cached.find(held.lease());
                LeaseUse use = lease == null ? null : openUse(lease, held.lease(), sender);
                if (use != null) {
                    pinned.add(use);
                } else if (lease != null) {
                    compares.set(i, new Compare.Held(new LeaseId(held.lease().session(), Long.MAX_VALUE)));
                }
            }
        }
        return new Transaction(original.namespace(), compares, original.then(), original.otherwise());
    }

    /** Among the owner's hidden exclusive uses, the latest that covers the command's path, or else the latest. */
    private static @Nullable LeaseUse hiddenExclusiveUse(OwnerState owner, Command command) {
        LeaseUse best = null;
        for (LeaseUse use : LeaseUse.of(owner)) {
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
        if (!LeaseUse.of(owner).stream().allMatch(LeaseUse::isRevealed)) {
            uses.addAll(LeaseUse.of(owner));
        }
    }

    /**
     * @param unrevealed all uses of the sender and of the pinned uses' owners, for each of these owners with a use that is not
     *     revealed yet. The cluster takes such an owner for several, so its own lock can block the command. These uses may
     *     end before the answer comes
     */
    private record GuardedAttempt(String owner, Command command, List<LeaseUse> pinned, List<LeaseUse> unrevealed)
            implements Attempt {
        @Override
        public boolean revealIfOwn(Refused refused) {
            boolean mayBeSelfBlocked = refused.code() == ErrorCode.LOCKED
                    && refused.detail() instanceof Detail.Blocked blocked
                    && blocked.blockers().stream().anyMatch(by -> isOfUnrevealedOwner(by.id(), by.owner()));
            if (mayBeSelfBlocked) {
                unrevealed.forEach(use -> use.owner.revealUses());
            }
            return mayBeSelfBlocked;
        }

        /** A lease that other owners share blocks the command anyway, and a full session could not reveal its use. */
        private boolean isOfUnrevealedOwner(LeaseId lease, String label) {
            return unrevealed.stream()
                    .anyMatch(use -> use.lease().held.id().session() == lease.session()
                            && (use.lease().held.id().equals(lease)
                                    ? use.lease().isUsedOnlyBy(use.owner)
                                    : use.owner.label.equals(label)));
        }

        @Override
        public void end(boolean mayStillApply) {
            for (LeaseUse use : pinned) {
                if (mayStillApply) {
                    use.lease().retire();
                }
                use.callEnds();
            }
        }
    }
}
