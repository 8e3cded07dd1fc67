package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * One key namespace: its current keys, their history, and its key leases. Only the instance that an open edit {@link
 * #ownedBy owns} may be changed; a published one is immutable.
 */
public final class KeySpace {
    /** The estimated size of a record with its place in the map, without the bytes of key and value. */
    private static final long RECORD_BYTES = 160;

    /** The estimated size of a key lease with its deadline. */
    private static final long LEASE_BYTES = 300;

    private final String name;
    private final Edit edit;
    private final KeyHistory history;
    private OrderedMap<Key, KeyRecord> records;
    private OrderedMap<Long, KeyLease> leases;
    private long recordBytes;

    /** An empty key namespace. The revisions are those of its {@link KeyHistory}. */
    public KeySpace(String name, Edit edit, long oldestRevision, long compactedRevision) {
        this.name = name;
        this.edit = edit;
        this.history = new KeyHistory(edit, oldestRevision, compactedRevision);
        this.records = OrderedMap.empty();
        this.leases = OrderedMap.empty();
    }

    private KeySpace(KeySpace from, Edit edit) {
        this.edit = edit;
        name = from.name;
        history = new KeyHistory(from.history, edit);
        records = from.records;
        leases = from.leases;
        recordBytes = from.recordBytes;
    }

    /** Returns an instance that this edit may change: this one, or a copy. */
    public KeySpace ownedBy(Edit other) {
        return edit == other ? this : new KeySpace(this, other);
    }

    public String name() {
        return name;
    }

    public KeyHistory history() {
        return history;
    }

    /** The number of keys. */
    public int size() {
        return records.size();
    }

    /** The estimated size of the keys, the key leases and the history. */
    public long bytes() {
        return recordBytes + leases.size() * LEASE_BYTES + history.bytes();
    }

    static long bytes(KeyRecord record) {
        Value value = record.value();
        return RECORD_BYTES
                + record.key().size()
                + value.size()
                + value.contentType().length();
    }

    // ---- keys

    public @Nullable KeyRecord get(Key key) {
        return records.get(key);
    }

    /** The lowest key that is not below {@code from}; null if there is none. */
    public @Nullable Key firstKeyFrom(Key from) {
        Iterator<OrderedMap.Entry<Key, KeyRecord>> entries = records.iterator(from, true);
        return entries.hasNext() ? entries.next().key() : null;
    }

    /** The keys of a range, in byte order. */
    public Iterator<KeyRecord> records(KeyRange range) {
        return new Walk(range);
    }

    /** The number of keys in a range, in O(log n). */
    public int count(KeyRange range) {
        if (range.isOneKey()) {
            return records.containsKey(range.from()) ? 1 : 0;
        }
        int until = range.hasNoEnd() ? records.size() : records.rank(range.until());
        return Math.max(0, until - records.rank(range.from()));
    }

    /** Stores a key, and adds the change to the history. */
    public KeyChange put(Key key, Value value, long lease, long revision) {
        KeyRecord before = records.get(key);
        KeyRecord after = before == null
                ? new KeyRecord(key, value, revision, revision, 1, lease)
                : new KeyRecord(before.key(), value, before.createRevision(), revision, before.version() + 1, lease);
        return apply(new KeyChange(revision, after, before));
    }

    /** Deletes a current key, and adds the change to the history. */
    public KeyChange delete(KeyRecord record, long revision) {
        return apply(new KeyChange(revision, null, record));
    }

    /** Adds a key that is missing, without a change in the history. */
    public void restore(KeyRecord record) {
        replace(record.key(), null, record);
    }

    /** Removes a current key, without a change in the history. */
    public void forget(KeyRecord record) {
        replace(record.key(), record, null);
    }

    private KeyChange apply(KeyChange change) {
        replace(change.key(), change.before(), change.after());
        history.add(change);
        return change;
    }

    private void replace(Key key, @Nullable KeyRecord before, @Nullable KeyRecord after) {
        records = after == null ? records.remove(edit, key) : records.put(edit, key, after);
        recordBytes += (after == null ? 0 : bytes(after)) - (before == null ? 0 : bytes(before));
        long from = before == null ? 0 : before.lease();
        long to = after == null ? 0 : after.lease();
        if (from != to) {
            attach(key, from, false);
            attach(key, to, true);
        }
    }

    /** The lease may be gone: it is ending, or an image repeats the history. */
    private void attach(Key key, long id, boolean attached) {
        KeyLease lease = id == 0 ? null : leases.get(id);
        if (lease != null) {
            OrderedMap<Key, Boolean> keys = lease.keys();
            leases = leases.put(edit, id, lease.with(attached ? keys.put(edit, key, true) : keys.remove(edit, key)));
        }
    }

    // ---- key leases

    public @Nullable KeyLease lease(long id) {
        return leases.get(id);
    }

    /** The key leases, by id. */
    public OrderedMap<Long, KeyLease> leases() {
        return leases;
    }

    /** Adds a key lease, or changes the times of one. */
    public KeyLease putLease(long id, long ttlSeconds, long deadlineMillis) {
        KeyLease before = leases.get(id);
        KeyLease lease =
                new KeyLease(id, ttlSeconds, deadlineMillis, before == null ? OrderedMap.empty() : before.keys());
        leases = leases.put(edit, id, lease);
        return lease;
    }

    /** Removes a key lease. The caller must then delete its keys. */
    public void removeLease(long id) {
        leases = leases.remove(edit, id);
    }

    private final class Walk implements Iterator<KeyRecord> {
        private final Iterator<OrderedMap.Entry<Key, KeyRecord>> entries;
        /** Counting saves a comparison with the end for each key. */
        private int left;

        Walk(KeyRange range) {
            entries = records.iterator(range.from(), true);
            left = count(range);
        }

        @Override
        public boolean hasNext() {
            return left > 0;
        }

        @Override
        public KeyRecord next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            left--;
            return entries.next().value();
        }
    }
}
