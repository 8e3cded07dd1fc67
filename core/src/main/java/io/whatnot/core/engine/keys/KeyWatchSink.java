package io.whatnot.core.engine.keys;

import io.whatnot.core.model.Result.Refused;
import java.util.List;

/** Receives what a {@link KeyWatchStream} delivers. One thread calls it, and no method may block. */
public interface KeyWatchSink {
    /** The id in a progress report about all watches of the stream. */
    long ALL_WATCHES = -1;

    /** Why a watch has not begun. */
    enum Rejection {
        DUPLICATE_ID,
        EMPTY_RANGE,
        PERMISSION_DENIED,
        TOO_MANY
    }

    /** Whether the client reads fast enough for more. After false, nothing is delivered until the stream is resumed. */
    boolean hasRoom();

    void created(long id, long revision);

    /** A watch has not begun. The message names the rule and the way out. */
    void rejected(Rejection why, String message, long revision);

    /**
     * Delivers the changes of whole revisions, in order.
     *
     * @param request the watch as the client asked for it
     * @param changes never modified. Watches that get the same changes one after the other get the same list
     * @param revision the watch has now been sent every change up to this revision
     */
    void changed(long id, KeyWatchRequest request, List<SharedChange> changes, long revision);

    /** The watch, or {@link #ALL_WATCHES}, has been sent every change up to this revision. */
    void progress(long id, long revision);

    /** The watch has ended, because the history begins only at {@code oldestRevision}. It can still be cancelled. */
    void compacted(long id, long oldestRevision);

    /** The watch has ended. The reason is empty if the client has asked for this. */
    void cancelled(long id, String reason, long revision);

    /** Sends what the calls before have produced. */
    void flush();

    /** The stream has ended with all its watches. Nothing follows. */
    void ended(Refused why);
}
