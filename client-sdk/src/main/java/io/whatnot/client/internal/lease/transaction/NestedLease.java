package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.LeaseStamp;
import io.whatnot.client.LossReason;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What a worker gets if it asks, inside the {@code call} of another owner's lease, for something that this lease covers. The cluster
 * would make it wait for that lease. The worker can't act as that owner either, which may have other workers.
 */
final class NestedLease extends HeldLease {
    private final HeldLease outer;
    private volatile boolean isReleased;

    NestedLease(HeldLease outer) {
        super(outer.context);
        this.outer = outer;
    }

    @Override
    public LeaseId id() {
        return outer.id();
    }

    @Override
    public List<Target> targets() {
        return outer.targets();
    }

    @Override
    public Token token() {
        return outer.token();
    }

    @Override
    public LeaseStamp stamp() {
        return outer.stamp();
    }

    @Override
    public String namespace() {
        return outer.namespace();
    }

    @Override
    public long leftNanos() {
        return isReleased ? 0 : outer.leftNanos();
    }

    @Override
    public long provenNanos() {
        return outer.provenNanos();
    }

    @Override
    public LossReason reason() {
        return outer.reason();
    }

    @Override
    public CompletableFuture<LossReason> lost() {
        return outer.lost();
    }

    @Override
    public void renew() throws InterruptedException {
        outer.renew();
    }

    @Override
    public CompletableFuture<Void> renewAsync() {
        return outer.renewAsync();
    }

    @Override
    public CompletableFuture<Void> sendRenew() {
        return outer.sendRenew();
    }

    @Override
    public CompletableFuture<Void> release() {
        isReleased = true;
        return DONE;
    }

    @Override
    public String toString() {
        return outer.toString();
    }
}
