package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.cache.internal.sql.Change;
import io.whatnot.cache.internal.sql.ForeignKey;
import io.whatnot.cache.internal.sql.Schema;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one database does by itself when a table is written: the cascades of its foreign keys, and the defaults of its columns. Migrations
 * declare these, so the mapping need not know them. It asks when a table is first written, on the writer's connection. That has the right
 * tenant, and needs no second one from the pool. For any thread.
 */
final class Catalog {
    /** Schemas of tenants have the same tables, so a few stand for all. */
    private static final int NAMESAKES_MAX = 4;

    private record Step(String table, Change change) {}

    /** By their keys, those that need no qualifier first. */
    private final Map<String, List<Schema.Table>> tables;

    private final Set<String> views;
    private final Map<String, List<ForeignKey>> referrers = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> defaults = new ConcurrentHashMap<>();

    private final AtomicLong readNanos = new AtomicLong(System.nanoTime());

    Catalog(Connection connection) throws SQLException {
        Schema schema = new Schema(connection);
        this.tables = schema.tables().stream()
                .sorted(Comparator.comparing((Schema.Table table) -> !schema.isAtHome(table))
                        .thenComparing(Schema.Table::toString))
                .collect(Collectors.groupingBy(
                        Schema.Table::key,
                        Collectors.collectingAndThen(
                                Collectors.toList(),
                                all -> all.stream().limit(NAMESAKES_MAX).toList())));
        this.views = schema.views().stream()
                .filter(view -> schema.isAtHome(view) || !tables.containsKey(view.key()))
                .map(Schema.Table::key)
                .collect(Collectors.toSet());
    }

    /** Tells one caller that it is too old. The others go on with it meanwhile, because a large catalog is slow to read. */
    boolean claimRenewal(Duration ageMax) {
        long read = readNanos.get();
        long now = System.nanoTime();
        return now - read > ageMax.toNanos() && readNanos.compareAndSet(read, now);
    }

    Set<String> tables() {
        return tables.keySet();
    }

    Set<String> views() {
        return views;
    }

    /**
     * The tables whose rows the database changes with such a write.
     *
     * @param maySet whether an update may set a column of this table
     */
    Set<String> cascadesOf(String table, Set<Change> changes, Predicate<String> maySet, Connection connection)
            throws SQLException {
        Set<Step> reached = new HashSet<>();
        Deque<Step> open = new ArrayDeque<>();
        for (Change change : changes) {
            follow(new Step(table, change), maySet, connection, open);
        }
        for (Step step = open.poll(); step != null; step = open.poll()) {
            if (reached.add(step)) {
                follow(step, column -> true, connection, open);
            }
        }
        return reached.isEmpty() ? Set.of() : reached.stream().map(Step::table).collect(Collectors.toSet());
    }

    private void follow(Step step, Predicate<String> maySet, Connection connection, Deque<Step> next)
            throws SQLException {
        for (ForeignKey key :
                step.change == Change.INSERT ? List.<ForeignKey>of() : referrersOf(step.table, connection)) {
            for (Change ofChild : Change.values()) {
                if (key.causesOf(ofChild).contains(step.change)
                        && (step.change != Change.UPDATE || maySet.test(key.parentColumn()))) {
                    next.add(new Step(key.child().key(), ofChild));
                }
            }
        }
    }

    private List<ForeignKey> referrersOf(String name, Connection connection) throws SQLException {
        List<ForeignKey> keys = referrers.get(name);
        if (keys == null && tables.containsKey(name)) {
            keys = new ArrayList<>();
            for (Schema.Table table : named(name)) {
                keys.addAll(ForeignKey.readAll(
                        connection.getMetaData().getExportedKeys(table.catalog(), table.schema(), table.name())));
            }
            referrers.put(name, keys);
        }
        return keys == null ? List.of() : keys;
    }

    /** Whether an insert that leaves out one of these columns may give it a value. */
    boolean hasDefault(String name, List<String> columns, Connection connection) throws SQLException {
        Set<String> filled = defaults.get(name);
        if (filled == null) {
            filled = new HashSet<>();
            for (Schema.Table table : named(name)) {
                try (ResultSet rows =
                        connection.getMetaData().getColumns(table.catalog(), table.schema(), table.name(), "%")) {
                    while (rows.next()) {
                        String column = Hashes.plainName(rows.getString("COLUMN_NAME"));
                        String value = rows.getString("COLUMN_DEF");
                        if (value != null && !value.equalsIgnoreCase("null")) {
                            filled.add(column);
                        }
                    }
                }
            }
            defaults.put(name, filled);
        }
        return !tables.containsKey(name) || columns.stream().anyMatch(filled::contains);
    }

    private List<Schema.Table> named(String name) {
        return tables.getOrDefault(name, List.of());
    }
}
