package io.whatnot.node.members.elastic.base;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.Revision;
import io.whatnot.node.members.elastic.seat.Generation;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;

/** The order of generations, and how one follows another. */
public final class Generations {
    /** A newer generation never has lower tokens. This also decides between two clusters of one service. */
    public static final Comparator<Generation> ORDER = Comparator.comparingLong(Generation::firstRevision)
            .thenComparingLong(Generation::number)
            .thenComparingLong(Generation::clusterId);

    /** Each takeover and each start uses an epoch, and they hardly follow each other more quickly than this. */
    private static final long SECONDS_PER_EPOCH = 2;

    private static final long SKIPPED_EPOCHS_MIN = 11;
    private static final long SKIPPED_EPOCHS_MAX = 60;

    /** After that, the clock is the higher floor. */
    private static final long AGE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(30);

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

    /**
     * A first revision above those of the generations that a store may have lost after a record. These may have skipped epochs in the
     * same way, so the distance grows with the record's age. Epochs are few, so beyond two minutes only the counter of the revision does.
     *
     * @param writtenMillis the time of day of that record; 0 if it is unknown
     */
    public static long aboveLostOnes(long topRevision, long writtenMillis, long timeOfDay) {
        long age = writtenMillis == 0 ? 0 : Math.min(AGE_SECONDS_MAX, Math.max(0, timeOfDay - writtenMillis) / 1_000);
        long skipped = Math.clamp(age / SECONDS_PER_EPOCH, SKIPPED_EPOCHS_MIN, SKIPPED_EPOCHS_MAX);
        long distance = Revision.startOf(skipped) + (age << 32);
        long start = Revision.startOf(Revision.epochOf(topRevision));
        return start + Math.min(distance, Revision.startOf(Revision.EPOCH_MAX) - start);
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
