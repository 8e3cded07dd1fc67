package io.whatnot.node.members.elastic.base;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.Revision;
import io.whatnot.node.members.elastic.seat.Generation;
import java.util.Comparator;

/** The order of generations, and how one follows another. */
public final class Generations {
    /** A newer generation never has lower tokens. This also decides between two clusters of one service. */
    public static final Comparator<Generation> ORDER = Comparator.comparingLong(Generation::firstRevision)
            .thenComparingLong(Generation::number)
            .thenComparingLong(Generation::clusterId);

    /** Each takeover and each start uses one. */
    private static final long LOST_EPOCHS = 10;

    private Generations() {}

    public static boolean isNewer(Generation one, Generation other) {
        return ORDER.compare(one, other) > 0;
    }

    /**
     * The first revision of a generation that may lack changes of its predecessor.
     *
     * @param topRevision in the highest epoch that the cluster may have begun
     */
    public static long afterLoss(long topRevision, long timeOfDay) {
        return Math.max(Epochs.nextAfter(topRevision), Epochs.clockFloor(timeOfDay));
    }

    /** A revision above those of the generations that a store may have lost after it had recorded this one. */
    public static long aboveLostEpochs(long topRevision) {
        return Revision.startOf(Math.min(Revision.EPOCH_MAX, Revision.epochOf(topRevision) + LOST_EPOCHS));
    }

    /** The first revision of a new cluster. It uses up no epoch, so that the clock stays a floor for the next one. */
    public static long atFounding(long topRevision, long timeOfDay) {
        return Math.max(topRevision + (1L << 32), Epochs.clockFloor(timeOfDay));
    }

    /**
     * The number of a generation that follows the record's after a loss. A restored record can get a second successor with the same
     * revisions, and the higher number must then be that of the one that may serve. After the fence, that is the later one. Otherwise
     * the earlier one may still run, with the data and the higher tokens.
     */
    public static long numberAfter(Generation recorded, boolean isAfterFence, long timeOfDay) {
        long seconds = timeOfDay / 1_000;
        return recorded.number() + Math.max(1, (1L << 32) + (isAfterFence ? seconds : -seconds));
    }
}
