package io.whatnot.core.engine.keys;

import io.whatnot.core.model.KeyRange;
import java.util.Comparator;

/** A watch of keys, and its position. Used by the hub's thread. */
final class KeyWatch implements RangeIndex.Item {
    static final Comparator<KeyWatch> BY_POSITION =
            Comparator.<KeyWatch>comparingLong(watch -> watch.position).thenComparingLong(KeyWatch::serial);

    enum Phase {
        /** It gets changes as they are applied. */
        LIVE,
        /** It reads the history, because it began in the past or its stream had no room. */
        BEHIND,
        /** It gets nothing more. As in etcd, it keeps its id until the client cancels it. */
        COMPACTED
    }

    final KeyWatcher watcher;
    final long id;
    final KeyWatchRequest request;
    private final long serial;

    Phase phase = Phase.LIVE;
    /** It has all its changes up to this revision. A live watch also has all that the hub has dispatched. */
    long position;
    /** Whether it got changes since it was last due for progress. */
    boolean wasServed;

    KeyWatch(KeyWatcher watcher, long id, KeyWatchRequest request, long serial) {
        this.watcher = watcher;
        this.id = id;
        this.request = request;
        this.serial = serial;
    }

    @Override
    public KeyRange range() {
        return request.range();
    }

    @Override
    public long serial() {
        return serial;
    }
}
