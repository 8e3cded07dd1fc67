package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range as they were at a revision, in byte order. They are the current records that are old enough,
 * merged with the records that were old enough when a later change replaced them. Finding those scans the later changes.
 */
final class PastKeys implements Iterator<KeyRecord> {
    private static final Comparator<KeyRecord> BY_KEY = Comparator.comparing(KeyRecord::key);

    private final long revision;
    private final Iterator<KeyRecord> current;
    /** A heap, because a page takes only the first few. */
    private final Queue<KeyRecord> replaced = new PriorityQueue<>(BY_KEY);

    private final long count;
    private @Nullable KeyRecord nextCurrent;

    PastKeys(KeySpace space, KeyRange range, long revision, KeyBudget budget) {
        this.revision = revision;
        long added = 0;
        for (Iterator<KeyChange> later = space.history().from(revision + 1); later.hasNext() && budget.look(); ) {
            KeyChange change = later.next();
            Key key = change.key();
            if (range.contains(key)) {
                KeyRecord before = change.before();
                added += (change.isDelete() ? 0 : 1) - (before == null ? 0 : 1);
                if (before != null && before.modRevision() <= revision) {
                    replaced.add(before);
                }
            }
        }
        count = space.count(range) - added;
        current = space.records(range);
        advance();
    }

    /** How many keys the range had. */
    long count() {
        return count;
    }

    @Override
    public boolean hasNext() {
        return nextCurrent != null || !replaced.isEmpty();
    }

    @Override
    public KeyRecord next() {
        KeyRecord record = nextCurrent;
        if (!replaced.isEmpty() && (record == null || BY_KEY.compare(replaced.element(), record) < 0)) {
            return replaced.remove();
        }
        if (record == null) {
            throw new NoSuchElementException();
        }
        advance();
        return record;
    }

    private void advance() {
        nextCurrent = null;
        while (nextCurrent == null && current.hasNext()) {
            KeyRecord record = current.next();
            nextCurrent = record.modRevision() <= revision ? record : null;
        }
    }
}
