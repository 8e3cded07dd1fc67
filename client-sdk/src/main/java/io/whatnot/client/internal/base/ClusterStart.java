package io.whatnot.client.internal.base;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The wait of the elastic node in this process for its cluster. A founding by timing can take longer than a request may.
 * If requests failed meanwhile, the application might end, and the time would begin again with each restart.
 */
public final class ClusterStart {
    private final Scheduler scheduler;
    private volatile Supplier<String> waitsFor = () -> "";
    private volatile boolean isAwaited;
    private volatile long dueNanos;

    ClusterStart(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** The node needs up to this time to found a cluster that serves. */
    public void await(long foundingMillis, Supplier<String> reason) {
        waitsFor = reason;
        dueNanos = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(foundingMillis);
        isAwaited = true;
    }

    /** The cluster has served this client. */
    public void isOver() {
        if (isAwaited) {
            isAwaited = false;
        }
    }

    long leftMillis() {
        return isAwaited ? Math.max(0, TimeUnit.NANOSECONDS.toMillis(dueNanos - scheduler.nanoTime())) : 0;
    }

    /** Why the node has no cluster; empty if it has one, or if there is no such node. */
    public String waitsFor() {
        return waitsFor.get();
    }
}
