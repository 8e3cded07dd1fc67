package io.whatnot.core.engine.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The last changes that live watches got. A watch that is a little behind reads them here, where they are already
 * encoded. Used by the hub's thread.
 */
final class RecentChanges {
    /** Above this size, the older half is dropped. */
    static final long BYTES_MAX = 4 << 20;

    private final List<SharedChange> changes = new ArrayList<>();
    private long bytes;
    /** All changes after this revision are here. */
    private long after;

    private long revision;
    /** Many watches are behind at the same position. They share one batch, and so its encoding. */
    private @Nullable ChangeBatch lastRead;

    /** Adds the batch that follows the last one. */
    void add(ChangeBatch batch) {
        for (SharedChange each : batch.changes()) {
            changes.add(each);
            bytes += ChangeBatch.bytes(each.change(), true);
        }
        revision = batch.revision();
        lastRead = null;
        if (bytes > BYTES_MAX) {
            int dropped = 0;
            while (dropped < changes.size() && (bytes > BYTES_MAX / 2 || revisionAt(dropped) == after)) {
                after = revisionAt(dropped);
                bytes -= ChangeBatch.bytes(changes.get(dropped++).change(), true);
            }
            changes.subList(0, dropped).clear();
        }
    }

    /** Forgets everything; the next batch follows this revision. */
    void restart(long from) {
        changes.clear();
        bytes = 0;
        after = from;
        revision = from;
        lastRead = null;
    }

    /** The next batch after a position; null if that is too old. */
    @Nullable
    ChangeBatch after(long position) {
        if (position < after) {
            return null;
        }
        if (lastRead != null && lastRead.after() == position) {
            return lastRead;
        }
        int low = 0;
        for (int high = changes.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (revisionAt(middle) <= position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        lastRead = ChangeBatch.read(position, revision, changes.listIterator(low), Function.identity());
        return lastRead;
    }

    private long revisionAt(int index) {
        return changes.get(index).change().revision();
    }
}
