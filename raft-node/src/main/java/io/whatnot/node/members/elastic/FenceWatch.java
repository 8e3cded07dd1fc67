package io.whatnot.node.members.elastic;

import io.whatnot.core.platform.Platform;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Measures how long the record has stood still. After the time of a {@link Fence}, no leader serves by that version. */
final class FenceWatch {
    private final Loop loop;
    private Platform.RecordStore.@Nullable Version version;
    private boolean hasRead;
    private boolean hasSeenRenewal;
    private boolean hasSeenRecord;
    private long since;
    private long failedAt;

    FenceWatch(Loop loop) {
        this.loop = loop;
        this.failedAt = loop.longAgo();
    }

    /** Call after the read has returned, because the version may have been written just before that. */
    void saw(Records.Read read) {
        hasSeenRecord |= read.record() != null;
        if (!hasRead || !Objects.equals(version, read.version())) {
            hasSeenRenewal = hasRead;
            hasRead = true;
            version = read.version();
            since = loop.now();
        }
    }

    boolean hasSeenRecord() {
        return hasSeenRecord;
    }

    void platformFailed() {
        failedAt = loop.now();
    }

    /** After an outage of the platform, a leader that has waited for it gets half the time to be first. */
    boolean hasRunOut(long fenceMillis) {
        return hasRead
                && loop.now() - since >= Fence.withDrift(fenceMillis)
                && loop.now() - failedAt >= fenceMillis / 2;
    }

    /** Whether somebody has written the record so lately that a leader seems to be at work. */
    boolean seesRenewals(long fenceMillis) {
        return hasSeenRenewal && loop.now() - since < fenceMillis / 2;
    }
}
