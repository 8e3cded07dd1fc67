package io.whatnot.client.internal.lease.cached;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.LossReason;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cached lease that stays without uses, until it is recalled or the client has too many. All but its checks require the client lock. */
public final class KeptLease implements LeaseStamp {
    private final CachedLease lease;

    private KeptLease(CachedLease lease) {
        this.lease = lease;
    }

    /**
     * Ends a use, and keeps its lease. Returns null if the lease is no cached one, or has ended.
     *
     * @param onEnd runs under the lock, before any release is sent. It gets no reason if the client releases the lease
     */
    public static @Nullable KeptLease after(LeaseContext use, Consumer<@Nullable LossReason> onEnd) {
        LeaseStamp stamp = use.stamp();
        use.releaseAsync();
        if (stamp instanceof CachedLease cached && cached.isValid()) {
            cached.onEnd = onEnd;
            return new KeptLease(cached);
        }
        return null;
    }

    public long sequence() {
        return lease.held.sequence();
    }

    @Override
    public boolean isValid() {
        return lease.isValid();
    }

    /** Counts as a use when the client chooses a lease to release. */
    public void touch() {
        lease.touch();
    }

    /** Releases it without a notice. */
    public void release() {
        lease.onEnd = null;
        lease.retire();
    }
}
