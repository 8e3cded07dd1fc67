package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.Map;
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

    /** Call it after {@link #saw}. */
    Knowledge.Recorded evidence(
            @Nullable ClusterRecord record, Map<MemberId, Platform.Fate> fates, Knowledge.@Nullable Table table) {
        return new Knowledge.Recorded(
                record, hasSeenRecord, hasSeenRenewal, loop.now() - since, loop.now() - failedAt, fates, table);
    }

    /** For how long the record's generation was seen at work. */
    long workingMillis() {
        return generation == null ? 0 : since - generationSince;
    }

    void platformFailed() {
        failedAt = loop.now();
    }
}
