package io.whatnot.cli.locks;

import io.whatnot.core.input.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a moment in the past, as people type it or copy it from a log. */
final class PastTime {
    private static final Pattern CLOCK = Pattern.compile("(?:(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})(?:T| +))?"
            + "(?<time>[0-9]{1,2}:[0-9]{2}(?::[0-9]{2}(?:[.,][0-9]{1,9})?)?) *(?<zone>[A-Za-z+-].*)?");
    /** The clocks of two machines differ, so a time may lie a little in the future. */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private PastTime() {}

    /**
     * Returns the moment in the zone that the text names, or else in that of {@code now}. A time without a date is its
     * latest occurrence.
     *
     * @throws IllegalArgumentException if the text is no time, or one in the future
     */
    static ZonedDateTime parse(String text, ZonedDateTime now) {
        String plain = text.strip();
        Matcher clock = CLOCK.matcher(plain);
        ZonedDateTime time;
        try {
            time = clock.matches() ? onTheClock(clock, now) : ago(plain.toLowerCase(Locale.ROOT), now);
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a time: write 14:05, 14:05:30, \"2026-03-01 14:05\", or how long ago it"
                            + " was, like 10m. A zone may follow a time: Z, +02:00 or Europe/Berlin",
                    e);
        }
        if (time.isAfter(now.plus(SKEW))) {
            throw new IllegalArgumentException("\"" + text + "\" is in the future: it is now "
                    + Times.WITH_DATE.format(now.withZoneSameInstant(time.getZone())) + " in " + time.getZone());
        }
        if (time.toInstant().isBefore(Instant.EPOCH)) {
            throw new IllegalArgumentException("\"" + text + "\" is before 1970; write a later time");
        }
        return time;
    }

    private static ZonedDateTime ago(String text, ZonedDateTime now) {
        return text.equals("now") ? now : now.minus(Durations.parse(text.replaceFirst(" ago$", "")));
    }

    private static ZonedDateTime onTheClock(Matcher clock, ZonedDateTime now) {
        ZoneId zone = clock.group("zone") == null ? now.getZone() : ZoneId.of(clock.group("zone"));
        String digits = clock.group("time").replace(',', '.');
        LocalTime time = LocalTime.parse(digits.indexOf(':') == 1 ? "0" + digits : digits);
        if (clock.group("date") != null) {
            return ZonedDateTime.of(LocalDate.parse(clock.group("date")), time, zone);
        }
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        ZonedDateTime moment = ZonedDateTime.of(today, time, zone);
        return moment.isAfter(now.plus(SKEW)) ? ZonedDateTime.of(today.minusDays(1), time, zone) : moment;
    }
}
