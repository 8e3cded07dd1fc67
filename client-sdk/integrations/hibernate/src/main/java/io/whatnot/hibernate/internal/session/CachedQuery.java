package io.whatnot.hibernate.internal.session;

import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.admission.Getters;
import io.whatnot.hibernate.internal.admission.Origin;
import io.whatnot.hibernate.internal.admission.Refusal;
import io.whatnot.hibernate.internal.admission.SqlText;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.query.results.ResultSetMapping;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.exec.spi.JdbcParameterBinder;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.results.jdbc.internal.JdbcValuesCacheHit;
import org.hibernate.sql.results.jdbc.spi.JdbcValues;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.hibernate.sql.results.spi.ResultsConsumer;
import org.hibernate.sql.results.spi.RowReader;
import org.jspecify.annotations.Nullable;

/** One execution of a cacheable query. It completes Hibernate's key, and replaces Hibernate's record of the rows by its own. */
public final class CachedQuery {
    private static final String SUBJECT = "a query's result";
    private static final int SHOWN_MAX = 300;

    /**
     * @param arguments as the driver would get them. Hibernate's key lacks those that a filter has from a resolver
     * @param resultTypes those that a native query asks for
     */
    private record Key(Object hibernates, List<?> arguments, List<?> resultTypes) {}

    private final CacheServices services;
    private final List<?> arguments;
    private final List<?> resultTypes;
    private final Supplier<LongStream> tables;
    private @Nullable QueryResult hit;
    private @Nullable QueryResult recorded;
    private boolean isReading;
    private boolean isComplete;

    private CachedQuery(CacheServices services, List<?> arguments, List<?> resultTypes, Supplier<LongStream> tables) {
        this.services = services;
        this.arguments = arguments;
        this.resultTypes = resultTypes;
        this.tables = tables;
    }

    static @Nullable CachedQuery ifAdmitted(
            SessionContext context,
            JdbcOperation statement,
            SqlText sql,
            Set<String> tables,
            JdbcParameterBindings bindings,
            ExecutionContext execution) {
        CacheServices services = context.services;
        Admission admission = services.admission();
        Refusal refusal = admission.ofQuery(execution.getSession(), sql, execution.getQueryOptions());
        List<?> arguments = refusal == null ? argumentsOf(statement, bindings, execution) : null;
        if (arguments == null) {
            Load.Store region = (Load.Store) execution
                    .getSession()
                    .getFactory()
                    .getCache()
                    .getQueryResultsCache(execution.getQueryOptions().getResultCacheRegionName())
                    .getRegion();
            admission.admits(
                    subjectOf(statement),
                    Objects.requireNonNullElse(refusal, Refusal.UNKNOWN_ARGUMENT),
                    region.counts());
            return null;
        }
        boolean isNative = context.origin == Origin.NATIVE_QUERY;
        return new CachedQuery(services, arguments, resultTypesOf(statement), () -> tablesOf(tables, sql, isNative));
    }

    private static String subjectOf(JdbcOperation statement) {
        String sql = statement.getSqlString();
        return "the query \"" + (sql.length() <= SHOWN_MAX ? sql : sql.substring(0, SHOWN_MAX) + "...") + "\"";
    }

    /** Any word may be a table, also one without a mapping, as in a formula. A native query that declares none may read any. */
    private static LongStream tablesOf(Set<String> declared, SqlText sql, boolean isNative) {
        return isNative && declared.isEmpty()
                ? LongStream.of(Hashes.ANY_TABLE)
                : Stream.concat(declared.stream(), sql.names().stream()).mapToLong(Hashes::table);
    }

    private static List<?> resultTypesOf(JdbcOperation statement) {
        List<@Nullable Object> types = new ArrayList<>();
        if (Getters.ifPresent(statement, "getJdbcValuesMappingProducer") instanceof ResultSetMapping mapping) {
            mapping.visitResultBuilders(
                    (index, result) -> Collections.addAll(types, result.getClass(), result.getJavaType()));
        }
        return types;
    }

    /** Null if one can't be compared. */
    private static @Nullable List<?> argumentsOf(
            JdbcOperation statement, JdbcParameterBindings bindings, ExecutionContext execution) {
        List<@Nullable Object> arguments = new ArrayList<>();
        PreparedStatement recorder = Interception.of(PreparedStatement.class, (proxy, method, values) -> {
            if (!method.getName().startsWith("set")) {
                throw new SQLException("it only records");
            }
            arguments.add(method.getName());
            for (Object value : values) {
                arguments.add(comparable(value));
            }
            return null;
        });
        try {
            int position = 1;
            for (JdbcParameterBinder binder : statement.getParameterBinders()) {
                binder.bindParameterValue(recorder, position++, bindings, execution);
            }
            return arguments;
        } catch (SQLException | RuntimeException e) { // a real fault shows again when the query runs
            return null;
        }
    }

    @SuppressWarnings("JavaUtilDate") // drivers take it
    private static @Nullable Object comparable(@Nullable Object value) throws SQLException {
        if (value == null || QueryResult.isImmutable(value)) {
            return value;
        } else if (value instanceof Date time) {
            return time.clone();
        } else if (value instanceof Calendar zone) {
            return zone.getTimeZone().getID();
        } else if (value instanceof byte[] bytes) {
            return ByteBuffer.wrap(bytes.clone());
        }
        throw new SQLException("it can't be compared");
    }

    ResultsConsumer<?, ?> around(
            ResultsConsumer<?, ?> consumer, JdbcOperation statement, SharedSessionContractImplementor session) {
        return Interception.of(ResultsConsumer.class, (proxy, method, values) -> {
            if (method.getName().equals("consume")) {
                JdbcValues rows = (JdbcValues) Objects.requireNonNull(values[0]);
                if (!(rows instanceof JdbcValuesCacheHit)) {
                    refuseAmbiguousColumns(statement, rows, session);
                    values[values.length - 1] = recording(rows, Objects.requireNonNull(values[values.length - 1]));
                } else if (!Objects.requireNonNull(hit).fits(rows.getValuesMapping())) {
                    throw new IllegalStateException("the stored result has other types");
                }
                isReading = true;
            }
            return Interception.proceed(consumer, method, values);
        });
    }

    /** Hibernate overlooks that two columns of a native query have one name if it records them for the cache. So it looks again. */
    private static void refuseAmbiguousColumns(
            JdbcOperation statement, JdbcValues rows, SharedSessionContractImplementor session) {
        if (Getters.ifPresent(statement, "getJdbcValuesMappingProducer") instanceof ResultSetMapping mapping) {
            mapping.resolve(
                    (JdbcValuesMetadata) Getters.field(rows, "resultSetAccess"),
                    session.getLoadQueryInfluencers(),
                    session.getFactory());
        }
    }

    boolean isHit() {
        return hit != null;
    }

    /** Whether a hit has failed before its first row, because it is of a query with the same SQL, but other types. */
    boolean hasUnfitHit() {
        return hit != null && !isReading;
    }

    private RowReader<?> recording(JdbcValues rows, Object reader) {
        QueryResult result = new QueryResult(rows.getValuesMapping());
        recorded = result;
        return Interception.of(RowReader.class, (proxy, method, values) -> {
            if (method.getName().equals("readRow")) {
                result.add(rows);
            } else if (method.getName().equals("finishUp")) {
                isComplete = true;
            }
            return Interception.proceed(reader, method, values);
        });
    }

    // ---- for the region

    public Object keyFor(Object hibernates) {
        return new Key(hibernates, arguments, resultTypes);
    }

    public LongStream tables() {
        return tables.get();
    }

    /** Returns it in Hibernate's form. */
    public Object serve(Object stored) {
        hit = (QueryResult) stored;
        return hit.toCacheItem();
    }

    /** What to store in place of Hibernate's item; null if nothing. Hibernate also offers the rows that came before a failure. */
    public @Nullable Object toStore(Object item, CacheCounts region) {
        if (recorded == null
                || !isComplete
                || !services.admission().admits(SUBJECT, recorded.isUsable() ? null : Refusal.UNKNOWN_RESULT, region)) {
            return null;
        }
        return recorded.finish(item);
    }
}
