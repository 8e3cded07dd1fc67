package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a client knows and does for the cache at one path. All cache objects of that path share it. Guarded by the client lock. */
final class CacheState {
    private static final BitSet NO_STRIPES = new BitSet();
    private static final Predicate<CacheKeys.Kind> WHOLE_STRIPES =
            kind -> kind == CacheKeys.Kind.STRIPE || kind == CacheKeys.Kind.ALL;

    final CacheClient client;
    final Namespace namespace;
    final CachePaths paths;
    final Subscription subscription;
    final Registration registration;
    final OwnMarks ownMarks;
    final SharedMarks sharedMarks;
    final MarkRenewal markRenewal;

    /** Only cache objects and their entries keep it. Caches have no end, so the application may simply forget one. */
    WeakReference<WriteTimes> times = new WeakReference<>(null);

    /** The stripes in which an update is running. It is only replaced. */
    private volatile BitSet updating = NO_STRIPES;

    private volatile CacheKeys marked = CacheKeys.NONE;

    CacheState(CacheClient client, Namespace namespace, CachePaths paths) {
        this.client = client;
        this.namespace = namespace;
        this.paths = paths;
        this.subscription = new Subscription(this);
        this.registration = new Registration(this);
        this.ownMarks = new OwnMarks(this);
        this.sharedMarks = new SharedMarks(this);
        this.markRenewal = new MarkRenewal(this);
    }

    Coherence open(long entriesMax, long timeoutMillis, LongSupplier clockNanos) {
        WriteTimes shared = times.get();
        if (shared == null) {
            shared = new WriteTimes(subscription, clockNanos);
            times = new WeakReference<>(shared);
        }
        shared.growFor(entriesMax);
        subscription.limitTimeout(timeoutMillis);
        return new Coherence(this, shared);
    }

    /** Needs no lock. */
    boolean isUpdating(long key) {
        BitSet now = updating;
        return !now.isEmpty() && (CacheKeys.kindOf(key) == CacheKeys.Kind.ALL || now.get(CacheKeys.stripeOf(key)));
    }

    /** Needs no lock. */
    boolean isMarked(long key, long @Nullable [] groups) {
        CacheKeys now = marked;
        return now.size() > 0
                && (groups == null || now.contains(key) || Arrays.stream(groups).anyMatch(now::contains));
    }

    /**
     * Records writes for the client's next generation. Returns null if nobody reads the cache. It ignores the standing mark.
     *
     * @param nowUpdating null if that has not changed
     */
    @Nullable
    WriteTimes record(long generation, CacheKeys written, @Nullable CacheKeys nowUpdating) {
        WriteTimes shared = times.get();
        if (shared != null) {
            CacheKeys keys = written.without(CacheKeys.STANDING);
            // What was marked until now may have changed at any time.
            shared.record(generation, marked.size() == 0 ? keys : keys.and(marked), updating);
        }
        if (nowUpdating != null) {
            CacheKeys items = nowUpdating.without(CacheKeys.STANDING);
            CacheKeys stripes = items.only(WHOLE_STRIPES);
            // In this order, a load finds a marked key in one of the two, also when the list stops standing for all.
            marked = items.only(WHOLE_STRIPES.negate());
            updating = stripes.size() == 0 ? NO_STRIPES : stripes.stripes();
        }
        return shared;
    }

    /** The failure of a change that should not begin, because the client is cut off; otherwise null. */
    @Nullable
    WhatnotException refusal() {
        if (client.hasLeft()) {
            return Errors.closed();
        }
        String why = client.sessions.cutOff();
        return why == null
                ? null
                : new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "this process can't reach its cluster, so it can't invalidate keys of " + paths + ": " + why);
    }

    /** Whether the application has forgotten the cache, and the client has no work left for it. */
    boolean isUnused() {
        return times.refersTo(null)
                && registration.isGone()
                && !subscription.isAcquiring()
                && ownMarks.isIdle()
                && markRenewal.isIdle();
    }

    /** The client is closing. */
    void stopRetrying() {
        subscription.stopRetrying();
        ownMarks.stop();
        markRenewal.stop();
    }

    @Override
    public String toString() {
        return paths.toString();
    }
}
