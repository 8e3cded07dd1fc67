package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys at each revision, as one watcher of all keys has learnt them. It has a part for each epoch, which begins with
 * a listing. What a loss of memory took before the watcher saw it is unknown.
 */
final class Timeline {
    /** The keys after a revision, in byte order, and its changes. A listing has no changes. */
    record Step(long revision, List<KeyRecord> keys, List<KeyEvent> events) {}

    private final NavigableMap<Long, Step> steps = new TreeMap<>();
    /** The first and the last revision of each part. */
    private final NavigableMap<Long, Long> parts = new TreeMap<>();

    /** Begins a part. */
    void listed(long revision, List<KeyRecord> keys) {
        if (revision > end()) {
            steps.put(revision, new Step(revision, keys, List.of()));
            parts.put(revision, revision);
        }
    }

    /** Extends the last part. It leaves out events that are out of order, so the watch then differs from the timeline. */
    void reached(long revision, List<KeyEvent> events) {
        long known = end();
        for (KeyEvent event : events) {
            Step last = steps.lastEntry().getValue();
            if (event.revision() > known && event.revision() >= last.revision && event.revision() <= revision) {
                steps.put(event.revision(), after(last, event));
            }
        }
        parts.put(parts.lastKey(), Math.max(known, revision));
    }

    private static Step after(Step last, KeyEvent event) {
        NavigableMap<Key, KeyRecord> keys = KeyModel.byKey(last.keys);
        KeyRecord before = event.after() == null ? keys.remove(event.key()) : keys.put(event.key(), event.after());
        List<KeyEvent> events = new ArrayList<>(last.revision == event.revision() ? last.events : List.of());
        events.add(new KeyEvent(event.revision(), event.key(), event.after(), before));
        return new Step(event.revision(), List.copyOf(keys.values()), List.copyOf(events));
    }

    /** The last known revision; 0 before the first listing. */
    long end() {
        return parts.isEmpty() ? 0 : parts.lastEntry().getValue();
    }

    /** The last revision of the part that has this one; -1 if no part has it. */
    long knownUntil(long revision) {
        Map.Entry<Long, Long> part = parts.floorEntry(revision);
        return part != null && revision <= part.getValue() ? part.getValue() : -1;
    }

    /** The keys at a revision; null if they are unknown. */
    @Nullable
    List<KeyRecord> keysAt(long revision) {
        return knownUntil(revision) < 0 ? null : steps.floorEntry(revision).getValue().keys;
    }

    /** The keys directly before a step that has changes. */
    List<KeyRecord> keysBefore(Step step) {
        return steps.lowerEntry(step.revision).getValue().keys;
    }

    /** The changes after one revision, up to another. */
    List<KeyEvent> events(long after, long until) {
        return until <= after
                ? List.of()
                : steps.subMap(after, false, until, true).values().stream()
                        .flatMap(step -> step.events.stream())
                        .toList();
    }

    Collection<Step> steps() {
        return steps.values();
    }
}
