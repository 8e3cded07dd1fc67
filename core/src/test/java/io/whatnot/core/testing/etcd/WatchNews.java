package io.whatnot.core.testing.etcd;

import java.util.List;

/** A response of a watch. */
public sealed interface WatchNews {
    /** The watch has begun, on a node that is at this revision. */
    record Created(long revision) implements WatchNews {}

    /** The watch has now been sent every change up to this revision. Without events, it is a report of progress. */
    record Reached(long revision, List<KeyEvent> events) implements WatchNews {}

    /** The watch has ended, because the history begins only at this revision. */
    record Compacted(long oldestRevision) implements WatchNews {}

    /** The stream has ended. */
    record Ended(String why) implements WatchNews {}
}
