package io.whatnot.client.internal.lease;

import io.whatnot.client.internal.base.Owners;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Holds an owner's new requests back until the cluster has confirmed its cancels. An owner can wait only once, so a
 * request that overtook a cancel would be refused with OWNER_BUSY. Guarded by the client lock.
 */
final class PendingCancels {
    private record OfOwner(Set<LeaseTicket> cancelled, Set<LeaseTicket> heldBack) {}

    private final Map<String, OfOwner> byOwner = new HashMap<>();

    /** The ticket's cancel is being sent. */
    void add(LeaseTicket cancelled) {
        if (!cancelled.owner().equals(Owners.FRESH)) {
            byOwner.computeIfAbsent(cancelled.owner(), _ -> new OfOwner(new LinkedHashSet<>(), new LinkedHashSet<>()))
                    .cancelled
                    .add(cancelled);
        }
    }

    /** Returns whether the request may be sent now. If not, it is resumed after the last cancel of its owner. */
    boolean admit(LeaseTicket request) {
        OfOwner pending = byOwner.get(request.owner());
        if (pending != null) {
            pending.heldBack.add(request);
        }
        return pending == null;
    }

    boolean hasAnyOf(String owner) {
        return byOwner.containsKey(owner);
    }

    /** Forgets a ticket, whether it was cancelled or held back. */
    void remove(LeaseTicket ticket) {
        OfOwner pending = byOwner.get(ticket.owner());
        if (pending != null) {
            pending.heldBack.remove(ticket);
            if (pending.cancelled.remove(ticket) && pending.cancelled.isEmpty()) {
                byOwner.remove(ticket.owner());
                pending.heldBack.forEach(LeaseTicket::resume);
            }
        }
    }
}
