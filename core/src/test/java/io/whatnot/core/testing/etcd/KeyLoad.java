package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Reads and writes a few keys, one call after the other, mostly in the shapes that Kubernetes uses. */
final class KeyLoad {
    static final KeyRange RANGE = KeyRange.withPrefix(Key.of("/k/"));

    private static final List<Key> KEYS = Stream.of("/k/a", "/k/a-b", "/k/a/b", "/k/b", "/k/c/1", "/k/c/2")
            .map(Key::of)
            .toList();
    private static final int PAUSE_MILLIS_MAX = 80;
    private static final int PAUSE_AFTER_FAILURE_MILLIS_MAX = 1_000;

    private final KeyClient client;
    private final SplittableRandom chance;
    private final Map<Key, Long> modRevisions = new HashMap<>();
    private long newest;
    private long old;

    KeyLoad(KeyClient client) {
        this.client = client;
        this.chance = client.chance;
    }

    static Key anyKey(SplittableRandom chance) {
        return KEYS.get(chance.nextInt(KEYS.size()));
    }

    void step() {
        Key key = anyKey(chance);
        switch (chance.nextInt(12)) {
            case 0, 1 -> write(put(key));
            case 2, 3 -> write(ifUnchanged(key, List.of(put(key))));
            case 4 -> write(ifUnchanged(key, deletion(KeyRange.of(key))));
            case 5 -> write(always(deletion(KeyRange.withPrefix(key))));
            case 6 -> write(always(List.of(put(key), put(Key.of("/other")), KeyOperation.Get.of(RANGE))));
            case 7 -> write(put(Key.of(FreezeLoad.PATH + "/" + chance.nextInt(2))));
            case 8 -> read(KeyOperation.Get.of(KeyRange.of(key)), Call.Kind.LINEARIZABLE);
            case 9 -> read(page(key, 0), chance.nextBoolean() ? Call.Kind.LINEARIZABLE : Call.Kind.SERIALIZABLE);
            case 10 -> read(page(key, old), Call.Kind.LINEARIZABLE);
            default -> compactSometimes();
        }
    }

    private KeyOperation put(Key key) {
        return new KeyOperation.Put(key, client.newValue(), 0, false, false, chance.nextBoolean());
    }

    /** The put tells the checkers which call has deleted. */
    private List<KeyOperation> deletion(KeyRange range) {
        return List.of(new KeyOperation.Delete(range, chance.nextBoolean()), put(Key.of("deleted")));
    }

    private KeyOperation ifUnchanged(Key key, List<KeyOperation> then) {
        KeyComparison unchanged = KeyComparison.of(
                key,
                KeyComparison.Field.MOD_REVISION,
                KeyComparison.Relation.EQUAL,
                modRevisions.getOrDefault(key, 0L));
        return new KeyOperation.Branch(List.of(unchanged), then, List.of(KeyOperation.Get.of(KeyRange.of(key))));
    }

    private static KeyOperation always(List<KeyOperation> operations) {
        return new KeyOperation.Branch(List.of(), operations, List.of());
    }

    private KeyOperation.Get page(Key from, long revision) {
        return new KeyOperation.Get(
                chance.nextBoolean() ? RANGE : new KeyRange(from, RANGE.until()),
                revision,
                chance.nextInt(4),
                KeyOperation.Order.BY_KEY,
                chance.nextInt(4) == 0 ? KeyOperation.Content.COUNT_ONLY : KeyOperation.Content.ALL,
                KeyOperation.Bounds.NONE);
    }

    /** Never beyond the timeline, so that its watcher loses nothing. */
    private void compactSometimes() {
        long revision = Math.min(old, client.stage.journal.timeline.end());
        if (revision > 0 && chance.nextInt(8) == 0) {
            client.send(new KeyCommand.Compact(KeyWay.NAMESPACE, "", revision), this::next);
        } else {
            read(KeyOperation.Get.of(RANGE), Call.Kind.LINEARIZABLE);
        }
    }

    /** A follower answers a write before it has applied it, so a serializable read directly after it has to wait. */
    private void write(KeyOperation operation) {
        client.write(operation, call -> {
            if (call.hasRun() && chance.nextInt(3) == 0) {
                read(KeyOperation.Get.of(RANGE), Call.Kind.SERIALIZABLE);
            } else {
                next(call);
            }
        });
    }

    private void read(KeyOperation.Get get, Call.Kind kind) {
        client.read(get, kind, call -> {
            if (call.answer() instanceof KeyResult.Found found && get.revision() == 0) {
                modRevisions.keySet().removeIf(get.range()::contains);
                found.records().forEach(record -> modRevisions.put(record.key(), record.modRevision()));
            }
            next(call);
        });
    }

    private void next(Call call) {
        newest = Math.max(newest, call.revision());
        if (chance.nextInt(25) == 0) {
            old = newest;
        }
        client.pause(call.answer() == null ? PAUSE_AFTER_FAILURE_MILLIS_MAX : PAUSE_MILLIS_MAX, this::step);
    }
}
