package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import org.jspecify.annotations.Nullable;

/**
 * An encoded event, with the fields used to match it to watches. The message is built once and shared by all
 * connections and the history. Equality is by identity, so lists of events are cheap to compare.
 */
final class EncodedEvent {
    final AbsolutePath path;
    final Change change;
    /** The message, including the previous value. */
    final V1.Event message;

    private V1.@Nullable Event withoutPrevious;

    private EncodedEvent(AbsolutePath path, Change change, V1.Event message) {
        this.path = path;
        this.change = change;
        this.message = message;
    }

    static EncodedEvent of(WatchEvent event) {
        return new EncodedEvent(event.path(), event.change(), EventCodec.encode(event, true));
    }

    /** Restores an event from its {@link #message}. */
    static EncodedEvent of(V1.Event message) {
        return new EncodedEvent(AbsolutePath.parse(message.getPath()), EventCodec.decode(message.getChange()), message);
    }

    /** The message with or without the previous value. */
    V1.Event message(boolean previousValue) {
        if (previousValue || !message.hasPrevious()) {
            return message;
        }
        if (withoutPrevious == null) {
            withoutPrevious = message.toBuilder().clearPrevious().build();
        }
        return withoutPrevious;
    }
}
