package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.model.CacheKeys;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What a client knows of the writes of one cache. It changes under the client lock, and any thread may read it. */
public final class KnownWrites {
    /** Only cache objects and their entries keep it. Caches have no end, so the application may simply forget one. */
    WeakReference<WriteTimes> times = new WeakReference<>(null);

    private volatile Marked marked = new Marked(CacheKeys.NONE);

    /** Keys and groups, and the rules by which their writers have named these groups. */
    private record Marked(CacheKeys items, boolean hasGroups, CacheKeys groupings) {
        Marked(CacheKeys items) {
            this(items, items.has(CacheKeys.Kind.GROUP), items.only(kind -> kind == CacheKeys.Kind.GROUPING));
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
        return now.items.size() > 0
                && (CacheKeys.kindOf(key) == CacheKeys.Kind.ALL
                        || now.items.equals(CacheKeys.ALL)
                        || now.items.contains(key)
                        || (groups == null
                                ? now.hasGroups
                                : Arrays.stream(groups).anyMatch(now::hides)));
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
            shared.record(
                    generation,
                    marked.items.size() == 0 ? plain(written) : plain(written).and(marked.items));
        }
        if (nowMarked != null) {
            marked = new Marked(plain(nowMarked));
        }
        return shared;
    }

    /** Only writers of 0.6 name stripes. Their standing mark means nothing, and any other stripe counts as all keys. */
    private static CacheKeys plain(CacheKeys keys) {
        CacheKeys rest = keys.without(CacheKeys.STANDING);
        return rest.has(CacheKeys.Kind.STRIPE) ? CacheKeys.ALL : rest;
    }
}
