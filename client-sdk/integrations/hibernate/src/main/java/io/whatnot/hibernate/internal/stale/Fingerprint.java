package io.whatnot.hibernate.internal.stale;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Date;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A 64-bit hash of column values. {@code hashCode} alone is too weak: it is the same for 0L and -1L, or for "0a" and "1B". */
final class Fingerprint {
    private long hash;

    /** Adds a value from {@link Column#detach}. Returns false if equal columns could give different values or hashes. */
    boolean add(@Nullable Object value) {
        switch (value) {
            case null -> mix(Long.MIN_VALUE);
            case String text -> {
                for (int i = 0; i < text.length(); i++) {
                    mix(text.charAt(i));
                }
                mix(~text.length());
            }
            case byte[] bytes -> {
                for (byte each : bytes) {
                    mix(each);
                }
                mix(Long.MAX_VALUE - bytes.length);
            }
            case Long number -> mix(number);
            case Double number -> mix(Double.doubleToLongBits(number));
            case Integer _,
                    Short _,
                    Byte _,
                    Float _,
                    Boolean _,
                    Character _,
                    BigDecimal _,
                    BigInteger _,
                    Enum<?> _,
                    UUID _,
                    Date _,
                    TemporalAccessor _,
                    TemporalAmount _ -> mix(value.hashCode());
            case Column[] columns -> {
                boolean isComplete = true;
                for (Column column : columns) { // a converter may encrypt with a new salt each time
                    isComplete &= column.mapping().getJdbcMapping().getValueConverter() == null && add(column.value());
                }
                return isComplete;
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void mix(long value) {
        hash = Long.rotateLeft((hash + value + 1) * 0x9E3779B97F4A7C15L, 29);
    }

    long value() {
        return hash;
    }
}
