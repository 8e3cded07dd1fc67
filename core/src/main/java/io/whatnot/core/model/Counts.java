package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values of counters: numbers of 64 bits as decimal text. An element without a value counts 0. */
@Internal
public final class Counts {
    private static final Pattern DECIMAL = Pattern.compile("\\s*([+-]?[0-9]{1,19})\\s*");
    private static final int BYTES_MAX = 32;

    private Counts() {}

    public static Value valueOf(long count) {
        return Value.of(Long.toString(count));
    }

    /** Empty if the value is no count. */
    public static OptionalLong in(Value value) {
        if (value.equals(Value.NONE)) {
            return OptionalLong.of(0);
        }
        Matcher text = DECIMAL.matcher(value.size() > BYTES_MAX ? "" : value.text());
        try {
            return text.matches() ? OptionalLong.of(Long.parseLong(text.group(1))) : OptionalLong.empty();
        } catch (NumberFormatException tooLarge) {
            return OptionalLong.empty();
        }
    }

    /** Empty if a value is no count, or the sum overflows. */
    public static OptionalLong sum(Value one, Value other) {
        try {
            return OptionalLong.of(
                    Math.addExact(in(one).orElseThrow(), in(other).orElseThrow()));
        } catch (NoSuchElementException | ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    /** The refusal of an addition or a read. */
    public static Result.Refused refusal(AbsolutePath path) {
        return new Result.Refused(
                ErrorCode.INVALID_ARGUMENT,
                path + " can't be used as a counter: its value and each sum must be a decimal number of 64 bits."
                        + " Put such a number there, or use another path");
    }
}
