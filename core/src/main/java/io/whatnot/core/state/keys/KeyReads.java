package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads ranges of keys, and decides comparisons. A result is incomplete if the budget is spent afterwards. */
public final class KeyReads {
    /** What comparisons see of a missing key. */
    private static final KeyRecord MISSING = new KeyRecord(Key.EMPTY, Value.NONE, 0, 0, 0, 0);

    private KeyReads() {}

    /**
     * Runs a read whose revision is in the history.
     *
     * @param revision the cluster's revision
     */
    public static KeyResult.Found get(KeySpace space, Get get, long revision, KeyBudget budget) {
        if (get.revision() != 0 && get.revision() < space.history().lastRevision()) {
            PastKeys past = new PastKeys(space, get.range(), get.revision(), budget);
            return select(past, past.count(), get, revision, budget);
        }
        if (get.range().isOneKey()) {
            KeyRecord record = space.get(get.range().from());
            List<KeyRecord> found = record == null ? List.of() : List.of(record);
            return select(found.iterator(), found.size(), get, revision, budget);
        }
        return select(space.records(get.range()), space.count(get.range()), get, revision, budget);
    }

    private static KeyResult.Found select(
            Iterator<KeyRecord> range, long count, Get get, long revision, KeyBudget budget) {
        if (count == 0 || get.content() == Content.COUNT_ONLY) {
            return new KeyResult.Found(revision, List.of(), count, false);
        }
        long limit = get.limit() == 0 ? Long.MAX_VALUE : get.limit();
        boolean isInOrder = get.order().equals(Order.BY_KEY);
        List<KeyRecord> matches = new ArrayList<>();
        while (range.hasNext() && !(isInOrder && matches.size() > limit) && budget.look()) {
            KeyRecord record = range.next();
            if (isWithin(record, get.bounds())) {
                matches.add(record);
            }
            if (!isInOrder && matches.size() / 2 > limit) { // keep the best, and one more to tell that there are more
                matches.sort(comparator(get.order()));
                matches.subList((int) limit + 1, matches.size()).clear();
            }
        }
        if (!isInOrder) {
            matches.sort(comparator(get.order())); // stable, so equal fields stay in byte order
        }
        boolean more = matches.size() > limit;
        List<KeyRecord> records = more ? new ArrayList<>(matches.subList(0, (int) limit)) : matches;
        records.replaceAll(record -> budget.answer(get.content() == Content.ALL ? record : withoutValue(record)));
        return new KeyResult.Found(revision, records, count, more);
    }

    private static boolean isWithin(KeyRecord record, Bounds bounds) {
        return isWithin(record.modRevision(), bounds.modMin(), bounds.modMax())
                && isWithin(record.createRevision(), bounds.createMin(), bounds.createMax());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private static Comparator<KeyRecord> comparator(Order order) {
        Comparator<KeyRecord> ascending = switch (order.field()) {
            case KEY -> Comparator.comparing(KeyRecord::key);
            case VERSION -> Comparator.comparingLong(KeyRecord::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyRecord::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyRecord::modRevision);
            case VALUE -> Comparator.comparing(KeyRecord::value, KeyReads::compare);
        };
        return order.descending() ? ascending.reversed() : ascending;
    }

    private static KeyRecord withoutValue(KeyRecord record) {
        return new KeyRecord(
                record.key(),
                Value.NONE,
                record.createRevision(),
                record.modRevision(),
                record.version(),
                record.lease());
    }

    /** Whether a comparison holds for the current keys. */
    static boolean holds(KeySpace space, KeyComparison comparison, KeyBudget budget) {
        if (comparison.range().isOneKey()) {
            return holds(comparison, space.get(comparison.range().from()));
        }
        Iterator<KeyRecord> records = space.records(comparison.range());
        if (!records.hasNext()) {
            return holds(comparison, null);
        }
        while (records.hasNext() && budget.look()) {
            if (!holds(comparison, records.next())) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(KeyComparison comparison, @Nullable KeyRecord found) {
        if (found == null && comparison.field() == KeyComparison.Field.VALUE) {
            return false;
        }
        KeyRecord record = found == null ? MISSING : found;
        int order = switch (comparison.field()) {
            case VERSION -> Long.compare(record.version(), comparison.number());
            case CREATE_REVISION -> Long.compare(record.createRevision(), comparison.number());
            case MOD_REVISION -> Long.compare(record.modRevision(), comparison.number());
            case LEASE -> Long.compare(record.lease(), comparison.number());
            case VALUE -> compare(record.value(), comparison.value());
        };
        return comparison.relation().holds(order);
    }

    /** Compares unsigned bytes; {@link ByteBuffer#compareTo} would compare signed ones. */
    private static int compare(Value one, Value other) {
        ByteBuffer left = one.buffer();
        ByteBuffer right = other.buffer();
        int at = left.mismatch(right);
        return at < 0 || at == one.size() || at == other.size()
                ? Integer.compare(one.size(), other.size())
                : Byte.compareUnsigned(left.get(at), right.get(at));
    }
}
