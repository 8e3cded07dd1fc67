package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.watch.EventHistory.Changes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of a namespace in the order of revisions. A key namespace has two sources, one for its keys and one
 * for its locks and claims. No revision is in both.
 */
final class HistoryReader {
    private final EventHistory.@Nullable Reader events;
    private final Supplier<@Nullable Changes> keys;
    private @Nullable Changes nextEvents;
    private @Nullable Changes nextKeys;

    HistoryReader(EventHistory.@Nullable Reader events, Supplier<@Nullable Changes> keys) {
        this.events = events;
        this.keys = keys;
    }

    /** The next revision, or null after the last. */
    @Nullable
    Changes next() {
        Changes ofEvents = nextEvents != null || events == null ? nextEvents : events.next();
        Changes ofKeys = nextKeys != null ? nextKeys : keys.get();
        boolean keysAreFirst = ofKeys != null && (ofEvents == null || ofKeys.revision() < ofEvents.revision());
        nextEvents = keysAreFirst ? ofEvents : null;
        nextKeys = keysAreFirst ? null : ofKeys;
        return keysAreFirst ? ofKeys : ofEvents;
    }
}
