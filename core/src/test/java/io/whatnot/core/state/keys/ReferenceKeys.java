package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of a key namespace, written for reading: a full copy of the keys for each revision, and no index. */
final class ReferenceKeys {
    record Lease(long ttlSeconds, long deadlineMillis) {}

    private final NavigableMap<Long, NavigableMap<Key, KeyRecord>> copies = new TreeMap<>();
    final NavigableMap<Long, Lease> leases = new TreeMap<>();
    final List<KeyChange> changes = new ArrayList<>();
    long revision;
    long oldestRevision;
    private long compactedRevision = -1;
    private long nowMillis;

    ReferenceKeys(long revision, long nowMillis) {
        this.revision = revision;
        this.oldestRevision = revision;
        this.nowMillis = nowMillis;
        copies.put(revision, new TreeMap<>());
    }

    NavigableMap<Key, KeyRecord> keys() {
        return copies.lastEntry().getValue();
    }

    void passTo(long millis) {
        nowMillis = millis;
        leases.entrySet().stream()
                .filter(lease -> lease.getValue().deadlineMillis <= millis)
                .sorted(Comparator.comparingLong(lease -> lease.getValue().deadlineMillis))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::end);
    }

    void beginEpoch(long firstRevision) {
        List.copyOf(leases.keySet()).forEach(this::end);
        revision = firstRevision;
        oldestRevision = firstRevision;
    }

    /** A grant must name its id. */
    KeyResult execute(KeyCommand command) {
        if (command instanceof KeyCommand.Write write) {
            return execute(write.operation());
        }
        if (command instanceof KeyCommand.Grant grant) {
            return leases.containsKey(grant.lease()) ? Problem.LEASE_EXISTS : start(grant.lease(), grant.ttlSeconds());
        }
        if (command instanceof KeyCommand.KeepAlive keep) {
            Lease lease = leases.get(keep.lease());
            return lease == null ? new KeyResult.Alive(keep.lease(), 0) : start(keep.lease(), lease.ttlSeconds);
        }
        if (command instanceof KeyCommand.Revoke revoke) {
            return leases.containsKey(revoke.lease()) ? end(revoke.lease()) : Problem.NO_SUCH_LEASE;
        }
        return compact(((KeyCommand.Compact) command).revision());
    }

    private KeyResult start(long lease, long ttlSeconds) {
        leases.put(lease, new Lease(ttlSeconds, nowMillis + 1_000 * ttlSeconds));
        return new KeyResult.Alive(lease, ttlSeconds);
    }

    private KeyResult end(long lease) {
        leases.remove(lease);
        long next = revision + 1;
        keysOf(lease).forEach(key -> change(next, key, null));
        return new KeyResult.Done();
    }

    List<Key> keysOf(long lease) {
        return keys().values().stream()
                .filter(record -> record.lease() == lease)
                .map(KeyRecord::key)
                .toList();
    }

    private KeyResult compact(long at) {
        if (at <= compactedRevision || at > revision) {
            return at > revision ? Problem.FUTURE_REVISION : Problem.COMPACTED;
        }
        compactedRevision = at;
        oldestRevision = Math.max(oldestRevision, at);
        return new KeyResult.Done();
    }

    KeyResult execute(KeyOperation operation) {
        NavigableMap<Key, KeyRecord> before = keys();
        Problem problem = problem(operation, chosen(operation, before).toList());
        return problem != null ? problem : run(operation, before, revision + 1);
    }

    private static Stream<KeyOperation> chosen(KeyOperation operation, NavigableMap<Key, KeyRecord> before) {
        return operation instanceof Branch branch
                ? (holds(branch, before) ? branch.then() : branch.otherwise())
                        .stream().flatMap(inner -> chosen(inner, before))
                : Stream.of(operation);
    }

    private @Nullable Problem problem(KeyOperation whole, List<KeyOperation> chosen) {
        List<Put> puts = only(Put.class, chosen);
        for (Put put : puts) {
            if (puts.stream().filter(other -> other.key().equals(put.key())).count() > 1
                    || only(Delete.class, chosen).stream()
                            .anyMatch(delete -> delete.range().contains(put.key()))) {
                return Problem.DUPLICATE_KEY;
            }
        }
        for (Put put : puts) {
            boolean lacksLease = put.lease() != 0 && !leases.containsKey(put.lease());
            if ((put.keepsValue() || put.keepsLease()) && !keys().containsKey(put.key())) {
                return lacksLease && whole instanceof Put ? Problem.NO_SUCH_LEASE : Problem.NO_SUCH_KEY;
            }
            if (lacksLease) {
                return Problem.NO_SUCH_LEASE;
            }
        }
        for (Get get : only(Get.class, chosen)) {
            if (get.revision() > revision || (get.revision() != 0 && get.revision() < oldestRevision)) {
                return get.revision() > revision ? Problem.FUTURE_REVISION : Problem.COMPACTED;
            }
        }
        return null;
    }

    private static <T> List<T> only(Class<T> kind, List<KeyOperation> operations) {
        return operations.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private KeyResult run(KeyOperation operation, NavigableMap<Key, KeyRecord> before, long next) {
        if (operation instanceof Branch branch) {
            boolean holds = holds(branch, before);
            List<KeyResult> results = new ArrayList<>();
            (holds ? branch.then() : branch.otherwise()).forEach(inner -> results.add(run(inner, before, next)));
            return new KeyResult.Branched(holds, results);
        }
        if (operation instanceof Put put) {
            KeyRecord old = keys().get(put.key());
            change(
                    next,
                    put.key(),
                    new KeyRecord(
                            put.key(),
                            old != null && put.keepsValue() ? old.value() : put.value(),
                            old == null ? next : old.createRevision(),
                            next,
                            old == null ? 1 : old.version() + 1,
                            old != null && put.keepsLease() ? old.lease() : put.lease()));
            return new KeyResult.Stored(revision, put.returnsPrevious() ? old : null);
        }
        if (operation instanceof Delete delete) {
            List<KeyRecord> gone = in(delete.range(), keys());
            gone.forEach(record -> change(next, record.key(), null));
            return new KeyResult.Deleted(revision, gone.size(), delete.returnsPrevious() ? gone : List.of());
        }
        return get((Get) operation);
    }

    private void change(long at, Key key, @Nullable KeyRecord after) {
        revision = at;
        copies.put(at, new TreeMap<>(keys()));
        changes.add(new KeyChange(at, after, after == null ? keys().remove(key) : keys().put(key, after)));
    }

    private KeyResult get(Get get) {
        long at = get.revision() == 0 ? revision : get.revision();
        List<KeyRecord> all =
                in(get.range(), Objects.requireNonNull(copies.floorEntry(at)).getValue());
        Comparator<KeyRecord> order = switch (get.order().field()) {
            case KEY -> Comparator.comparing(KeyRecord::key);
            case VERSION -> Comparator.comparingLong(KeyRecord::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyRecord::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyRecord::modRevision);
            case VALUE -> Comparator.comparing(record -> record.value().bytes(), Arrays::compareUnsigned);
        };
        Bounds bounds = get.bounds();
        List<KeyRecord> matches = all.stream()
                .filter(record -> get.content() != Content.COUNT_ONLY)
                .filter(record -> bounds.modMin() == 0 || record.modRevision() >= bounds.modMin())
                .filter(record -> bounds.modMax() == 0 || record.modRevision() <= bounds.modMax())
                .filter(record -> bounds.createMin() == 0 || record.createRevision() >= bounds.createMin())
                .filter(record -> bounds.createMax() == 0 || record.createRevision() <= bounds.createMax())
                .sorted(get.order().descending() ? order.reversed() : order)
                .map(record -> new KeyRecord(
                        record.key(),
                        get.content() == Content.ALL ? record.value() : Value.NONE,
                        record.createRevision(),
                        record.modRevision(),
                        record.version(),
                        record.lease()))
                .toList();
        boolean more = get.limit() != 0 && matches.size() > get.limit();
        return new KeyResult.Found(revision, more ? matches.subList(0, (int) get.limit()) : matches, all.size(), more);
    }

    private static boolean holds(Branch branch, NavigableMap<Key, KeyRecord> keys) {
        return branch.conditions().stream().allMatch(condition -> {
            List<KeyRecord> records = in(condition.range(), keys);
            if (records.isEmpty()) {
                return condition.field() != KeyComparison.Field.VALUE
                        && condition.relation().holds(Long.compare(0, condition.number()));
            }
            return records.stream().allMatch(record -> condition.relation().holds(compare(record, condition)));
        });
    }

    private static int compare(KeyRecord record, KeyComparison condition) {
        return switch (condition.field()) {
            case VERSION -> Long.compare(record.version(), condition.number());
            case CREATE_REVISION -> Long.compare(record.createRevision(), condition.number());
            case MOD_REVISION -> Long.compare(record.modRevision(), condition.number());
            case LEASE -> Long.compare(record.lease(), condition.number());
            case VALUE ->
                Arrays.compareUnsigned(record.value().bytes(), condition.value().bytes());
        };
    }

    private static List<KeyRecord> in(KeyRange range, NavigableMap<Key, KeyRecord> keys) {
        return keys.values().stream()
                .filter(record -> range.contains(record.key()))
                .toList();
    }
}
