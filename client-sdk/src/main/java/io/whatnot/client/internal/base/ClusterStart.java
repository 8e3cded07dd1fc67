package io.whatnot.client.internal.base;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The wait of the elastic node in this process for its first cluster. A fence and a recovery can take longer than a request may. If
 * requests failed meanwhile, the application might end, and the wait would begin again with each restart. So their time-out counts only
 * from the end of the wait, for as long as that end is known. Safe for any number of threads.
 */
public final class ClusterStart {
    /** After each known wait, the node has to learn of the next one, or to begin the cluster. */
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Scheduler scheduler;
    private final long requestNanos;
    private volatile Supplier<String> waitsFor = () -> "";
    private volatile boolean isAwaited;
    private LongSupplier waitMillis = () -> 0;
    private boolean hasNode;

    /** The end that was known from the beginning; once the start is over, its real end. */
    private long plannedNanos;

    /** The end of the node's latest known wait, and of the cluster's recovery. */
    private long waitEndNanos;

    private long recoveryEndNanos;

    ClusterStart(Scheduler scheduler, long requestMillis) {
        this.scheduler = scheduler;
        this.requestNanos = TimeUnit.MILLISECONDS.toNanos(requestMillis);
    }

    /**
     * Lets first requests wait for the own node's start.
     *
     * @param foundingMillis what the start is known to need before the node has looked
     * @param waitMillis the rest of the node's present wait; 0 if it is unknown. It must not block
     */
    public synchronized void await(long foundingMillis, LongSupplier waitMillis, Supplier<String> reason) {
        this.waitsFor = reason;
        this.waitMillis = waitMillis;
        plannedNanos = after(foundingMillis);
        waitEndNanos = scheduler.nanoTime() - STEP_NANOS;
        recoveryEndNanos = scheduler.nanoTime();
        hasNode = true;
        isAwaited = true;
    }

    /** A node has reported the rest of its cluster's recovery. */
    public synchronized void recovers(long leftMillis) {
        recoveryEndNanos = after(leftMillis);
    }

    /** The cluster has served this client. */
    public void isOver() {
        if (isAwaited) {
            synchronized (this) {
                plannedNanos = Math.min(0, endNanos() - scheduler.nanoTime()) + scheduler.nanoTime();
                isAwaited = false;
            }
        }
    }

    /** Whether the own node has yet to get a cluster that serves. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Returns when a time-out that would begin at this time does begin, as far as is known now. */
    public synchronized long postpone(long beginNanos) {
        return hasNode ? later(beginNanos, endNanos()) : beginNanos;
    }

    /** For how much longer no request may time out. */
    public synchronized long graceMillis() {
        return hasNode
                ? Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos() + requestNanos - scheduler.nanoTime()))
                : 0;
    }

    private long endNanos() {
        if (!isAwaited) {
            return plannedNanos;
        }
        long leftMillis = waitMillis.getAsLong();
        if (leftMillis > 0 || waitEndNanos - scheduler.nanoTime() > 0) { // a wait can also end early, or lose its end
            waitEndNanos = after(leftMillis);
        }
        return later(plannedNanos, later(waitEndNanos + STEP_NANOS, recoveryEndNanos));
    }

    private long after(long millis) {
        return scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    /** Why the node has no cluster; empty if it has one, or if there is no such node. */
    public String waitsFor() {
        return waitsFor.get();
    }
}
