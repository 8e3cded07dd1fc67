package io.whatnot.node.faults;

import com.google.common.primitives.Longs;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The command line of {@code scripts/faults}. Each method throws an IllegalArgumentException that says what to write. */
public final class FaultOptions {
    /** An option without a value has the empty text. */
    private final Map<String, String> given = new HashMap<>();

    /** Accepts the options that the line of usage names. */
    public FaultOptions(String usage, String... arguments) {
        List<String> known = List.of(usage.split("[\\[\\] ]", -1));
        for (int i = 0; i < arguments.length; i++) {
            String option = arguments[i];
            if (!option.startsWith("--") || !known.contains(option)) {
                throw new IllegalArgumentException(
                        "there is no " + option + " among the options of this kind of run; write them as below");
            }
            boolean hasValue = i + 1 < arguments.length && !arguments[i + 1].startsWith("--");
            if (given.put(option, hasValue ? arguments[++i] : "") != null) {
                throw new IllegalArgumentException(
                        option + " is given twice; give it once, with commas between faults");
            }
        }
    }

    /** For how long new faults begin. */
    public Duration time() {
        return Duration.ofSeconds(number("--seconds", 60, 0, Integer.MAX_VALUE));
    }

    public long seed() {
        return number("--seed", 1, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public boolean hasValue(String option) {
        return !given.getOrDefault(option, "").isEmpty();
    }

    public boolean flag(String option) {
        if (hasValue(option)) {
            throw new IllegalArgumentException(option + " takes no value; leave out " + given.get(option));
        }
        return given.containsKey(option);
    }

    public String text(String option, String otherwise) {
        if (given.containsKey(option) && !hasValue(option)) {
            throw new IllegalArgumentException("there is nothing behind " + option);
        }
        return given.getOrDefault(option, otherwise);
    }

    /** The first choice is the default. */
    public String choice(String option, String... choices) {
        String value = text(option, choices[0]);
        if (!List.of(choices).contains(value)) {
            throw new IllegalArgumentException(option + " is " + value + "; write " + String.join(" or ", choices));
        }
        return value;
    }

    public long number(String option, long otherwise, long min, long max) {
        String text = text(option, Long.toString(otherwise));
        Long value = Longs.tryParse(text);
        if (value == null || value < min || value > max) {
            throw new IllegalArgumentException(option + " is " + text + "; write a number from " + min + " to " + max);
        }
        return value;
    }
}
