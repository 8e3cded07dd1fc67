package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one operation does to some keys, by etcd's rules. It covers only what the workloads use. */
final class KeyModel {
    private final NavigableMap<Key, KeyRecord> before;
    private final NavigableMap<Key, KeyRecord> keys;
    private final long revision;
    private final List<KeyEvent> events = new ArrayList<>();

    /** @param revision the revision that a change takes */
    KeyModel(List<KeyRecord> keys, long revision) {
        this.before = byKey(keys);
        this.keys = byKey(keys);
        this.revision = revision;
    }

    static NavigableMap<Key, KeyRecord> byKey(List<KeyRecord> records) {
        NavigableMap<Key, KeyRecord> keys = new TreeMap<>();
        records.forEach(record -> keys.put(record.key(), record));
        return keys;
    }

    /** The changes so far. */
    List<KeyEvent> events() {
        return events;
    }

    /** Runs an operation. The result has 0 for its revisions; see {@link #withoutRevisions}. */
    KeyResult run(KeyOperation operation) {
        if (operation instanceof KeyOperation.Get get) {
            return get(get);
        }
        if (operation instanceof KeyOperation.Put put) {
            return put(put);
        }
        if (operation instanceof KeyOperation.Delete delete) {
            return delete(delete);
        }
        KeyOperation.Branch branch = (KeyOperation.Branch) operation;
        boolean held = branch.conditions().stream().allMatch(this::holds);
        List<KeyResult> results = new ArrayList<>();
        (held ? branch.then() : branch.otherwise()).forEach(each -> results.add(run(each)));
        return new KeyResult.Branched(held, results);
    }

    private KeyResult get(KeyOperation.Get get) {
        List<KeyRecord> all = new ArrayList<>(in(get.range()));
        if (get.content() == KeyOperation.Content.COUNT_ONLY) {
            return new KeyResult.Found(0, List.of(), all.size(), false);
        }
        if (get.order().field() == KeyOperation.Order.Field.CREATE_REVISION) {
            all.sort(Comparator.comparingLong(KeyRecord::createRevision));
        }
        boolean more = get.limit() > 0 && all.size() > get.limit();
        return new KeyResult.Found(0, more ? all.subList(0, (int) get.limit()) : all, all.size(), more);
    }

    private KeyResult put(KeyOperation.Put put) {
        KeyRecord old = keys.get(put.key());
        KeyRecord record = old == null
                ? new KeyRecord(put.key(), put.value(), revision, revision, 1, put.lease())
                : new KeyRecord(put.key(), put.value(), old.createRevision(), revision, old.version() + 1, put.lease());
        keys.put(put.key(), record);
        events.add(new KeyEvent(revision, put.key(), record, old));
        return new KeyResult.Stored(0, put.returnsPrevious() ? old : null);
    }

    private KeyResult delete(KeyOperation.Delete delete) {
        List<KeyRecord> deleted = in(delete.range());
        for (KeyRecord record : deleted) {
            keys.remove(record.key());
            events.add(new KeyEvent(revision, record.key(), null, record));
        }
        return new KeyResult.Deleted(0, deleted.size(), delete.returnsPrevious() ? deleted : List.of());
    }

    private List<KeyRecord> in(KeyRange range) {
        return keys.values().stream()
                .filter(record -> range.contains(record.key()))
                .toList();
    }

    private boolean holds(KeyComparison comparison) {
        KeyRecord record = before.get(comparison.range().from());
        long number = record == null
                ? 0
                : switch (comparison.field()) {
                    case VERSION -> record.version();
                    case CREATE_REVISION -> record.createRevision();
                    case MOD_REVISION -> record.modRevision();
                    case LEASE, VALUE -> throw new IllegalArgumentException("no workload sends " + comparison);
                };
        return comparison.relation().holds(Long.compare(number, comparison.number()));
    }

    /** A result without the revisions of its parts, which say nothing that the revision of the answer doesn't. */
    static KeyResult withoutRevisions(KeyResult result) {
        if (result instanceof KeyResult.Found found) {
            return new KeyResult.Found(0, found.records(), found.count(), found.more());
        }
        if (result instanceof KeyResult.Stored stored) {
            return new KeyResult.Stored(0, stored.previous());
        }
        if (result instanceof KeyResult.Deleted deleted) {
            return new KeyResult.Deleted(0, deleted.count(), deleted.previous());
        }
        if (result instanceof KeyResult.Branched branched) {
            return new KeyResult.Branched(
                    branched.conditionsHeld(),
                    branched.results().stream().map(KeyModel::withoutRevisions).toList());
        }
        return result;
    }

    /** Whether a result says that keys have changed. Each write that changes keys has a put. */
    static boolean hasStored(KeyResult result) {
        return result instanceof KeyResult.Stored
                || (result instanceof KeyResult.Branched branched
                        && branched.results().stream().anyMatch(KeyModel::hasStored));
    }

    /** The puts of an operation, in both branches. */
    static Stream<KeyOperation.Put> puts(@Nullable KeyOperation operation) {
        if (operation instanceof KeyOperation.Branch branch) {
            return Stream.concat(branch.then().stream(), branch.otherwise().stream())
                    .flatMap(KeyModel::puts);
        }
        return operation instanceof KeyOperation.Put put ? Stream.of(put) : Stream.empty();
    }
}
