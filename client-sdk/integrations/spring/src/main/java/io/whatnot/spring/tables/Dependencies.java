package io.whatnot.spring.tables;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.sql.Change;
import io.whatnot.cache.internal.sql.Schema;
import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.cache.internal.sql.SqlTokens;
import io.whatnot.cache.internal.sql.TableName;
import io.whatnot.spring.cache.NamedCache;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Which caches depend on which tables, by the lists and by the schemas that were looked up. It never changes. */
final class Dependencies {
    /** The characters of all remembered statements. An application can make statements of any number and length. */
    private static final int CHARACTERS_MAX = 1_000_000;

    private record Dependent(NamedCache cache, Set<Change> changes) {}

    /** A name in the list of a cache. */
    private record Listed(NamedCache cache, String name) {}

    /** By the tables whose changes reach them. */
    private final Map<String, Set<Dependent>> dependents = new HashMap<>();

    private final Map<String, Set<String>> tablesByCache = new HashMap<>();
    private final Map<NamedCache, List<String>> lists;

    /** Those that no schema has. A write of such a table evicts, but its cascades are unknown. */
    private final List<Listed> missing = new ArrayList<>();

    private final Set<String> allTables = new HashSet<>();

    /** Null before the first schema. */
    private @Nullable Boolean areDialectsTested;

    private final Set<String> relevantWords = new HashSet<>();
    private final Cache<String, Effect> effects = Caffeine.newBuilder()
            .maximumWeight(CHARACTERS_MAX)
            .<String, Effect>weigher((sql, effect) -> sql.length() + 100)
            .executor(Runnable::run)
            .build();

    Dependencies(Map<NamedCache, List<String>> lists) {
        this.lists = lists;
        lists.forEach((cache, names) -> names.forEach(name -> {
            String table = TableName.parse(name).table();
            missing.add(new Listed(cache, name));
            tablesByCache.computeIfAbsent(cache.name(), same -> new HashSet<>()).add(table);
            add(table, new Dependent(cache, EnumSet.allOf(Change.class)));
        }));
    }

    /** A copy that also knows what this schema has of the missing tables. */
    Dependencies with(Schema schema, boolean isDialectTested) throws SQLException {
        Dependencies more = new Dependencies(lists);
        more.missing.clear();
        dependents.forEach((table, ofTable) -> ofTable.forEach(dependent -> more.add(table, dependent)));
        for (Listed listed : missing) {
            List<Schema.Table> found = schema.find(listed.name);
            if (found.isEmpty()) {
                more.missing.add(listed);
            }
            for (Schema.Table table : found) {
                schema.causesOf(table)
                        .forEach((cause, changes) -> more.add(cause, new Dependent(listed.cache, changes)));
            }
        }
        more.allTables.addAll(allTables);
        more.allTables.addAll(schema.names());
        more.areDialectsTested = isDialectTested && !Boolean.FALSE.equals(areDialectsTested);
        return more;
    }

    private void add(String table, Dependent dependent) {
        dependents.computeIfAbsent(table, same -> new LinkedHashSet<>()).add(dependent);
        relevantWords.addAll(SqlTokens.wordsOf(table));
    }

    boolean isComplete() {
        return missing.isEmpty();
    }

    /** Whether all tables of this cache were found. */
    boolean isComplete(String cache) {
        return missing.stream().noneMatch(listed -> listed.cache.name().equals(cache));
    }

    /** Explains the first missing table. */
    WrongTableException refusalBy(Schema schema) {
        Listed listed = missing.get(0);
        TableName name = TableName.parse(listed.name);
        String given = "whatnot.cache.caches." + listed.cache.name() + ".tables has \"" + listed.name + "\"";
        return schema.views().stream().anyMatch(name::means)
                ? new WrongTableException(
                        given + ", which is a view, so no statement changes it", "List the tables that it reads.")
                : new WrongTableException(given + ", but the database has no such table", adviceFor(name, schema));
    }

    private static String adviceFor(TableName name, Schema schema) {
        return schema.tables().stream()
                .min(Comparator.comparingInt((Schema.Table table) -> Spelling.distance(name.table(), table.key()))
                        .thenComparing(table -> !schema.isAtHome(table))
                        .thenComparing(Schema.Table::toString))
                .map(table -> "Did you mean \"" + (schema.isAtHome(table) ? table.name() : table)
                        + "\"? List the names of tables, with commas between them.")
                .orElse(
                        "The database has no tables at all. Create them while Spring creates the beans, as Flyway and Liquibase do.");
    }

    Set<NamedCache> caches() {
        return lists.keySet();
    }

    /** Empty for a cache without a list. */
    Set<String> tablesOf(String cache) {
        return tablesByCache.getOrDefault(cache, Set.of());
    }

    Effect effectOf(String sql) {
        Effect known = effects.getIfPresent(sql);
        if (known != null) {
            return known;
        }
        SqlScan scan = SqlScan.of(
                sql,
                word -> allTables.contains(word) || relevantWords.contains(word),
                Boolean.TRUE.equals(areDialectsTested));
        Set<String> read = scan.read().stream().filter(allTables::contains).collect(Collectors.toUnmodifiableSet());
        Effect effect = new Effect(scan, writtenBy(scan), false, read);
        if (sql.length() < CHARACTERS_MAX / 10) {
            effects.put(sql, effect);
        }
        return effect;
    }

    Set<NamedCache> writtenBy(SqlScan scan) {
        Set<NamedCache> written = new LinkedHashSet<>();
        if (scan.writes()) {
            dependents.forEach((table, ofTable) -> {
                Set<Change> changes = scan.changesOf(table);
                ofTable.stream()
                        .filter(dependent -> !Collections.disjoint(changes, dependent.changes))
                        .forEach(dependent -> written.add(dependent.cache));
            });
        }
        return written;
    }

    /** Whether a change of a row of the table can reach a cache. */
    boolean hasDependents(String table) {
        return dependents.getOrDefault(table, Set.of()).stream()
                .anyMatch(dependent -> !dependent.changes.equals(Set.of(Change.TRUNCATE)));
    }
}
