package io.whatnot.core.engine.watch;

import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import org.jspecify.annotations.Nullable;

/**
 * An event and its message. The message is built when the first watch needs it, and all connections share it. Equality
 * is by identity, so lists of events are cheap to compare.
 */
final class SharedEvent {
    final WatchEvent event;

    private V1.@Nullable Event withPrevious;
    private V1.@Nullable Event withoutPrevious;

    SharedEvent(WatchEvent event) {
        this.event = event;
    }

    /** The size of the value and the previous one. */
    static int valueBytes(WatchEvent event) {
        return (event.value() == null ? 0 : event.value().size())
                + (event.previous() == null ? 0 : event.previous().size());
    }

    /** The message with or without the previous value. */
    V1.Event message(boolean previousValue) {
        if (previousValue && event.previous() != null) {
            if (withPrevious == null) {
                withPrevious = EventCodec.encode(event, true);
            }
            return withPrevious;
        }
        if (withoutPrevious == null) {
            withoutPrevious = EventCodec.encode(event, false);
        }
        return withoutPrevious;
    }
}
