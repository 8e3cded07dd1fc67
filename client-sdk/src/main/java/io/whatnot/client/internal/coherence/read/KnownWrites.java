package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.model.CacheKeys;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What a client knows of the writes of one cache. It changes under the client lock, and any thread may read it. */
public final class KnownWrites {
    /** Only cache objects and their entries keep it. Caches have no end, so the application may simply forget one. */
    WeakReference<WriteTimes> times = new WeakReference<>(null);

    private volatile Marked marked = Marked.of(CacheKeys.NONE);

    /**
     * Keys and groups, and the rules by which their writers have named these groups.
     *
     * @param hidesAll whether the marks stand for all keys. That alone outdates no entry, because each mark has counted as a write of its keys
     */
    private record Marked(boolean hidesAll, CacheKeys items, boolean hasGroups, CacheKeys groupings) {
        static Marked of(CacheKeys all) {
            CacheKeys items = all.only(kind -> kind != CacheKeys.Kind.ALL);
            CacheKeys groupings = items.only(kind -> kind == CacheKeys.Kind.GROUPING);
            return new Marked(items.size() < all.size(), items, items.has(CacheKeys.Kind.GROUP), groupings);
        }

        /** A group by other rules may have any key. */
        boolean hides(long group) {
            return CacheKeys.kindOf(group) == CacheKeys.Kind.GROUPING
                    ? groupings.size() > (groupings.contains(group) ? 1 : 0)
                    : items.contains(group);
        }
    }

    /** Whether the application has forgotten the cache. */
    public boolean isGarbage() {
        return times.refersTo(null);
    }

    boolean isMarked(long key, long @Nullable [] groups) {
        Marked now = marked;
        if (now.hidesAll || now.items.size() == 0) {
            return now.hidesAll;
        }
        return CacheKeys.kindOf(key) == CacheKeys.Kind.ALL
                || now.items.contains(key)
                || (groups == null ? now.hasGroups : Arrays.stream(groups).anyMatch(now::hides));
    }

    /**
     * Records writes for the client's next generation. Returns null if nobody reads the cache.
     *
     * @param nowMarked null if that has not changed
     */
    @Nullable
    WriteTimes record(long generation, CacheKeys written, @Nullable CacheKeys nowMarked) {
        WriteTimes shared = times.get();
        if (shared != null) {
            // What was marked until now may have changed at any time.
            shared.record(generation, marked.items.size() == 0 ? written : written.and(marked.items), marked.hidesAll);
        }
        if (nowMarked != null) {
            marked = Marked.of(nowMarked);
        }
        return shared;
    }
}
