package io.whatnot.cli.locks;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Shows times of day in one zone, with the date unless it is today's.
 *
 * @param now the present, in that zone
 */
record Times(ZonedDateTime now) {
    static final DateTimeFormatter WITH_DATE = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter TODAY = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    String of(Instant instant) {
        ZonedDateTime time = instant.atZone(now.getZone());
        return (time.toLocalDate().equals(now.toLocalDate()) ? TODAY : WITH_DATE).format(time);
    }

    /** "from 14:05:10 to 14:05:30", or "at 14:05:10" within one second. */
    String span(Instant from, Instant until) {
        return of(from).equals(of(until)) ? "at " + of(from) : "from " + of(from) + " to " + of(until);
    }

    /** "UTC", "UTC+02:00" or "Europe/Berlin (UTC+01:00)". */
    String zone() {
        String offset = now.getOffset().equals(ZoneOffset.UTC) ? "UTC" : "UTC" + now.getOffset();
        return now.getZone().normalized() instanceof ZoneOffset ? offset : now.getZone() + " (" + offset + ")";
    }
}
