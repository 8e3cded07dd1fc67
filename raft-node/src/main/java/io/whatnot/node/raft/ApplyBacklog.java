package io.whatnot.node.raft;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node from becoming the leader while it applies old entries, for example after a restart. A leader serves no
 * request until it has applied all entries, so it is better to elect another node. If no other node can win, little
 * time is lost: without a leader no more entries are committed, so this node finishes and then asks for votes.
 */
final class ApplyBacklog {
    private final long longNanos;

    /** When the apply thread began with its current entries; null if it has none. */
    private volatile @Nullable Long beganNanos;

    /** @param longMillis the time of applying from which the backlog counts as long */
    ApplyBacklog(long longMillis) {
        this.longNanos = TimeUnit.MILLISECONDS.toNanos(longMillis);
    }

    /** Runs the task that applies all committed entries. Only the apply thread calls this. */
    void apply(Runnable entries) {
        beganNanos = System.nanoTime();
        try {
            entries.run();
        } finally {
            beganNanos = null;
        }
    }

    /** A node asks for votes only if this is true. Its leader has been silent for an election time-out by then. */
    boolean isEmpty() {
        return beganNanos == null;
    }

    /** A node refuses a hand-over of leadership if this is true. Under load, a short backlog is normal. */
    boolean isLong() {
        Long began = beganNanos;
        return began != null && System.nanoTime() - began > longNanos;
    }
}
