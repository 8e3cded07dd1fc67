package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.model.CacheKeys;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a client knows of the writes of one cache. It changes under the client lock, and any thread may read it. */
public final class KnownWrites {
    private static final BitSet NO_STRIPES = new BitSet();
    private static final Predicate<CacheKeys.Kind> WHOLE_STRIPES =
            kind -> kind == CacheKeys.Kind.STRIPE || kind == CacheKeys.Kind.ALL;

    /** Only cache objects and their entries keep it. Caches have no end, so the application may simply forget one. */
    WeakReference<WriteTimes> times = new WeakReference<>(null);

    /** It is only replaced. */
    private volatile BitSet markedStripes = NO_STRIPES;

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
        BitSet stripes = markedStripes;
        if (!stripes.isEmpty()
                && (CacheKeys.kindOf(key) == CacheKeys.Kind.ALL || stripes.get(CacheKeys.stripeOf(key)))) {
            return true;
        }
        Marked now = marked;
        return now.items.size() > 0
                && (CacheKeys.kindOf(key) == CacheKeys.Kind.ALL
                        || now.items.contains(key)
                        || (groups == null
                                ? now.hasGroups
                                : Arrays.stream(groups).anyMatch(now::hides)));
    }

    /**
     * Records writes for the client's next generation. Returns null if nobody reads the cache. It ignores the standing mark.
     *
     * @param nowMarked null if that has not changed
     */
    @Nullable
    WriteTimes record(long generation, CacheKeys written, @Nullable CacheKeys nowMarked) {
        WriteTimes shared = times.get();
        if (shared != null) {
            CacheKeys keys = written.without(CacheKeys.STANDING);
            // What was marked until now may have changed at any time.
            shared.record(generation, marked.items.size() == 0 ? keys : keys.and(marked.items), markedStripes);
        }
        if (nowMarked != null) {
            CacheKeys items = nowMarked.without(CacheKeys.STANDING);
            CacheKeys stripes = items.only(WHOLE_STRIPES);
            // In this order, a load finds a marked key in one of the two, also when the list stops standing for all.
            marked = new Marked(items.only(WHOLE_STRIPES.negate()));
            markedStripes = stripes.size() == 0 ? NO_STRIPES : stripes.stripes();
        }
        return shared;
    }
}
