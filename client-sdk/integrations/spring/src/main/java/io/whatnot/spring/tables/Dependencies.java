package io.whatnot.spring.tables;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.SqlTokens;
import io.whatnot.spring.cache.NamedCache;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Which caches depend on which tables, as the lists and the schema had it at the start. */
final class Dependencies {
    /** The characters of all remembered statements. An application can make statements of any number and length. */
    private static final int CHARACTERS_MAX = 1_000_000;

    private record Dependent(NamedCache cache, Set<Change> changes) {}

    /** By the tables whose changes reach them. */
    private final Map<String, List<Dependent>> dependents = new HashMap<>();

    private final Map<String, Set<String>> tablesByCache = new HashMap<>();
    private final Set<NamedCache> caches = new LinkedHashSet<>();
    private final Set<String> allTables;
    private final Set<String> relevantWords = new HashSet<>();
    private final Cache<String, Effect> effects = Caffeine.newBuilder()
            .maximumWeight(CHARACTERS_MAX)
            .<String, Effect>weigher((sql, effect) -> sql.length() + 100)
            .executor(Runnable::run)
            .build();

    /** @throws WrongTableException if a list has a name that is no table */
    Dependencies(Map<NamedCache, List<String>> lists, Schema schema) throws SQLException {
        for (Map.Entry<NamedCache, List<String>> list : lists.entrySet()) {
            NamedCache cache = list.getKey();
            caches.add(cache);
            for (String name : list.getValue()) {
                for (Schema.Table table : schema.find(name, "whatnot.cache.caches." + cache.name() + ".tables")) {
                    add(cache, table, schema.causesOf(table));
                }
            }
        }
        this.allTables = schema.names();
    }

    private void add(NamedCache cache, Schema.Table table, Map<String, Set<Change>> causes) {
        tablesByCache.computeIfAbsent(cache.name(), same -> new HashSet<>()).add(table.key());
        causes.forEach((cause, changes) -> {
            List<Dependent> known = dependents.computeIfAbsent(cause, same -> new ArrayList<>());
            Dependent dependent = new Dependent(cache, changes);
            if (!known.contains(dependent)) {
                known.add(dependent);
            }
            relevantWords.addAll(SqlTokens.wordsOf(cause));
        });
    }

    Set<NamedCache> caches() {
        return caches;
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
        SqlScan scan = SqlScan.of(sql, word -> allTables.contains(word) || relevantWords.contains(word));
        Set<String> read = scan.read().stream().filter(allTables::contains).collect(Collectors.toUnmodifiableSet());
        Effect effect = new Effect(writtenBy(scan), false, read, scan.mayCommit(), scan.mayBegin());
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
        return dependents.getOrDefault(table, List.of()).stream()
                .anyMatch(dependent -> !dependent.changes.equals(Set.of(Change.TRUNCATE)));
    }
}
