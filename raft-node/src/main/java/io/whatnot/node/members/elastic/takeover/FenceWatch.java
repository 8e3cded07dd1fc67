package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.DirectoryView;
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
    private Records.@Nullable Read last;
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
        boolean isNewVersion = last != null && !Objects.equals(last.version(), read.version());
        if (last == null
                || isNewVersion
                || !last.incarnation().equals(read.incarnation())
                || last.isIntact() != read.isIntact()) {
            hasSeenRenewal = isNewVersion && last != null && last.incarnation().equals(read.incarnation());
            since = loop.now();
        }
        last = read;
    }

    /**
     * Call it after {@link #saw}. A record that is missing or restored looks the same each time, so renewals may have come and gone.
     * Its time therefore counts only while the store was watched without a gap.
     *
     * @param table null unless the instances keep the list themselves
     */
    Knowledge.Recorded evidence(Records.Read read, Map<MemberId, Platform.Fate> fates, @Nullable DirectoryView table) {
        long unchanged = loop.now() - since;
        long available = loop.now() - failedAt;
        long watched = table == null ? available : Math.min(available, table.intactMillis());
        return new Knowledge.Recorded(
                read,
                hasSeenRecord,
                hasSeenRenewal,
                read.isIntact() ? unchanged : Math.min(unchanged, watched),
                available,
                fates,
                table != null);
    }

    /** For how long the record's generation was seen at work. */
    long workingMillis() {
        return generation == null ? 0 : since - generationSince;
    }

    void platformFailed() {
        failedAt = loop.now();
    }
}
