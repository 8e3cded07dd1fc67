package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link KeyCommand} or a {@link KeyQuery} did or found. The revision of an operation's result is the cluster's
 * revision directly after that operation.
 */
@Internal
public sealed interface KeyResult {
    /**
     * The keys of a range.
     *
     * @param count the number of keys in the range, whatever the limit and the bounds
     * @param more whether the limit has cut off keys
     */
    record Found(long revision, List<KeyRecord> records, long count, boolean more) implements KeyResult {}

    /**
     * A key was stored.
     *
     * @param previous the key before the put, if it existed and the put asks for it
     */
    record Stored(long revision, @Nullable KeyRecord previous) implements KeyResult {}

    /**
     * Keys were deleted.
     *
     * @param previous the deleted keys, if the delete asks for them
     */
    record Deleted(long revision, long count, List<KeyRecord> previous) implements KeyResult {}

    /**
     * A branch has run.
     *
     * @param results one for each operation of the list that ran
     */
    record Branched(boolean conditionsHeld, List<KeyResult> results) implements KeyResult {}

    /** A key lease lasts for this time from now; 0 if there is no such lease. */
    record Alive(long lease, long ttlSeconds) implements KeyResult {}

    /**
     * A key lease.
     *
     * @param keys its keys in byte order, if the query asks for them
     */
    record Lease(long lease, long ttlSeconds, long leftMillis, List<Key> keys) implements KeyResult {}

    /** The ids of the key leases. */
    record Leases(List<Long> leases) implements KeyResult {}

    /** The command has nothing to report. */
    record Done() implements KeyResult {}

    /** The request breaks a rule of keys, and has no effect. Locks, rights and limits refuse with {@link Result.Refused}. */
    enum Problem implements KeyResult {
        /** A put keeps the value or the lease of a missing key. */
        NO_SUCH_KEY,
        NO_SUCH_LEASE,
        LEASE_EXISTS,
        /** The history does not reach back to the revision. */
        COMPACTED,
        FUTURE_REVISION,
        /** The command would change one key twice. */
        DUPLICATE_KEY,
        /** The state or a heap is full, and the command would add to it. */
        NO_SPACE
    }
}
