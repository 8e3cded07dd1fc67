package io.whatnot.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of seconds. Java's own parser would accept "Infinity", and would read "2d" as two seconds. */
final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
        if (!text.matches("-?[0-9]{1,9}(\\.[0-9]{1,3})?")) {
            throw new TypeConversionException(
                    "\"" + text + "\" must be a number of seconds like 10 or 0.5, with no unit and at most 3 decimals");
        }
        return Double.valueOf(text);
    }
}
