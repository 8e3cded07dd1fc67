package io.whatnot.core.engine.waits;

import io.whatnot.core.model.Result.Waits.Offset;
import io.whatnot.core.model.Result.Waits.Period;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts cluster time to this node's time of day.
 *
 * <p>Cluster time stops while there is no leader, so the offset between the two clocks only grows. An entry that is
 * applied late shows too large an offset, and a later entry that is applied promptly shows a smaller one. So the offset
 * of an entry is the smallest that was seen at it or after it. A node that catches up thus corrects its old entries.
 *
 * <p>That fails only if cluster time also stopped while the node lagged: the node can't know which entries came before
 * the stop. It reports such a time as not recorded. Not thread-safe.
 */
final class TimeOfDay {
    /** Offsets that differ by less are the same: the difference is the delay of replication. */
    private static final long JITTER_MILLIS = 20;
    /** The largest error of a time that still counts as known. */
    private static final long ERROR_MILLIS_MAX = 1_000;

    static final int STRETCHES_MAX = 256;

    /**
     * Entries with one offset.
     *
     * @param from the cluster time of the first entry
     * @param until the cluster time of the last entry
     * @param firstSeen the time of day at which this node applied the first entry
     */
    private record Stretch(long from, long until, long offset, long firstSeen) {}

    /** In order of cluster time, and so of growing offsets. */
    private final List<Stretch> stretches;

    TimeOfDay() {
        this.stretches = new ArrayList<>();
    }

    /** Creates an independent copy. */
    TimeOfDay(TimeOfDay original) {
        this.stretches = new ArrayList<>(original.stretches);
    }

    /** Notes that this node applies an entry. Amortized constant time. */
    void applied(long clusterMillis, long nowEpochMillis) {
        if (clusterMillis <= latest()) {
            return; // an entry without a time of its own
        }
        Stretch next = new Stretch(clusterMillis, clusterMillis, nowEpochMillis - clusterMillis, nowEpochMillis);
        while (!stretches.isEmpty() && next.offset - last().offset <= JITTER_MILLIS) {
            Stretch before = stretches.removeLast();
            next = new Stretch(before.from, next.until, Math.min(before.offset, next.offset), before.firstSeen);
        }
        stretches.add(next);
        if (stretches.size() > STRETCHES_MAX) {
            mergeClosest();
        }
    }

    /** The cluster time of the last entry; -1 if there was none. */
    long latest() {
        return stretches.isEmpty() ? -1 : last().until;
    }

    private Stretch last() {
        return stretches.getLast();
    }

    private void mergeClosest() {
        int closest = 1;
        for (int i = 2; i < stretches.size(); i++) {
            closest = stepAt(i) < stepAt(closest) ? i : closest;
        }
        Stretch later = stretches.remove(closest);
        Stretch earlier = stretches.get(closest - 1);
        stretches.set(closest - 1, new Stretch(earlier.from, later.until, later.offset, earlier.firstSeen));
    }

    private long stepAt(int index) {
        return stretches.get(index).offset - stretches.get(index - 1).offset;
    }

    /** The time of day of a cluster time, in milliseconds since 1970. Needs at least one entry. */
    long of(long clusterMillis) {
        return clusterMillis + stretches.get(indexOf(clusterMillis)).offset;
    }

    /** Whether {@link #of} is right to within a second for an entry that this node has applied. */
    boolean isKnown(long clusterMillis) {
        return clusterMillis >= knownFrom(indexOf(clusterMillis));
    }

    private int indexOf(long clusterMillis) {
        int low = 0;
        int high = stretches.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (stretches.get(middle).until < clusterMillis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The cluster time from which the entries of a stretch surely have its offset, and not the previous one. */
    private long knownFrom(int index) {
        Stretch stretch = stretches.get(index);
        long promptFrom = stretch.firstSeen - stretch.offset - ERROR_MILLIS_MAX;
        return index > 0 && stepAt(index) > ERROR_MILLIS_MAX ? Math.max(stretch.from, promptFrom) : stretch.from;
    }

    /** The times of day whose entries can't be dated. */
    List<Period> unknown() {
        List<Period> periods = new ArrayList<>();
        for (int i = 1; i < stretches.size(); i++) {
            Stretch stretch = stretches.get(i);
            if (knownFrom(i) > stretch.from) {
                periods.add(new Period(
                        Period.Kind.NOT_RECORDED,
                        Instant.ofEpochMilli(stretch.from + stretches.get(i - 1).offset),
                        Instant.ofEpochMilli(stretch.firstSeen)));
            }
        }
        return periods;
    }

    /** The known offsets, for the entries between two times of day. */
    List<Offset> offsets(long fromEpochMillis, long toEpochMillis) {
        List<Offset> offsets = new ArrayList<>();
        for (int i = 0; i < stretches.size(); i++) {
            Stretch stretch = stretches.get(i);
            long from = Math.max(knownFrom(i), fromEpochMillis - stretch.offset);
            if (from <= stretch.until && from + stretch.offset <= toEpochMillis) {
                offsets.add(new Offset(from, stretch.until, stretch.offset));
            }
        }
        return offsets;
    }
}
