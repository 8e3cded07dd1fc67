package io.whatnot.spring.tables;

import io.whatnot.spring.cache.Adapter;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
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

/** The tables of a database and their foreign keys, as its driver reports them. Only {@link #refusalOf} works after its connection is closed. */
final class Schema {
    private static final Set<String> TESTED = Set.of("H2", "MariaDB", "MySQL", "PostgreSQL");

    /** The names are as the database has them. */
    record Table(@Nullable String catalog, @Nullable String schema, String name) {
        /** As in a {@link SqlScan}. */
        String key() {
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

    private record ForeignKey(Table parent, int onUpdate, int onDelete) {}

    private record Step(Table table, Change change) {}

    private final DatabaseMetaData database;

    /** What a name without a qualifier means first. MySQL has only catalogs. */
    private final @Nullable String home;

    private final Set<Table> tables = new HashSet<>();
    private final Set<Table> views = new HashSet<>();
    private final Map<Table, List<ForeignKey>> foreignKeys = new HashMap<>();

    Schema(Connection connection) throws SQLException {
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
                } else if (type.contains("VIEW")) {
                    views.add(table);
                }
            }
        }
    }

    /** Whether the scan of statements is tested against this kind of database. Logs it if not. */
    boolean isDialectTested() throws SQLException {
        String product = String.valueOf(database.getDatabaseProductName());
        boolean isTested = TESTED.contains(product);
        if (!isTested) {
            Adapter.LOG.info(
                    "Caches that follow their tables are not tested with {}. So any statement but a plain query, INSERT, UPDATE or DELETE counts as a write of each table that it mentions.",
                    product);
        }
        return isTested;
    }

    /** The keys of all tables, without views. */
    Set<String> names() {
        return tables.stream().map(Table::key).collect(Collectors.toSet());
    }

    /** Returns the tables that a name in a list stands for. Schemas of tenants may have one each. */
    List<Table> find(String written) throws SQLException {
        TableName name = TableName.parse(written);
        if (name.qualifier() != null && tables.stream().noneMatch(table -> table.isIn(name.qualifier()))) {
            readCatalog(name.qualifier());
        }
        List<Table> found = tables.stream().filter(name::means).toList();
        List<Table> atHome = found.stream().filter(table -> table.isIn(home)).toList();
        return atHome.isEmpty() ? found : atHome;
    }

    /** For a name that is no table, in this property. */
    WrongTableException refusalOf(String written, String property) {
        TableName name = TableName.parse(written);
        if (views.stream().anyMatch(name::means)) {
            return new WrongTableException(
                    property + " has \"" + written + "\", which is a view, so no statement changes it",
                    "List the tables that it reads.");
        }
        return new WrongTableException(
                property + " has \"" + written + "\", but the database has no such table", adviceFor(name));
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

    private String adviceFor(TableName name) {
        return tables.stream()
                .min(Comparator.comparingInt((Table table) -> Spelling.distance(name.table(), table.key()))
                        .thenComparing(table -> !table.isIn(home))
                        .thenComparing(Table::toString))
                .map(table -> "Did you mean \"" + (table.isIn(home) ? table.name : table)
                        + "\"? List the names of tables, with commas between them.")
                .orElse(
                        "The database has no tables at all. Create them while Spring creates the beans, as Flyway and Liquibase do.");
    }

    /** Returns the changes that reach a table, by the keys of their tables: its own, and those that cascade to it. */
    Map<String, Set<Change>> causesOf(Table table) throws SQLException {
        Map<String, Set<Change>> causes = new HashMap<>();
        Set<Step> seen = new HashSet<>();
        Deque<Step> open = new ArrayDeque<>();
        EnumSet.allOf(Change.class).forEach(change -> open.add(new Step(table, change)));
        for (Step step = open.poll(); step != null; step = open.poll()) {
            if (seen.add(step)) {
                causes.computeIfAbsent(step.table.key(), same -> EnumSet.noneOf(Change.class))
                        .add(step.change);
                for (ForeignKey key : foreignKeysOf(step.table)) {
                    causesOf(step.change, key).forEach(change -> open.add(new Step(key.parent, change)));
                }
            }
        }
        return causes;
    }

    /** The changes of the parent that make this change of the child. */
    private static Set<Change> causesOf(Change change, ForeignKey key) {
        Set<Change> causes = EnumSet.noneOf(Change.class);
        boolean deletes = key.onDelete == DatabaseMetaData.importedKeyCascade;
        if (change == Change.TRUNCATE) {
            causes.add(Change.TRUNCATE);
        }
        if (change == (deletes ? Change.DELETE : Change.UPDATE) && changesChild(key.onDelete)) {
            causes.add(Change.DELETE);
        }
        if (change == Change.UPDATE && changesChild(key.onUpdate)) {
            causes.add(Change.UPDATE);
        }
        return causes;
    }

    private static boolean changesChild(int rule) {
        return rule != DatabaseMetaData.importedKeyNoAction && rule != DatabaseMetaData.importedKeyRestrict;
    }

    private List<ForeignKey> foreignKeysOf(Table table) throws SQLException {
        List<ForeignKey> keys = foreignKeys.get(table);
        if (keys == null) {
            keys = new ArrayList<>();
            try (ResultSet rows = database.getImportedKeys(table.catalog, table.schema, table.name)) {
                while (rows.next()) {
                    Table parent = new Table(
                            rows.getString("PKTABLE_CAT"),
                            rows.getString("PKTABLE_SCHEM"),
                            rows.getString("PKTABLE_NAME"));
                    int onUpdate = rows.getInt("UPDATE_RULE");
                    // Oracle has no such rule, and 0 would mean a cascade.
                    keys.add(new ForeignKey(
                            parent,
                            rows.wasNull() ? DatabaseMetaData.importedKeyNoAction : onUpdate,
                            rows.getInt("DELETE_RULE")));
                }
            }
            foreignKeys.put(table, keys);
        }
        return keys;
    }
}
