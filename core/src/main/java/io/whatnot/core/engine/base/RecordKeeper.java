package io.whatnot.core.engine.base;

import java.util.concurrent.CompletableFuture;

/**
 * Writes the record that an elastic cluster has instead of disks: what it must still know after a loss of memory. The
 * engine calls it on the serving leader, on any thread. No method blocks, and each future completes.
 */
public interface RecordKeeper {
    /**
     * Sets the time for which a later recovery waits, up or down. Calls take effect in their order, and only while this
     * node leads in the given term. Once a call has succeeded, no call of an earlier term takes effect.
     *
     * @return true once the record has it; false if that can't be ensured now, or if there is no record
     */
    CompletableFuture<Boolean> keepTtl(long term, long millis);

    /**
     * Makes each later loss of memory begin a higher epoch than that of this revision.
     *
     * @return true once that is certain; false if it can't be ensured now
     */
    CompletableFuture<Boolean> keepRevision(long revision);

    /** For how long a leader may serve after it has renewed the record; 0 if there is no such fence. */
    default long fenceMillis() {
        return 0;
    }

    /** With a fence: when it closes, unless the record is renewed. Negative if it has closed. */
    default long fenceLeftMillis() {
        return 0;
    }

    /** Whether this session may be opened now. If not, the record says that no such session exists, and is being corrected. */
    default boolean admits(ReplicatedLog.SessionKey session) {
        return true;
    }
}
