package io.whatnot.client.internal.backup;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.Revision;

/** Finds the epoch in which a cluster's tokens exceed those of a backup's cluster, also those from after the backup. */
final class NeededEpoch {
    /**
     * The old cluster may have begun epochs after the backup. This many of its later terms are covered. With more, one
     * restore would reach epoch 512, from which jq and JavaScript round ids.
     */
    private static final long LATER_TERMS = 200;

    /** Half the distance between two elastic clusters that began a second apart. */
    private static final long LATER_REVISIONS = 1L << 31;

    private NeededEpoch() {}

    /** The result may be one that the cluster has reached, or one above {@link Revision#RAISED_EPOCH_MAX}. */
    static long of(Origin here, Origin backup, long nowEpochMillis) {
        if (!backup.isElastic()) {
            return above(backup.term(), backup.epoch());
        }
        if (!here.isElastic()) { // the later epochs of the old cluster have followed the clock
            long hour = Revision.epochOf(Epochs.clockFloor(nowEpochMillis));
            return above(0, Math.max(backup.epoch(), hour));
        }
        // Stays as near to the clock as it can: without a record, only the clock orders the next cluster's tokens.
        return here.revision() - backup.revision() > LATER_REVISIONS ? here.epoch() : backup.epoch() + 1;
    }

    /** Counts from the epoch instead of the term if the old cluster has had too many elections. */
    private static long above(long term, long epoch) {
        long latest = Math.max(term, epoch);
        boolean fits = latest < Revision.RAISED_EPOCH_MAX - LATER_TERMS;
        return (fits ? latest : Math.min(epoch, Revision.RAISED_EPOCH_MAX)) + LATER_TERMS + 1;
    }
}
