package io.whatnot.hibernate.differential;

import jakarta.persistence.IdClass;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The id of each class's first, second and further row. Generators begin at 1 in each program. */
final class Ids {
    static final int ROWS = 4;

    /** Some databases take the last four for other spellings of the first four. */
    private static final List<String> TEXTS = List.of("ann", "soren", "lodz", "aeon", "ANN", "Søren", "Łódź", "æon");

    private Ids() {}

    /** @param number above {@link #ROWS} for another spelling */
    static Object of(Class<?> entity, int number) {
        IdClass composite = entity.getAnnotation(IdClass.class);
        return value(
                composite != null
                        ? composite.value()
                        : Beans.fields(entity).stream()
                                .filter(Beans::isId)
                                .findFirst()
                                .orElseThrow()
                                .getType(),
                number);
    }

    static Object value(Class<?> type, int number) {
        int row = (number - 1) % ROWS + 1;
        if (type == String.class) {
            return TEXTS.get(number - 1);
        } else if (type == Long.class) {
            return (long) row;
        } else if (type == UUID.class) {
            return new UUID(0x4000, Long.MIN_VALUE + 0xa0 + row);
        } else if (type == BigDecimal.class) {
            return BigDecimal.valueOf(row * 1000L, 2);
        } else if (type == LocalDate.class) {
            return LocalDate.of(2020, 1, row);
        } else if (type == Instant.class) {
            return Instant.ofEpochSecond(row * 1_000_000L);
        } else if (type.isEnum()) {
            return type.getEnumConstants()[row % type.getEnumConstants().length];
        }
        // The parts differ, so that their order matters.
        Map<Field, Object> parts = new LinkedHashMap<>();
        Beans.fields(type)
                .forEach(field -> parts.put(field, value(field.getType(), parts.isEmpty() ? row : row % ROWS + 1)));
        return Beans.create(type, parts);
    }
}
