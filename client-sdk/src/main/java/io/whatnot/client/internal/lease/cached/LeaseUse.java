package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.LossReason;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.LeaseTicket;
import io.whatnot.client.internal.lease.OwnerState;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One use of a cached lease, which is to its owner what an ordinary lease is. Changed only under the client lock. */
final class LeaseUse extends HeldLease implements OwnerState.Use {
    private enum State {
        OPEN,
        /** Its owner has closed it. It keeps the next use waiting until the calls that rely on it are answered. */
        CLOSING,
        CLOSED,
        LOST
    }

    /** What the cluster knows of its owner. */
    private enum Visibility {
        HIDDEN,
        REVEALING,
        REVEALED
    }

    final OwnerState owner;

    private final CachedLease lease;
    /** Equal to the lease's id, but an object of its own. So a change that names only the id still names one use. */
    private final LeaseId id;

    private volatile boolean hasShownId;

    private volatile State state = State.OPEN;
    private volatile LossReason reason = LossReason.UNPROVEN;
    private Visibility visibility;
    /** Whether it has asked for a copy of the lease. The copy shows the cluster its owner; the use still relies on the lease. */
    private boolean isCopied;

    private @Nullable ClientLease copy;
    /** The unanswered calls that rely on this use. */
    private int calls;
    // Both null until they are needed.
    private @Nullable CompletableFuture<LossReason> lost;
    private @Nullable CompletableFuture<Void> closed;

    LeaseUse(CachedLease lease, OwnerState owner) {
        super(lease.held.context);
        this.lease = lease;
        this.id = lease.held.newId();
        this.owner = owner;
        // An owner without a label sends no other request, so it has nothing to reveal.
        this.visibility = owner.label.equals(Owners.FRESH) ? Visibility.REVEALED : Visibility.HIDDEN;
    }

    /** The uses of an owner, oldest first. */
    @SuppressWarnings("unchecked") // no other class is a use
    static List<LeaseUse> of(OwnerState owner) {
        return (List<LeaseUse>) (List<?>) owner.uses();
    }

    CachedLease lease() {
        return lease;
    }

    @Override
    public String namespace() {
        return lease.held.namespace();
    }

    /** Whether it is neither released nor lost. */
    boolean isRunning() {
        return state == State.OPEN;
    }

    @Override
    public LeaseId id() {
        if (!hasShownId) {
            hasShownId = true;
            if (state == State.CLOSED || state == State.LOST) {
                context.lock().run(() -> lease.endedIds.add(id));
            }
        }
        return id;
    }

    /** Whether this is the very object that {@link #id} returns. */
    @SuppressWarnings("ReferenceEquality") // all uses of a lease have equal ids
    boolean hasHandedOut(LeaseId object) {
        return id == object;
    }

    @Override
    public List<Target> targets() {
        return lease.held.targets();
    }

    @Override
    public Token token() {
        return lease.held.token();
    }

    @Override
    public LeaseStamp stamp() {
        return lease;
    }

    // ---- whether it is held

    @Override
    public long leftNanos() {
        return state == State.OPEN ? lease.held.leftNanos() : 0;
    }

    @Override
    public long provenNanos() {
        return lease.held.provenNanos();
    }

    @Override
    public LossReason reason() {
        return reason;
    }

    @Override
    public void renew() {
        if (!isHeld()) {
            throw noLongerHeld();
        }
    }

    @Override
    public CompletableFuture<Void> renewAsync() {
        return sendRenew();
    }

    @Override
    public CompletableFuture<Void> sendRenew() {
        return isHeld() ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(noLongerHeld());
    }

    @Override
    public CompletableFuture<LossReason> lost() {
        return context.lock().get(() -> {
            if (state == State.LOST) {
                return CompletableFuture.completedFuture(reason);
            }
            if (lost == null) {
                lost = new CompletableFuture<>();
            }
            return ClientFuture.of(lost, context.callbacks());
        });
    }

    /** The lease is lost, and has forgotten this use. */
    void lose(LossReason why) {
        CompletableFuture<LossReason> told = state == State.OPEN ? lost : null;
        CompletableFuture<Void> awaited = closed;
        if (state == State.OPEN) {
            reason = why;
            state = State.LOST;
            context.bodies().lost(this, why);
        } else {
            state = State.CLOSED;
        }
        leaveOwner();
        context.lock().later(() -> {
            if (told != null) {
                told.complete(why);
            }
            if (awaited != null) {
                awaited.complete(null);
            }
        });
    }

    // ---- showing the cluster its owner

    @Override
    public boolean isHidden() {
        return visibility == Visibility.HIDDEN;
    }

    /** Whether the cluster has answered the attempt to reveal it. */
    boolean isRevealed() {
        return visibility == Visibility.REVEALED;
    }

    boolean isCopied() {
        return isCopied;
    }

    /** Gives its owner an ordinary lease: the lease itself, or a copy if other owners share it. */
    @Override
    public void reveal() {
        if (visibility != Visibility.HIDDEN || state == State.CLOSED || state == State.LOST) {
            return;
        }
        visibility = Visibility.REVEALING;
        if (lease.isUsedOnlyBy(owner)) {
            lease.handTo(owner, () -> visibility = Visibility.REVEALED);
        } else {
            isCopied = true;
            callBegins();
            lease.copyFor(owner, new CopyReceiver());
        }
    }

    private final class CopyReceiver implements LeaseTicket.Receiver, ClientLease.Observer {
        @Override
        public void granted(ClientLease granted) {
            if (state == State.OPEN) {
                copy = granted;
                granted.tell(this);
            } else {
                granted.release();
            }
            answered();
        }

        @Override
        public void ended(@Nullable LossReason why) {
            copy = null;
        }

        @Override
        public List<LeaseContext> shown(ClientLease granted) {
            return List.of();
        }

        @Override
        public void refused(Refused refused) {
            if (refused.code() == ErrorCode.RESOURCE_EXHAUSTED && state == State.OPEN) {
                visibility = Visibility.HIDDEN;
                callEnds();
                owner.stopWaiting(refused);
            } else {
                failed(Errors.of(refused));
            }
        }

        @Override
        public void failed(WhatnotException why) {
            if (state == State.OPEN) {
                context.logger(LeaseUse.class)
                        .warn("the cluster can't find a deadlock through {}: {}", LeaseUse.this, why.getMessage());
            }
            answered();
        }

        private void answered() {
            visibility = Visibility.REVEALED;
            callEnds();
        }
    }

    // ---- ending

    void callBegins() {
        calls++;
    }

    void callEnds() {
        CompletableFuture<Void> awaited = closed;
        if (--calls == 0 && state == State.CLOSING && awaited != null) {
            CompletableFuture<Void> left = leave();
            context.lock().later(() -> left.thenRun(() -> awaited.complete(null)));
        }
    }

    @Override
    public CompletableFuture<Void> release() {
        return context.lock().get(() -> {
            if (state == State.OPEN) {
                state = State.CLOSING;
                closed = calls == 0 ? leave() : new CompletableFuture<>();
            }
            return closed == null ? CompletableFuture.completedFuture(null) : closed;
        });
    }

    private CompletableFuture<Void> leave() {
        state = State.CLOSED;
        leaveOwner();
        return lease.remove(this);
    }

    private void leaveOwner() {
        if (hasShownId) {
            lease.endedIds.add(id);
        }
        owner.remove(this);
        if (copy != null) {
            copy.release();
        }
    }

    @Override
    public String toString() {
        return "use of cached lease " + id + " on " + targets() + (state == State.OPEN ? "" : ", over");
    }
}
