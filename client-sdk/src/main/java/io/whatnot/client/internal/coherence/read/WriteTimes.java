package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.model.CacheKeys;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * When a process has learnt of the latest write of each key of a cache. It knows only hashes, so it removes no entries; each entry
 * compares itself with these times. Its size is fixed, so a time can be later than the true one. It changes under the client lock,
 * and any thread may read it.
 */
public final class WriteTimes {
    private static final int SLOTS_MIN = 16;
    private static final int SLOTS_MAX = 4_096;

    /** When the client has applied some writes. */
    static final class Moment {
        static final Moment NEVER = new Moment(-1);

        final long generation;

        /** A time after all caches had these writes. */
        private long nanos;

        private volatile boolean hasNanos;

        Moment(long generation) {
            this.generation = generation;
        }

        boolean isBefore(long otherNanos) {
            return generation < 0 || (hasNanos && nanos - otherNanos < 0);
        }

        Moment orLater(Moment other) {
            return other.generation > generation ? other : this;
        }
    }

    /**
     * The latest write among the hashes that share a slot. So a key that is written all the time harms no other.
     *
     * @param ofOthers no other hash of the slot was written after this
     */
    private record Slot(long item, Moment written, Moment ofOthers) {
        static final Slot EMPTY = new Slot(0, Moment.NEVER, Moment.NEVER);

        Slot then(long next, Moment now) {
            return new Slot(next, now, next == item ? ofOthers : written);
        }

        Moment lastOtherThan(long own) {
            return own == item ? ofOthers : written;
        }
    }

    /** Whether the client may serve at a time of the lease clock. */
    final LongPredicate mayServeAt;

    final LongSupplier leaseNanos;
    private final LongSupplier clockNanos;

    /** A stripe has slots from its first write. Groups have the second half, so that no write of a key drops a whole group. */
    private final AtomicReferenceArray<@Nullable AtomicReferenceArray<@Nullable Slot>> stripes =
            new AtomicReferenceArray<>(2 * CacheKeys.STRIPES);

    /** Only for {@link #droppedStripes}, so it needs no synchronization. */
    private final boolean[] hasEntries = new boolean[CacheKeys.STRIPES];

    private final AtomicLong droppedStripes = new AtomicLong();
    private int slotsPerStripe = SLOTS_MIN;
    private volatile Moment cleared = new Moment(0);
    private volatile Moment anyGroup = Moment.NEVER;
    volatile Moment allHidden = Moment.NEVER;
    private volatile Slot groupings = Slot.EMPTY;
    private volatile Moment latest = cleared;
    private volatile long latestGeneration;

    WriteTimes(LongPredicate mayServeAt, LongSupplier leaseNanos, LongSupplier clockNanos) {
        this.mayServeAt = mayServeAt;
        this.leaseNanos = leaseNanos;
        this.clockNanos = clockNanos;
        published();
    }

    /** A larger cache gets more memory to tell its keys apart. */
    void growFor(long entries) {
        int wanted = (int) Math.min(SLOTS_MAX, entries / CacheKeys.STRIPES * 4);
        slotsPerStripe = Math.max(slotsPerStripe, Integer.highestOneBit(wanted));
    }

    // ---- reading

    /** All writes up to this generation are recorded. */
    long latestGeneration() {
        return latestGeneration;
    }

    /** The latest write of any key. */
    Moment latest() {
        return latest;
    }

    /** @param groups null if the key may be in any */
    Moment lastWrite(long key, long @Nullable [] groups) {
        Moment last = cleared.orLater(lastWrite(key));
        if (groups == null) {
            return last.orLater(anyGroup);
        }
        for (long group : groups) {
            last = last.orLater(lastWrite(group));
        }
        return last;
    }

    private Moment lastWrite(long item) {
        if (CacheKeys.kindOf(item) == CacheKeys.Kind.ALL) {
            return latest;
        }
        if (CacheKeys.kindOf(item) == CacheKeys.Kind.GROUPING) { // a group by other rules may have any key
            return groupings.lastOtherThan(item);
        }
        AtomicReferenceArray<@Nullable Slot> slots = stripes.get(placeOf(item));
        Slot slot = slots == null ? null : slots.get((int) item & (slots.length() - 1));
        return slot == null ? Moment.NEVER : slot.item == item ? slot.written : slot.ofOthers;
    }

    void loadBegins(long key) {
        hasEntries[CacheKeys.stripeOf(key)] = true;
    }

    public long droppedStripes() {
        return droppedStripes.get();
    }

    // ---- changing

    /**
     * Outdates all entries of the keys whose loads have begun, or will begin, in an earlier generation. Call it once for each.
     *
     * @param wasAllHidden whether any key may have changed until now, long after it was named
     */
    void record(long generation, CacheKeys written, boolean wasAllHidden) {
        Moment now = new Moment(generation);
        allHidden = wasAllHidden ? now : allHidden;
        for (int i = 0; i < written.size(); i++) {
            record(written.get(i), now);
        }
        latest = now;
        latestGeneration = generation;
    }

    private void record(long item, Moment now) {
        switch (CacheKeys.kindOf(item)) {
            case ALL -> {
                cleared = now;
                IntStream.range(0, CacheKeys.STRIPES).forEach(this::countDrop);
            }
            case GROUP -> {
                anyGroup = now;
                put(item, now);
            }
            case GROUPING -> groupings = groupings.then(item, now);
            case KEY -> put(item, now);
        }
    }

    private void put(long item, Moment now) {
        AtomicReferenceArray<@Nullable Slot> slots = stripes.get(placeOf(item));
        if (slots == null) {
            slots = new AtomicReferenceArray<>(slotsPerStripe);
            stripes.set(placeOf(item), slots);
        }
        int index = (int) item & (slots.length() - 1);
        slots.set(
                index, Objects.requireNonNullElse(slots.get(index), Slot.EMPTY).then(item, now));
    }

    private static int placeOf(long item) {
        return CacheKeys.stripeOf(item) + (CacheKeys.kindOf(item) == CacheKeys.Kind.GROUP ? CacheKeys.STRIPES : 0);
    }

    private void countDrop(int stripe) {
        if (hasEntries[stripe]) {
            hasEntries[stripe] = false;
            droppedStripes.incrementAndGet();
        }
    }

    /** The generation of the latest record has begun. */
    void published() {
        latest.nanos = clockNanos.getAsLong();
        latest.hasNanos = true;
    }
}
