package io.whatnot.cli.elements;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.WatchEvent;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the time of day of events, which carry only cluster time. A new event gets the time of its arrival.
 *
 * @param past an answer whose clock dates the events from before the watch; null if the watch has none
 */
record EventTimes(Result.@Nullable Waits past) {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT);

    static EventTimes ofNewEvents() {
        return new EventTimes(null);
    }

    static EventTimes ofAllEvents(Namespace namespace, String path) throws InterruptedException {
        return new EventTimes(namespace.waits(path, Instant.EPOCH, Instant.MAX, 1));
    }

    /** Empty if the event is older than the nodes' histories. */
    Optional<Instant> of(WatchEvent event) {
        return past == null || event.revision().value() > past.revision().value()
                ? Optional.of(Instant.now())
                : past.timeOfDay(event.timeMillis());
    }

    /** The time in this machine's zone, or a question mark, in a column of fixed width. */
    String column(WatchEvent event) {
        return String.format(
                "%-29s  ",
                of(event)
                        .map(time -> FORMAT.format(time.atZone(ZoneId.systemDefault())))
                        .orElse("?"));
    }
}
