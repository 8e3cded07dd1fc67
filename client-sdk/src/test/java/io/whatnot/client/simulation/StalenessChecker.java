package io.whatnot.client.simulation;

import io.whatnot.client.internal.coherence.KeyHash;
import java.util.HashMap;
import java.util.Map;

/** The database behind the coherent caches. No cache serves what a write has outdated that has returned (C4), or has failed long enough ago (C5). */
final class StalenessChecker {
    private static final String FRESH = "C4, C5 a cache serves no stale value";

    /**
     * The result of a load. All times here are numbers of events.
     *
     * @param changed when the row that it has read was changed
     */
    record Loaded(long began, long changed) {}

    private final CachingWorld world;
    private final Map<KeyHash, Long> rows = new HashMap<>();
    /** The oldest value that may be served for each key. */
    private final Map<KeyHash, Loaded> oldest = new HashMap<>();

    private long events;

    StalenessChecker(CachingWorld world) {
        this.world = world;
    }

    long now() {
        return ++events;
    }

    Loaded load(KeyHash key) {
        return new Loaded(now(), rows.getOrDefault(key, 0L));
    }

    void change(KeyHash key, long now) {
        rows.put(key, now);
    }

    /** An update or an invalidation has returned, or must have taken effect otherwise. */
    void returned(KeyHash key, long called, long changed) {
        oldest.merge(
                key,
                new Loaded(called, changed),
                (one, other) -> new Loaded(Math.max(one.began, other.began), Math.max(one.changed, other.changed)));
    }

    boolean isStale(KeyHash key, Loaded value) {
        Loaded bound = oldest.get(key);
        return bound != null && (value.began < bound.began || value.changed < bound.changed);
    }

    void serves(String process, KeyHash key, Loaded value) {
        world.violations.require(
                !isStale(key, value),
                FRESH,
                () -> process + " serves " + value + " for " + key + ", but the oldest allowed is " + oldest.get(key));
    }
}
