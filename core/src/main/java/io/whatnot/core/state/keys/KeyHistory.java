package io.whatnot.core.state.keys;

import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of a key namespace, in order, and always whole revisions. Watches read it forwards, and a read of
 * an old revision undoes it.
 *
 * <p>Changes have consecutive positions, and lie in chunks. A copy for an edit owns the chunks at both ends, and shares
 * those between them. So adding or dropping a change is one store into an array.
 *
 * <p>A state for each revision would copy tree nodes for each put. Versions for each key would keep deleted keys in the
 * map, and make counting slow.
 */
public final class KeyHistory {
    /** The estimated size of a change, without the records that it refers to. */
    private static final long CHANGE_BYTES = 48;

    private static final int CHUNK = 64;

    private final Edit edit;
    /** The chunk of {@code first}, unless that is the tail. */
    private @Nullable KeyChange[] head;

    private OrderedMap<Long, @Nullable KeyChange[]> between;
    /** The chunk of {@code end}. */
    private @Nullable KeyChange[] tail;

    private long first;
    private long end;
    private long bytes;
    private long oldestRevision;
    private long compactedRevision;

    KeyHistory(Edit edit, long oldestRevision, long compactedRevision) {
        this.edit = edit;
        this.head = new @Nullable KeyChange[0];
        this.between = OrderedMap.empty();
        this.tail = new @Nullable KeyChange[CHUNK];
        this.oldestRevision = oldestRevision;
        this.compactedRevision = compactedRevision;
    }

    KeyHistory(KeyHistory from, Edit edit) {
        this.edit = edit;
        head = from.head.clone();
        between = from.between;
        tail = from.tail.clone();
        first = from.first;
        end = from.end;
        bytes = from.bytes;
        oldestRevision = from.oldestRevision;
        compactedRevision = from.compactedRevision;
    }

    /** The lowest revision that reads and watches may name. The history has every change from this revision on. */
    public long oldestRevision() {
        return oldestRevision;
    }

    /** The revision that the latest Compact has named; -1 before the first. */
    public long compactedRevision() {
        return compactedRevision;
    }

    /** The revision of the newest change; 0 if the history is empty. */
    public long lastRevision() {
        return first == end ? 0 : at(end - 1).revision();
    }

    /** The number of changes. */
    public long size() {
        return end - first;
    }

    /** The estimated size of the changes, and of the records that they have replaced. Current records don't count. */
    public long bytes() {
        return bytes;
    }

    /** The changes with this revision or a later one. Finding the start is a binary search. */
    public Iterator<KeyChange> from(long revision) {
        return new Walk(positionOf(revision));
    }

    /** Drops the changes before a revision, as a client has asked. */
    public void compact(long revision) {
        edit.requireOpen();
        compactedRevision = revision;
        dropBefore(revision);
    }

    /** Whether {@link #shrinkTo} would drop anything. */
    public boolean canShrinkTo(long bytesMax) {
        return bytes > bytesMax && at(first).revision() != lastRevision();
    }

    /** Drops the oldest revisions until the rest fits, but never the newest. */
    public void shrinkTo(long bytesMax) {
        edit.requireOpen();
        while (canShrinkTo(bytesMax)) {
            dropBefore(at(first).revision() + 1);
        }
    }

    /** Drops the changes before a revision, so that reads and watches can't name an earlier one. */
    public void dropBefore(long revision) {
        edit.requireOpen();
        oldestRevision = Math.max(oldestRevision, revision);
        while (first < end && at(first).revision() < revision) {
            dropFirst();
        }
    }

    void add(KeyChange change) {
        tail[slot(end++)] = change;
        bytes += bytes(change);
        if (slot(end) == 0) {
            long full = end / CHUNK - 1;
            if (full == first / CHUNK) {
                head = tail;
            } else {
                between = between.put(edit, full, tail);
            }
            tail = new @Nullable KeyChange[CHUNK];
        }
    }

    private void dropFirst() {
        bytes -= bytes(at(first));
        chunkOf(first)[slot(first)] = null; // or a chunk would keep large values alive, which nothing counts
        first++;
        long next = first / CHUNK;
        if (slot(first) == 0 && next != end / CHUNK) {
            head = Objects.requireNonNull(between.get(next)).clone();
            between = between.remove(edit, next);
        }
    }

    static long bytes(KeyChange change) {
        KeyRecord before = change.before();
        return CHANGE_BYTES + (before == null ? 0 : KeySpace.bytes(before));
    }

    private long positionOf(long revision) {
        long low = first;
        long high = end;
        long recent = end - CHUNK; // most watches are here
        if (recent > low && at(recent).revision() < revision) {
            low = recent;
        }
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (at(middle).revision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private KeyChange at(long position) {
        return Objects.requireNonNull(chunkOf(position)[slot(position)]);
    }

    private @Nullable KeyChange[] chunkOf(long position) {
        long chunk = position / CHUNK;
        if (chunk == end / CHUNK) {
            return tail;
        }
        return chunk == first / CHUNK ? head : Objects.requireNonNull(between.get(chunk));
    }

    private static int slot(long position) {
        return (int) (position % CHUNK);
    }

    private final class Walk implements Iterator<KeyChange> {
        private long position;
        private @Nullable KeyChange[] chunk;

        Walk(long position) {
            this.position = position;
            this.chunk = chunkOf(position);
        }

        @Override
        public boolean hasNext() {
            return position < end;
        }

        @Override
        public KeyChange next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            KeyChange change = Objects.requireNonNull(chunk[slot(position++)]);
            if (slot(position) == 0) {
                chunk = chunkOf(position);
            }
            return change;
        }
    }
}
