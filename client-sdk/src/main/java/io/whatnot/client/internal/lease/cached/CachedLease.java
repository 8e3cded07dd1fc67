package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.LossReason;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.LeaseTicket;
import io.whatnot.client.internal.lease.OwnerState;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that the cluster has granted as cached, and its running uses. While it is in a {@link LocalQueue}, new uses may begin.
 * When it has left the queue, it is <i>retired</i>, and ends with its last use. Guarded by the client lock, except as a stamp.
 */
final class CachedLease implements ClientLease.Observer, LeaseStamp {
    private static final CompletableFuture<Void> STILL_HELD = HeldLease.DONE;

    final ClientLease held;
    /** Whether several owners may use it at once. */
    final boolean isShared;

    final EndedIds endedIds = new EndedIds();
    /** How many sweeps have found it idle. */
    int idleSweeps;

    /** Set while it is a {@link KeptLease}. */
    @Nullable
    Consumer<@Nullable LossReason> onEnd;

    private final CachedLeases all;
    private final List<LeaseUse> uses = new ArrayList<>(1);
    /** Null once it is retired. */
    private @Nullable LocalQueue queue;
    /** Whether the client has told the cluster that it is in use. */
    private boolean isAdopted;

    private long usesBegun;
    /** Whether it was checked as a stamp: since the last sweep, and before that. */
    private volatile boolean isChecked;

    private boolean wasChecked;

    CachedLease(CachedLeases all, ClientLease held, @Nullable LocalQueue queue) {
        this.all = all;
        this.held = held;
        this.queue = queue;
        this.isShared = held.targets().stream().allMatch(target -> target.mode() == Mode.SHARED);
        held.tell(this);
        all.add(this);
    }

    @Override
    public boolean isValid() {
        touch();
        return held.isHeld();
    }

    void touch() {
        if (!isChecked) { // a write in each call would make the readers' cores compete
            isChecked = true;
        }
    }

    /** Whether it was checked as a stamp since the last call. */
    boolean takeChecked() {
        boolean checked = isChecked;
        wasChecked |= checked;
        isChecked = false;
        return checked;
    }

    // ---- uses

    /** Whether an owner may begin a use now; null stands for an owner that holds nothing. */
    boolean admits(@Nullable OwnerState owner) {
        return uses.isEmpty() || isShared || uses.stream().anyMatch(use -> use.owner == owner && use.isRunning());
    }

    boolean isUsedBy(OwnerState owner) {
        return uses.stream().anyMatch(use -> use.owner == owner);
    }

    boolean isUsedOnlyBy(OwnerState owner) {
        return uses.stream().allMatch(use -> use.owner == owner);
    }

    List<LeaseUse> uses() {
        return uses;
    }

    /** Its first use, for a request that has to wait for it. */
    List<Blocker> blockers() {
        return uses.isEmpty() ? List.of() : List.of(held.asBlocker(uses.get(0).owner.label));
    }

    LeaseUse begin(OwnerState owner) {
        LeaseUse use = new LeaseUse(this, owner);
        owner.add(use);
        if (uses.isEmpty()) {
            all.idle.remove(this);
        }
        uses.add(use);
        usesBegun++;
        all.running++;
        return use;
    }

    /** Ends a use. If that releases the lease, the future completes with the release. */
    CompletableFuture<Void> remove(LeaseUse use) {
        uses.remove(use);
        all.running--;
        if (!uses.isEmpty()) {
            OwnerState last = uses.get(0).owner;
            if (use.owner != last && isUsedOnlyBy(last) && uses.stream().anyMatch(LeaseUse::isCopied)) {
                handTo(last, () -> {}); // it may be waiting for this very lease, to upgrade
            }
            return STILL_HELD;
        }
        if (queue == null) {
            return held.release();
        }
        queue.advance();
        if (queue != null && uses.isEmpty()) {
            all.idle.add(this);
        }
        return STILL_HELD;
    }

    // ---- retiring

    /** Lets no new use begin, and releases the lease if none is running. */
    void retire() {
        LocalQueue left = queue;
        queue = null;
        if (uses.isEmpty()) {
            held.release(); // before the next request of the queue, which would only wait for it
        }
        if (left != null) {
            left.leaseLeaves();
        }
    }

    @Override
    public void recalled() {
        noteOutcome();
        giveUpCaching();
    }

    /** Retires it. If it is in use, tells the cluster, so that others stop repeating their tries. */
    void giveUpCaching() {
        retire();
        if (!uses.isEmpty() && !isAdopted) {
            LeaseUse first = uses.get(0);
            if (first.isHidden() && isUsedOnlyBy(first.owner)) {
                first.reveal();
            } else {
                isAdopted = true;
                held.handTo(Owners.FRESH, () -> {});
            }
        }
    }

    /** Makes it an ordinary lease of its only user. Runs {@code done} under the lock when the cluster has answered. */
    void handTo(OwnerState owner, Runnable done) {
        noteOutcome();
        isAdopted = true;
        held.handTo(owner.label, done);
        retire();
    }

    /** Asks for an ordinary lease for one of the owners that share this one. */
    void copyFor(OwnerState owner, LeaseTicket.Receiver receiver) {
        held.copyFor(owner.label, receiver);
    }

    /** Records whether caching has saved a request, when it ends against the client's will. */
    private void noteOutcome() {
        if (queue != null) {
            all.contention.note(queue.key, usesBegun > 1 || isChecked || wasChecked);
        }
    }

    @Override
    public void ended(@Nullable LossReason why) {
        all.remove(this);
        all.running -= uses.size();
        List<LeaseUse> lost = List.copyOf(uses);
        uses.clear();
        if (why != null) {
            lost.forEach(use -> use.lose(why));
        }
        retire();
        if (onEnd != null) {
            onEnd.accept(why);
        }
    }

    @Override
    public List<LeaseContext> shown(ClientLease lease) {
        return uses.stream()
                .filter(LeaseUse::isRunning)
                .map(LeaseContext.class::cast)
                .toList();
    }
}
