package io.whatnot.client.internal.session;

import io.whatnot.core.model.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Computes the earliest time, on this client's monotonic clock, at which the cluster can reach a given cluster time.
 *
 * <p>An answer that proves leadership carries a cluster time c that had not passed when the request was received. If
 * the request was sent at s, cluster time D is not reached before s + (D - c). If clock rates differ by at most the
 * drift, the bound on this clock is s + (D - c)(1 - drift). Every pair (s, c) gives a valid bound for every D. The best
 * pair has the greatest s - c(1 - drift).
 *
 * <p>Each epoch has its own pairs, because cluster time may restart in a new epoch. A deadline from a past epoch keeps
 * the last bound that it had in that epoch.
 *
 * <p>Each session has its own object, because the next session may belong to a cluster whose time has started again.
 */
public final class TimeBound {
    /** How many epochs are kept. Epochs are as rare as a total loss of state, so older deadlines have passed. */
    private static final int EPOCHS_MAX = 4;

    /**
     * A deadline in cluster time.
     *
     * @param millis the cluster time
     * @param epoch the epoch to which that time belongs
     */
    public record Deadline(long millis, long epoch) {
        /** No deadline. */
        public static final Deadline NONE = new Deadline(0, 0);

        public boolean isNone() {
            return millis == 0;
        }

        /** Returns the later deadline. A deadline from a newer epoch always wins, even if its time is smaller. */
        public Deadline orLater(long newMillis, long newEpoch) {
            boolean later = newEpoch > epoch || (newEpoch == epoch && newMillis > millis);
            return later ? new Deadline(newMillis, newEpoch) : this;
        }
    }

    private record Pair(long sentNanos, long timeMillis, long epoch) {}

    private final double drift;
    /** The best pair of each epoch, the newest first. Never changed, only replaced. */
    private volatile List<Pair> best = List.of();

    TimeBound(double drift) {
        this.drift = drift;
    }

    /** Records a pair. Ignores cluster time 0, which proves nothing. Requires the client lock. */
    void note(long sentNanos, long timeMillis, long revision) {
        if (timeMillis == 0) {
            return;
        }
        // The cluster counts whole milliseconds, so a reported time c may be almost c + 1.
        Pair pair = new Pair(sentNanos, timeMillis + 1, Revision.epochOf(revision));
        Pair newest = best.isEmpty() ? null : best.get(0);
        if (newest == null || pair.epoch > newest.epoch) {
            List<Pair> pairs = new ArrayList<>(List.of(pair));
            best.stream().limit(EPOCHS_MAX - 1).forEach(pairs::add);
            best = List.copyOf(pairs);
        } else if (pair.epoch == newest.epoch
                && sentNanos - newest.sentNanos > slowed(pair.timeMillis - newest.timeMillis)) {
            List<Pair> pairs = new ArrayList<>(best);
            pairs.set(0, pair);
            best = List.copyOf(pairs);
        }
    }

    /** Whether any pair is known. Requires the client lock. */
    boolean isKnown() {
        return !best.isEmpty();
    }

    /**
     * Returns the earliest time at which the deadline can be reached. Any thread may call this once a pair is known.
     *
     * <p>If the deadline's epoch has no pair yet, an earlier epoch's pair is used. That is safe because a new epoch can
     * only set the clock back. A later epoch's pair would not be safe.
     */
    long notReachedBefore(Deadline deadline) {
        List<Pair> pairs = best;
        for (Pair pair : pairs) {
            if (pair.epoch <= deadline.epoch) {
                return pair.sentNanos + slowed(deadline.millis - pair.timeMillis);
            }
        }
        if (pairs.isEmpty()) {
            throw new IllegalStateException("no pair is known");
        }
        return pairs.getLast().sentNanos; // nothing is proven
    }

    /** Converts a cluster duration to local nanoseconds, assuming that the local clock runs at its slowest. */
    private long slowed(long millis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        return nanos - (long) Math.ceil(nanos * drift);
    }
}
