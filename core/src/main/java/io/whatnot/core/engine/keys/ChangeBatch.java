package io.whatnot.core.engine.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All changes between two revisions, from which watches take theirs. Watches that ask for the same, one after the
 * other, get the same list. Used by the hub's thread.
 */
final class ChangeBatch {
    /** A batch ends with the revision in which it reaches this number of changes. */
    static final int CHANGES = 4_096;

    /** The most bytes that a watch gets at once, unless one revision is larger. */
    static final int PART_BYTES_MAX = 1 << 20;

    /** More than the numbers of a record, and its share of a message's header, take in any encoding of bytes. */
    private static final long RECORD_BYTES = 128;

    /** For fewer ranges than this, reading all changes is cheaper than sorting them. */
    private static final int SORTED_FROM_RANGES = 8;

    /**
     * What a watch gets at once.
     *
     * @param changes whole revisions; empty if the batch has nothing more for the watch
     * @param revision up to which the watch then has everything
     */
    record Part(List<SharedChange> changes, long bytes, long revision) {}

    private record Question(long after, boolean wantsPuts, boolean wantsDeletes, boolean wantsPrevious) {}

    private final long after;
    private final long revision;
    private final List<SharedChange> changes;

    /** The indexes of the changes in the order of their keys, and these keys. Empty until they are needed. */
    private int[] byKey = {};

    private List<Key> keys = List.of();
    private int rangesAsked;

    private @Nullable KeyRange lastRange;
    private List<SharedChange> inLastRange = List.of();
    private @Nullable Question lastQuestion;
    private @Nullable Part lastPart;

    /** The changes after one revision, up to and including another. */
    ChangeBatch(long after, long revision, List<SharedChange> changes) {
        this.after = after;
        this.revision = revision;
        this.changes = changes;
    }

    /** Takes one batch from the changes that follow {@code after}, and at most those up to {@code limit}. */
    static <T> ChangeBatch read(long after, long limit, Iterator<T> source, Function<T, SharedChange> share) {
        List<SharedChange> changes = new ArrayList<>();
        long last = after;
        while (source.hasNext()) {
            SharedChange next = share.apply(source.next());
            long revision = next.change().revision();
            if (revision > limit || (revision > last && changes.size() >= CHANGES)) {
                return new ChangeBatch(after, Math.min(limit, revision - 1), changes);
            }
            changes.add(next);
            last = revision;
        }
        return new ChangeBatch(after, limit, changes);
    }

    /** An upper bound of a change's size in a message. */
    static long bytes(KeyChange change, boolean withPrevious) {
        KeyRecord after = change.after();
        KeyRecord before = change.before();
        long record = RECORD_BYTES + change.key().size();
        return record
                + (after == null ? 0 : after.value().size())
                + (before == null || !withPrevious ? 0 : record + before.value().size());
    }

    long after() {
        return after;
    }

    long revision() {
        return revision;
    }

    List<SharedChange> changes() {
        return changes;
    }

    /** The keys of the changes, in ascending order. */
    List<Key> keys() {
        if (keys.size() != changes.size()) {
            Integer[] order = new Integer[changes.size()];
            Arrays.setAll(order, index -> index);
            Arrays.sort(order, Comparator.comparing(this::key));
            byKey = new int[order.length];
            Arrays.setAll(byKey, rank -> order[rank]);
            Key[] sorted = new Key[order.length];
            Arrays.setAll(sorted, rank -> key(byKey[rank]));
            keys = Arrays.asList(sorted);
        }
        return keys;
    }

    private Key key(int index) {
        return changes.get(index).change().key();
    }

    /** The next part for a watch that has everything up to {@code position}. */
    Part partFor(KeyWatchRequest request, long position) {
        if (!request.range().equals(lastRange)) {
            lastRange = request.range();
            inLastRange = in(request.range());
            lastPart = null;
        }
        Question question = new Question(
                Math.max(position, after), request.wantsPuts(), request.wantsDeletes(), request.wantsPrevious());
        if (lastPart == null || !question.equals(lastQuestion)) {
            lastQuestion = question;
            lastPart = answer(question);
        }
        return lastPart;
    }

    private List<SharedChange> in(KeyRange range) {
        List<SharedChange> found = new ArrayList<>();
        if (keys.isEmpty() && ++rangesAsked < SORTED_FROM_RANGES) {
            for (SharedChange each : changes) {
                if (range.contains(each.change().key())) {
                    found.add(each);
                }
            }
            return found;
        }
        List<Key> sorted = keys();
        int first = RangeIndex.firstFrom(sorted, 0, range.from());
        int end = first;
        while (end < sorted.size() && range.contains(sorted.get(end))) {
            end++;
        }
        int[] indexes = Arrays.copyOfRange(byKey, first, end);
        Arrays.sort(indexes);
        for (int index : indexes) {
            found.add(changes.get(index));
        }
        return found;
    }

    private Part answer(Question question) {
        List<SharedChange> taken = new ArrayList<>();
        long bytes = 0;
        long current = 0;
        int countBefore = 0; // before the current revision
        long bytesBefore = 0;
        for (SharedChange each : inLastRange) {
            KeyChange change = each.change();
            if (change.revision() <= question.after
                    || !(change.isDelete() ? question.wantsDeletes : question.wantsPuts)) {
                continue;
            }
            if (change.revision() != current) {
                current = change.revision();
                countBefore = taken.size();
                bytesBefore = bytes;
            }
            taken.add(each);
            bytes += bytes(change, question.wantsPrevious);
            if (bytes > PART_BYTES_MAX && countBefore > 0) {
                return new Part(taken.subList(0, countBefore), bytesBefore, current - 1);
            }
        }
        return new Part(taken, bytes, revision);
    }
}
