package io.whatnot.core.engine.keys;

import io.whatnot.core.model.KeyRange;

/**
 * A new watch of keys.
 *
 * @param id its id within the stream; 0 takes the next free id, counted from 0
 * @param startRevision the first revision to deliver; 0 for the changes after the current revision
 * @param wantsPrevious whether the client gets the key before each change
 * @param wantsProgress whether a quiet watch is sent its progress from time to time
 * @param allowsFragments whether the sink may split a large revision
 */
public record KeyWatchRequest(
        long id,
        KeyRange range,
        long startRevision,
        boolean wantsPuts,
        boolean wantsDeletes,
        boolean wantsPrevious,
        boolean wantsProgress,
        boolean allowsFragments) {
    /** Watches all changes in a range. */
    public static KeyWatchRequest of(KeyRange range, long startRevision) {
        return new KeyWatchRequest(0, range, startRevision, true, true, false, false, false);
    }
}
