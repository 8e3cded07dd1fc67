package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.time.Duration;

/**
 * Durations as people read them, in messages, logs and listings: "250 ms", "1.5 s", "3 min 20 s", "23 h 59 min", "2 d 4 h".
 * Shows at most two units, and truncates the rest instead of rounding up. The format is the same in every locale.
 */
@Internal
public final class ReadableDuration {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private ReadableDuration() {}

    /** The text for a duration. */
    public static String of(Duration duration) {
        if (duration.isNegative()) {
            return "-" + of(duration.toSeconds() == Long.MIN_VALUE ? LONGEST : duration.negated());
        }
        return ofMillis(duration.compareTo(LONGEST) > 0 ? Long.MAX_VALUE : duration.toMillis());
    }

    /** The text for a duration in milliseconds. */
    public static String ofMillis(long millis) {
        if (millis < 0) {
            return "-" + ofMillis(millis == Long.MIN_VALUE ? Long.MAX_VALUE : -millis);
        }
        if (millis < SECOND) {
            return millis + " ms";
        }
        if (millis < MINUTE) {
            long tenths = millis % SECOND / 100;
            return millis / SECOND + (tenths == 0 ? "" : "." + tenths) + " s";
        }
        if (millis < HOUR) {
            return twoUnits(millis, MINUTE, "min", SECOND, "s");
        }
        return millis < DAY ? twoUnits(millis, HOUR, "h", MINUTE, "min") : twoUnits(millis, DAY, "d", HOUR, "h");
    }

    private static String twoUnits(long millis, long large, String largeName, long small, String smallName) {
        long rest = millis % large / small;
        return millis / large + " " + largeName + (rest == 0 ? "" : " " + rest + " " + smallName);
    }
}
