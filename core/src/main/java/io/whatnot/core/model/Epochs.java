package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** Where the epochs of an elastic cluster begin. Such a cluster has no disk, so its terms can't number them. */
@Internal
public final class Epochs {
    private static final long ORIGIN_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** The year 2081. The epochs above it are left for takeovers and restores. */
    private static final long HOURS_MAX = 490_000;

    /** Each second of the hour has room for 2^32 revisions. */
    private static final int SECOND_SHIFT = 32;

    private Epochs() {}

    /**
     * The lowest revision at which an epoch may begin at this time: the hours since 2026 are its epoch, and the second
     * of the hour starts its counter. A clock before 2026 or after 2081 is wrong, and gives the start of epoch 1.
     *
     * @param epochMillis milliseconds since 1970
     */
    public static long clockFloor(long epochMillis) {
        if (epochMillis < ORIGIN_MILLIS + HOUR_MILLIS || epochMillis >= ORIGIN_MILLIS + HOURS_MAX * HOUR_MILLIS) {
            return Revision.startOf(1);
        }
        long millis = epochMillis - ORIGIN_MILLIS;
        long second = TimeUnit.MILLISECONDS.toSeconds(millis % HOUR_MILLIS);
        return Revision.startOf(millis / HOUR_MILLIS) + (second << SECOND_SHIFT);
    }

    /**
     * The first revision of the epoch after that of this revision.
     *
     * @throws IllegalStateException if the revision is of the last epoch
     */
    public static long nextAfter(long revision) {
        long epoch = Revision.epochOf(revision);
        if (epoch >= Revision.EPOCH_MAX) {
            throw new IllegalStateException("no epoch can follow revision " + revision
                    + ": the last possible epoch is " + Revision.EPOCH_MAX
                    + ". Start a cluster of another name, and reset the tokens that other systems have stored");
        }
        return Revision.startOf(epoch + 1);
    }
}
