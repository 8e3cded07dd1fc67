package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.seat.Generation;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Measures how long the record has stood still. After the time of a {@link Fence}, no leader serves by that version. */
final class FenceWatch {
    private final Loop loop;
    private Platform.RecordStore.@Nullable Version version;
    private boolean hasRead;
    private boolean hasSeenRenewal;
    private boolean hasSeenRecord;
    private @Nullable Generation generation;
    private long generationSince;
    private long since;
    private long failedAt;

    FenceWatch(Loop loop) {
        this.loop = loop;
        this.failedAt = loop.longAgo();
    }

    /** Call after the read has returned, because the version may have been written just before that. */
    void saw(Records.Read read) {
        ClusterRecord record = read.record();
        hasSeenRecord |= record != null;
        if (record != null && !record.generation().equals(generation)) {
            generation = record.generation();
            generationSince = loop.now();
        }
        if (!hasRead || !Objects.equals(version, read.version())) {
            hasSeenRenewal = hasRead;
            hasRead = true;
            version = read.version();
            since = loop.now();
        }
    }

    /** For how long the record has been as it is. */
    long stillMillis() {
        return hasRead ? loop.now() - since : 0;
    }

    /** For how long the record's generation was seen at work. */
    long workingMillis() {
        return generation == null ? 0 : since - generationSince;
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

    /** When the watched version will have stood still for so long; {@link Long#MAX_VALUE} if it has. */
    long millisUntil(long stillMillis) {
        return stillMillis() < stillMillis ? stillMillis - stillMillis() : Long.MAX_VALUE;
    }

    /** Whether somebody has written the record so lately that a leader seems to be at work. */
    boolean seesRenewals(long fenceMillis) {
        return hasSeenRenewal && loop.now() - since < fenceMillis / 2;
    }
}
