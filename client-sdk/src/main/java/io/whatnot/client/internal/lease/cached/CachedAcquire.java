package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.QueuePosition;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.OwnerState;
import io.whatnot.client.internal.lease.PendingAcquire;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a call for a cached lease that happens inside the client. Guarded by the client lock.
 *
 * <p>Such a call can wait in two queues. The {@link LocalQueue} passes a cached lease from one use to the next, without a request. The
 * call moves from there to the cluster's queue if the client has no lease that it may use.
 *
 * <p>The cluster detects deadlocks, but it can't see the local queue. So an owner waits there only if it holds nothing and has no other
 * call. Then no other owner can be waiting for its locks.
 */
final class CachedAcquire implements PendingAcquire.LocalStage {
    private final ClientContext context;
    private final CachedLeases cached;
    private final PendingAcquire call;
    private final LocalQueue.Key key;

    /** The queue in which this call waits, or on whose behalf it asks the cluster. */
    private @Nullable LocalQueue queue;
    /** Set while the call waits in that queue. */
    private @Nullable RestartableTimer timeout;

    CachedAcquire(ClientContext context, CachedLeases cached, PendingAcquire call) {
        this.context = context;
        this.cached = cached;
        this.call = call;
        this.key = LocalQueue.Key.of(call.asked());
    }

    /** Takes the cached lease if it admits this owner. Otherwise fails at once, waits locally, or asks the cluster. */
    void start(boolean mayWaitLocally) {
        call.startWith(this);
        CachedLease lease = cached.provenLease(key);
        if (lease != null && lease.admits(call.owner())) {
            use(lease);
        } else if (lease != null && call.asked().waitMillis() == 0 && !lease.isUsedBy(call.owner())) {
            call.timeOut(1, lease.blockers());
        } else if (lease != null && mayWaitLocally) {
            LocalQueue busy = cached.queue(key);
            waitLocally(busy);
            if (call.hasQueueListener()) {
                call.queued(new QueuePosition(busy.position(this), lease.blockers()));
            }
        } else if (mayWaitLocally && !call.hasQueueListener() && cached.isWorthCaching(key)) {
            waitOrAskFirst(cached.queue(key)); // not with a listener: only the cluster knows the position now
        } else {
            askTheCluster();
        }
    }

    /** Without a usable lease, only the first call asks the cluster. A second request would recall what the first gets. */
    private void waitOrAskFirst(LocalQueue withoutLease) {
        if (withoutLease.isBusy()) {
            waitLocally(withoutLease);
        } else {
            queue = withoutLease;
            withoutLease.letAsk(this);
        }
    }

    private void waitLocally(LocalQueue busy) {
        queue = busy;
        call.waitsLocally();
        busy.enqueue(this);
        timeout = context.timer(() -> {
            CachedLease lease = busy.provenLease();
            List<Blocker> blockers = lease == null ? List.of() : lease.blockers();
            if (timeout != null) { // the check of the lease may have found it lost, and advanced the queue
                call.timeOut(busy.position(this), blockers);
            }
        });
        timeout.start(call.asked().waitMillis());
    }

    /** Gives this call a use of the lease. */
    void use(CachedLease lease) {
        OwnerState owner = call.owner();
        LeaseUse use = lease.begin(owner);
        call.succeed(use);
        if (owner.isAsking()) { // the owner's other call may be waiting in the cluster
            use.reveal();
        }
    }

    void askTheCluster() {
        stopWaiting();
        call.askTheCluster();
    }

    @Override
    public void moveToTheCluster() {
        if (timeout != null) {
            finished();
            call.askTheCluster();
        }
    }

    @Override
    public boolean wantsCachedLease() {
        return cached.isWorthCaching(key);
    }

    @Override
    public void granted(ClientLease lease) {
        if (lease.grantedAs() == Caching.CACHED) {
            use(cached.keep(key, lease));
            cached.queue(key).advance(); // calls may wait locally for this lease, even if this one did not
        } else { // recalled before the grant arrived, so it serves this use only
            CachedLease recalled = new CachedLease(cached, lease, null);
            use(recalled);
            cached.contention.note(key, false);
            recalled.giveUpCaching();
        }
    }

    @Override
    public void unanswered() {
        if (queue != null) {
            queue.disband();
        }
    }

    @Override
    public void finished() {
        stopWaiting();
        LocalQueue left = queue;
        queue = null;
        if (left != null) {
            left.remove(this);
            left.advance();
        }
    }

    private void stopWaiting() {
        if (timeout != null) {
            timeout.stop();
            timeout = null;
        }
    }
}
