package io.whatnot.node.members.elastic.changes;

import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.seat.Generation;
import java.util.Set;

/**
 * A leader's doubt whether the store has lost the record of another generation. One object serves one term.
 *
 * <p>Suppose that the leader is cut off, others take over after its fence, and a failover then loses their record. The leader
 * finds its own record again, but the others serve until their fence closes. So after a read that proves nothing, it waits for
 * the time of a fence. It writes the record meanwhile, which keeps takers away and passes the doubt on. A leader whose fence is
 * still open goes on serving, because nobody can have waited for that fence.
 */
final class LostWrites {
    private final Loop loop;
    private final Fence fence;
    private final Generation generation;
    private long doubtedUntil;
    private long doubtedBefore;
    private boolean hasWritten;

    LostWrites(Loop loop, Fence fence, Generation generation) {
        this.loop = loop;
        this.fence = fence;
        this.generation = generation;
        this.doubtedUntil = loop.now();
    }

    void saw(Records.Read read) {
        ClusterRecord record = read.record();
        boolean isAlone = Set.of().equals(read.neighbours());
        boolean isOurs = record != null && record.generation().isGroupOf(generation);
        boolean isProven = isOurs && (hasWritten ? read.isIntact() : read.isComplete());
        doubtedBefore = doubtedUntil;
        if (fence.exists() && !isProven && !isAlone) {
            long millis = Math.max(fence.millis(), record == null ? 0 : record.fenceMillis());
            doubtedUntil = loop.now() + Fence.withDrift(millis);
        }
    }

    /** The write after the last read was answered. If it was refused, that read was only stale. */
    void written(boolean isWritten) {
        hasWritten |= isWritten;
        doubtedUntil = isWritten ? doubtedUntil : doubtedBefore;
    }

    /** For how much longer another generation may serve; 0 if none does. */
    long doubtMillis() {
        return Math.max(0, doubtedUntil - loop.now());
    }
}
