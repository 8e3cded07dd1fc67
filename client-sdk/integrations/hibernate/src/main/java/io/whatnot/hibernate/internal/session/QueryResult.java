package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters;
import java.lang.reflect.Constructor;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.results.jdbc.spi.JdbcValues;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.hibernate.type.descriptor.java.ImmutableMutabilityPlan;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.java.MutabilityPlan;
import org.hibernate.type.descriptor.jdbc.BasicExtractor;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query, as the driver gave them. Hibernate's own record lacks columns of entities that the session had already, and its
 * mutable values become the attributes of entities. This one has all columns, and gives each hit its own copies.
 */
final class QueryResult {
    private static final Set<Class<?>> IMMUTABLE = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Locale.class,
            Currency.class,
            Class.class);

    /** @param place its index in a stored row */
    private record Column(int position, int place, Class<?> extractor, java.lang.reflect.Type javaType) {}

    private final List<Column> columns;
    private final List<MutabilityPlan<Object>> plans = new ArrayList<>();
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private boolean isUsable;
    private boolean hasMutableValues;

    /** The names and types of a native query's columns, or nothing. */
    private List<?> head = List.of();

    private @Nullable Constructor<?> newItem;

    /** Set if hits can share it. */
    private @Nullable Object sharedItem;

    @SuppressWarnings("unchecked") // each plan gets only the values of its column
    QueryResult(JdbcValuesMapping mapping) {
        this.columns = columnsOf(mapping);
        this.isUsable = !columns.isEmpty()
                && columns.stream().allMatch(column -> column.place >= 0 && column.place < columns.size());
        if (isUsable) {
            for (SqlSelection selection : selectionsOf(mapping)) {
                JavaType<?> type = typeOf(selection);
                plans.add(
                        type == null
                                ? ImmutableMutabilityPlan.instance()
                                : (MutabilityPlan<Object>) type.getMutabilityPlan());
            }
        }
    }

    private static List<Column> columnsOf(JdbcValuesMapping mapping) {
        int[] places = mapping.getValueIndexesToCacheIndexes();
        List<Column> columns = new ArrayList<>();
        for (SqlSelection selection : selectionsOf(mapping)) {
            int position = selection.getValuesArrayPosition();
            JavaType<?> type = typeOf(selection);
            int place = position < places.length ? places[position] : -1;
            columns.add(new Column(
                    position,
                    place,
                    selection.getJdbcValueExtractor().getClass(),
                    type == null ? Object.class : type.getJavaType()));
        }
        return columns;
    }

    private static List<SqlSelection> selectionsOf(JdbcValuesMapping mapping) {
        return mapping.getSqlSelections().stream()
                .filter(selection -> !selection.isVirtual())
                .toList();
    }

    private static @Nullable JavaType<?> typeOf(SqlSelection selection) {
        if (selection.getExpressionType() != null) {
            return selection.getExpressionType().getSingleJdbcMapping().getJdbcJavaType();
        }
        return selection.getJdbcValueExtractor() instanceof BasicExtractor<?> extractor
                ? extractor.getJavaType()
                : null;
    }

    static boolean isImmutable(Object value) {
        return IMMUTABLE.contains(value.getClass())
                || value instanceof Enum<?>
                || value.getClass().getPackageName().equals("java.time");
    }

    // ---- recording

    /** Call it before Hibernate reads the current row. */
    void add(JdbcValues source) {
        if (!isUsable) {
            return;
        }
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length && isUsable; i++) {
            Object value = source.getCurrentRowValue(columns.get(i).position);
            row[columns.get(i).place] = value == null || isImmutable(value) ? value : firstCopy(i, value);
        }
        rows.add(row);
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object firstCopy(int column, Object value) {
        hasMutableValues = true;
        try {
            Object copy = copy(column, value);
            isUsable = copy != value;
            return copy;
        } catch (RuntimeException e) { // as for a JSON value that can be read, but not written
            isUsable = false;
            return null;
        }
    }

    boolean isUsable() {
        return isUsable;
    }

    /** @param item Hibernate's own record */
    QueryResult finish(Object item) {
        List<?> results = (List<?>) Getters.field(item, "results");
        head = results.stream()
                .limit(1)
                .filter(JdbcValuesMetadata.class::isInstance)
                .toList();
        try {
            newItem = item.getClass().getDeclaredConstructor(long.class, List.class);
            newItem.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw Getters.unsupported(e);
        }
        sharedItem = hasMutableValues ? null : toCacheItem();
        return this;
    }

    // ---- serving

    boolean fits(JdbcValuesMapping mapping) {
        return columns.equals(columnsOf(mapping));
    }

    /** Hibernate's list has the head, the rows and their count. */
    Object toCacheItem() {
        if (sharedItem != null) {
            return sharedItem;
        }
        List<Object> all = new ArrayList<>(head);
        rows.forEach(row -> all.add(hasMutableValues ? copy(row) : row));
        all.add(rows.size());
        try {
            return Objects.requireNonNull(newItem).newInstance(0L, all);
        } catch (ReflectiveOperationException e) {
            throw Getters.unsupported(e);
        }
    }

    private @Nullable Object[] copy(@Nullable Object[] row) {
        @Nullable Object[] copy = new Object[row.length];
        for (int i = 0; i < row.length; i++) {
            int place = columns.get(i).place;
            copy[place] = copy(i, row[place]);
        }
        return copy;
    }

    private @Nullable Object copy(int column, @Nullable Object value) {
        return value == null || isImmutable(value) ? value : plans.get(column).deepCopy(value);
    }
}
