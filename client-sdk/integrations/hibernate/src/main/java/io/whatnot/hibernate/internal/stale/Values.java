package io.whatnot.hibernate.internal.stale;

import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.descriptor.java.JavaType;
import org.jspecify.annotations.Nullable;

/** Decides whether the database still has a value. It need not be equal: the session may have written it, and the column rounded it. */
final class Values {
    private Values() {}

    /** A converter need not give the same text twice, as when it encrypts, and the attribute's class may lack {@code equals}. */
    static boolean match(
            JdbcMapping type,
            @Nullable Object known,
            @Nullable Object stored,
            SharedSessionContractImplementor session) {
        if (areEqual(type.getJdbcJavaType(), known, stored)) {
            return true;
        } else if (type.getValueConverter() == null) {
            return known != null && stored != null && areSentAlike(type, known, stored, session);
        }
        Object converted = type.convertToDomainValue(stored);
        return areEqual(type.getJdbcJavaType(), known, type.convertToRelationalValue(converted))
                || areEqual(type.getMappedJavaType(), type.convertToDomainValue(known), converted);
    }

    @SuppressWarnings("unchecked") // both belong to that type
    private static <T> boolean areEqual(JavaType<T> type, @Nullable Object known, @Nullable Object stored) {
        if (known == null || stored == null) {
            return known == null && stored == null;
        }
        return type.areEqual((T) known, (T) stored) || isRounded(known, stored);
    }

    /** Compares what the driver would get, such as the JSON text of an object. */
    @SuppressWarnings("unchecked") // Hibernate declares a raw binder
    private static boolean areSentAlike(
            JdbcMapping type, Object known, Object stored, SharedSessionContractImplementor session) {
        List<Object[]> calls = new ArrayList<>();
        PreparedStatement recorder = (PreparedStatement) Proxy.newProxyInstance(
                Values.class.getClassLoader(), new Class<?>[] {PreparedStatement.class}, (_, method, arguments) -> {
                    if (!method.getName().startsWith("set")) {
                        throw new SQLException("it only records");
                    }
                    calls.add(arguments);
                    return null;
                });
        try {
            type.getJdbcValueBinder().bind(recorder, known, 1, session);
            type.getJdbcValueBinder().bind(recorder, stored, 1, session);
            return calls.size() == 2 && Arrays.deepEquals(calls.get(0), calls.get(1));
        } catch (SQLException needsConnection) {
            return false;
        }
    }

    /** Whether the column's type has made the stored value of the known one. */
    static boolean isAdjusted(@Nullable Object known, @Nullable Object stored, ResultSetMetaData columns, int column)
            throws SQLException {
        int type = columns.getColumnType(column);
        if (known instanceof String plain && stored instanceof String padded) {
            return (type == Types.CHAR || type == Types.NCHAR)
                    && plain.stripTrailing().equals(padded.stripTrailing());
        } else if (known instanceof LocalDateTime time && stored instanceof LocalDateTime day) {
            return type == Types.DATE && time.toLocalDate().equals(day.toLocalDate());
        } else if ((known instanceof Double || known instanceof Float) && stored instanceof Number rounded) {
            double exact = ((Number) known).doubleValue();
            double error = Math.abs(exact - rounded.doubleValue());
            return type == Types.REAL // MariaDB sends six digits of it
                    ? error <= Math.abs(exact) * 1e-5
                    : (type == Types.DECIMAL || type == Types.NUMERIC)
                            && columns.getPrecision(column) > 0
                            && error <= 0.5 * Math.pow(10, -columns.getScale(column));
        }
        return false;
    }

    /** Whether the stored value is the known one with fewer digits, or in another zone. Drivers round or truncate a time. */
    private static boolean isRounded(Object known, Object stored) {
        if (known instanceof BigDecimal exact && stored instanceof BigDecimal rounded) {
            return exact.scale() > rounded.scale()
                    && exact.setScale(rounded.scale(), RoundingMode.HALF_UP).compareTo(rounded) == 0;
        }
        Temporal exact = timeOf(known);
        Temporal rounded = timeOf(stored);
        if (exact == null || rounded == null) {
            return false;
        }
        Duration difference = Duration.between(exact, rounded).abs();
        Duration unit = lastDigitOf(rounded);
        return difference.isZero() || (lastDigitOf(exact).compareTo(unit) < 0 && difference.compareTo(unit) < 0);
    }

    @SuppressWarnings("JavaUtilDate") // entities have it
    private static @Nullable Temporal timeOf(Object value) {
        return switch (value) {
            case Instant _, LocalDateTime _, LocalTime _, OffsetDateTime _, OffsetTime _, ZonedDateTime _ ->
                (Temporal) value;
            case Timestamp time -> time.toInstant();
            case Date time -> Instant.ofEpochMilli(time.getTime());
            default -> null;
        };
    }

    private static Duration lastDigitOf(Temporal time) {
        int nanos = time.get(ChronoField.NANO_OF_SECOND);
        long unit = 1;
        while (unit < 1_000_000_000 && nanos % (10 * unit) == 0) {
            unit *= 10;
        }
        return Duration.ofNanos(unit);
    }
}
