package io.whatnot.client.internal.lease;

import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result.Refused;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one owner of this client holds and asks for. The cluster finds a deadlock only if it sees all that a waiting owner holds,
 * and all that a holding owner waits for. This class tells when it must be shown. Guarded by the client lock.
 */
public final class OwnerState {
    /** A use of a cached lease. The cluster does not know its owner while it is <i>hidden</i>. */
    public interface Use {
        boolean isHidden();

        /** Gives its owner an ordinary lease, which the cluster can see. */
        void reveal();

        boolean conflictsWith(LeaseCommand.Acquire request);
    }

    /** The owners with a label that hold or ask for something. */
    public static final class All {
        private final Map<String, OwnerState> byLabel = new HashMap<>();

        /** Returns the state of an owner. The caller must add something to it. */
        public OwnerState of(String label) {
            if (label.equals(Owners.FRESH)) {
                return new OwnerState(this, label);
            }
            return byLabel.computeIfAbsent(label, unknown -> new OwnerState(this, label));
        }

        public @Nullable OwnerState find(String label) {
            return byLabel.get(label);
        }
    }

    public final String label;

    private final All all;
    private final List<Use> uses = new ArrayList<>(1);
    private final Set<ClientLease> ordinaryLeases = new LinkedHashSet<>();
    /** Oldest first. Only a single request can wait inside the client. */
    private final List<PendingAcquire> asks = new ArrayList<>(1);

    private OwnerState(All all, String label) {
        this.all = all;
        this.label = label;
    }

    /** Whether it holds nothing and asks for nothing, so that nobody can be waiting for it. */
    boolean isEmpty() {
        return !isAsking() && !isHolding();
    }

    boolean isHolding() {
        return !ordinaryLeases.isEmpty() || !uses.isEmpty();
    }

    public boolean isAsking() {
        return !asks.isEmpty();
    }

    /** Adds a request. An earlier one moves to the cluster, because the owner may soon hold something while it waits. */
    void asks(PendingAcquire ask) {
        asks.add(ask);
        if (asks.size() > 1) {
            asks.get(0).moveToTheCluster();
        }
    }

    void stopsAsking(PendingAcquire ask) {
        asks.remove(ask);
        forgetIfEmpty();
    }

    /** The cluster has refused to learn of one of its uses, so it must not wait. */
    public void stopWaiting(Refused why) {
        List.copyOf(asks).forEach(ask -> ask.stopWaiting(why));
    }

    void holds(ClientLease ordinary) {
        ordinaryLeases.add(ordinary);
        ordinary.tell(why -> {
            ordinaryLeases.remove(ordinary);
            forgetIfEmpty();
        });
    }

    public void add(Use use) {
        uses.add(use);
    }

    public void remove(Use use) {
        uses.remove(use);
        forgetIfEmpty();
    }

    private void forgetIfEmpty() {
        if (isEmpty()) {
            all.byLabel.remove(label, this);
        }
    }

    /** Its uses of cached leases, oldest first. */
    public List<Use> uses() {
        return uses;
    }

    /** Whether it has a use of which the cluster has not been told. */
    boolean hasHiddenUses() {
        return !uses.isEmpty() && uses.stream().anyMatch(Use::isHidden);
    }

    /** Whether one of its uses conflicts with its request, which is no conflict for the same owner. */
    boolean usesWhatConflictsWith(LeaseCommand.Acquire request) {
        for (Use use : uses) {
            if (use.conflictsWith(request)) {
                return true;
            }
        }
        return false;
    }

    /** Turns all its uses into ordinary leases. */
    public void revealUses() {
        List.copyOf(uses).forEach(Use::reveal);
    }
}
