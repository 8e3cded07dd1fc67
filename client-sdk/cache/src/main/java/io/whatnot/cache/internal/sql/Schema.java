package io.whatnot.cache.internal.sql;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tables and views of a database, as its driver reports them. Only {@link #find} and {@link #causesOf} need its connection. */
public final class Schema {
    private static final Set<String> TESTED = Set.of("H2", "MariaDB", "MySQL", "PostgreSQL");

    /** The names are as the database has them. */
    public record Table(@Nullable String catalog, @Nullable String schema, String name) {
        /** As in a {@link SqlScan}. */
        public String key() {
            return TableName.shortened(name.toLowerCase(Locale.ROOT));
        }

        boolean isIn(@Nullable String qualifier) {
            return qualifier != null && (qualifier.equalsIgnoreCase(schema) || qualifier.equalsIgnoreCase(catalog));
        }

        @Override
        public String toString() {
            return (schema != null ? schema + "." : catalog != null ? catalog + "." : "") + name;
        }
    }

    private record Step(Table table, Change change) {}

    private final DatabaseMetaData database;

    /** What a name without a qualifier means first. MySQL has only catalogs. */
    private final @Nullable String home;

    private final Set<Table> tables = new HashSet<>();
    private final Set<Table> views = new HashSet<>();
    private final Map<Table, List<ForeignKey>> foreignKeys = new HashMap<>();

    public Schema(Connection connection) throws SQLException {
        this.database = connection.getMetaData();
        String schema = connection.getSchema();
        this.home = schema != null ? schema : connection.getCatalog();
        readTables(connection.getCatalog());
    }

    private void readTables(@Nullable String catalog) throws SQLException {
        try (ResultSet rows = database.getTables(catalog, null, "%", null)) {
            while (rows.next()) {
                Table table = new Table(
                        rows.getString("TABLE_CAT"), rows.getString("TABLE_SCHEM"), rows.getString("TABLE_NAME"));
                String type = Objects.requireNonNullElse(rows.getString("TABLE_TYPE"), "");
                if (type.matches("SYSTEM (?!VERSIONED).*|.*TEMPORARY.*") || table.isIn("information_schema")) {
                    continue;
                }
                if (type.matches(".*(TABLE|VERSIONED|MATERIALIZED VIEW).*")) { // only a REFRESH changes the last
                    tables.add(table);
                } else if (type.matches(".*(VIEW|SYNONYM|ALIAS).*")) {
                    views.add(table);
                }
            }
        }
    }

    /** Whether the scan of statements is tested against this kind of database. It sends no statement. */
    public static boolean isDialectTested(Connection connection) throws SQLException {
        return TESTED.contains(String.valueOf(connection.getMetaData().getDatabaseProductName()));
    }

    /** Without views. */
    public Set<Table> tables() {
        return Collections.unmodifiableSet(tables);
    }

    /** With synonyms. */
    public Set<Table> views() {
        return Collections.unmodifiableSet(views);
    }

    /** Whether its name needs no qualifier. */
    public boolean isAtHome(Table table) {
        return table.isIn(home);
    }

    /** The keys of all tables, without views. */
    public Set<String> names() {
        return tables.stream().map(Table::key).collect(Collectors.toSet());
    }

    /** Returns the tables that a name in a list stands for. Schemas of tenants may have one each. */
    public List<Table> find(String written) throws SQLException {
        TableName name = TableName.parse(written);
        if (name.qualifier() != null && tables.stream().noneMatch(table -> table.isIn(name.qualifier()))) {
            readCatalog(name.qualifier());
        }
        List<Table> found = tables.stream().filter(name::means).toList();
        List<Table> atHome = found.stream().filter(table -> table.isIn(home)).toList();
        return atHome.isEmpty() ? found : atHome;
    }

    private void readCatalog(String wanted) throws SQLException {
        List<String> catalogs = new ArrayList<>();
        try (ResultSet rows = database.getCatalogs()) {
            while (rows.next()) {
                catalogs.add(rows.getString(1));
            }
        }
        for (String catalog : catalogs) {
            if (wanted.equalsIgnoreCase(catalog) && !database.supportsSchemasInDataManipulation()) {
                readTables(catalog);
            }
        }
    }

    /** Returns the changes that reach a table, by the keys of their tables: its own, and those that cascade to it. */
    public Map<String, Set<Change>> causesOf(Table table) throws SQLException {
        Map<String, Set<Change>> causes = new HashMap<>();
        Set<Step> seen = new HashSet<>();
        Deque<Step> open = new ArrayDeque<>();
        EnumSet.allOf(Change.class).forEach(change -> open.add(new Step(table, change)));
        for (Step step = open.poll(); step != null; step = open.poll()) {
            if (seen.add(step)) {
                causes.computeIfAbsent(step.table.key(), same -> EnumSet.noneOf(Change.class))
                        .add(step.change);
                for (ForeignKey key : foreignKeysOf(step.table)) {
                    key.causesOf(step.change).forEach(change -> open.add(new Step(key.parent(), change)));
                }
            }
        }
        return causes;
    }

    private List<ForeignKey> foreignKeysOf(Table table) throws SQLException {
        List<ForeignKey> keys = foreignKeys.get(table);
        if (keys == null) {
            keys = ForeignKey.readAll(database.getImportedKeys(table.catalog, table.schema, table.name));
            foreignKeys.put(table, keys);
        }
        return keys;
    }
}
