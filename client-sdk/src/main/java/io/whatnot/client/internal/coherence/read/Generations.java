package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.model.CacheKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Numbers the steps in which a client applies writes to its caches. Guarded by the client lock. */
public final class Generations {
    private volatile long current;

    /** Ahead of the current one after an error, such as a full heap. An entry may have seen that number, so it is never used again. */
    private long lastDrawn;

    /** The number for a load that begins now. Needs no lock. */
    long current() {
        return current;
    }

    /**
     * Outdates entries and running loads of this process, in several caches as one step. The next generation begins only when all of
     * them have the keys. So a load that has got an old value from one of these caches is outdated in the others.
     */
    public void drop(Map<KnownWrites, CacheKeys> written, Map<KnownWrites, CacheKeys> marked) {
        long next = ++lastDrawn;
        List<WriteTimes> changed = new ArrayList<>(written.size());
        try {
            written.forEach((cache, keys) -> {
                WriteTimes times = cache.record(next, keys, marked.get(cache));
                if (times != null) {
                    changed.add(times);
                }
            });
            current = next;
        } finally { // a write without a time would keep every later snapshot from storing its key
            changed.forEach(WriteTimes::published);
        }
    }
}
