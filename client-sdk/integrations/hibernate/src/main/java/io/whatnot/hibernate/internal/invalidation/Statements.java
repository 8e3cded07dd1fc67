package io.whatnot.hibernate.internal.invalidation;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.sql.Change;
import io.whatnot.cache.internal.sql.Schema;
import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Finds what a statement outdates from its text: one of plain JDBC, a native or a bulk one, or the custom SQL of a mapping. For any thread. */
public final class Statements {
    private static final int CHARACTERS_MAX = 500_000;
    private static final int SHOWN_MAX = 200;

    /** Any other statement gets no look-up before it, which would begin the transaction of a BEGIN, or fail before a ROLLBACK. */
    private static final Set<String> VERBS =
            Set.of("insert", "update", "delete", "merge", "replace", "truncate", "drop", "copy", "load", "refresh");

    /** These can change what a {@link Catalog} knows. */
    private static final Set<String> DEFINITIONS = Set.of("references", "view", "synonym", "default", "rename");

    private record Text(String sql, boolean isDialectTested) {}

    private final Dependents dependents;
    private final AtomicBoolean hasLogged = new AtomicBoolean();
    private final Cache<Text, SqlScan> scans = Caffeine.newBuilder()
            .maximumWeight(CHARACTERS_MAX)
            .<Text, SqlScan>weigher((text, scan) -> text.sql.length() + 100)
            .executor(Runnable::run)
            .build();

    public Statements(Dependents dependents) {
        this.dependents = dependents;
    }

    /** For plain JDBC. What the scan does not understand writes the tables that it mentions. */
    public void addPlain(String sql, Connection connection, Changes changes) {
        if (!dependents.hasAny()) {
            return;
        }
        SqlScan scan = scanOf(sql, connection);
        add(scan, Set.of(), connection, changes);
        if (scan.mentionsAny(DEFINITIONS)) {
            dependents.catalogs.forget();
        }
    }

    /**
     * For a statement that Hibernate sends. If it declares no tables and the scan does not understand it, it may write any.
     *
     * @param declared the tables that Hibernate knows of. The application may have misspelled those of a native statement
     */
    public void addOwn(String sql, Set<String> declared, Connection connection, Changes changes) {
        SqlScan scan = scanOf(sql, connection);
        boolean isSetting = !scan.writes() && scan.mayCommit(); // any other that writes nothing may call a routine
        if (declared.isEmpty() && !(scan.isUnderstood() && (scan.writes() || isSetting))) {
            changes.addGroup(Hashes.EVERYTHING);
            if (!hasLogged.getAndSet(true)) {
                LoggerFactory.getLogger("io.whatnot.hibernate")
                        .info(
                                "The statement \"{}\" empties the second-level cache, because it may write any table. To keep the rest, name its tables by addSynchronizedQuerySpace or the hint org.hibernate.query.native.spaces. Further such statements are not logged.",
                                sql.length() <= SHOWN_MAX ? sql : sql.substring(0, SHOWN_MAX) + "...");
            }
        } else if (dependents.hasAny()) {
            add(scan, declared, connection, changes);
        }
        if (scan.mentionsAny(DEFINITIONS)) {
            dependents.catalogs.forget();
        }
    }

    private void add(SqlScan scan, Set<String> declared, Connection connection, Changes changes) {
        Map<String, Set<Change>> written = new HashMap<>();
        declared.forEach(name -> written.put(Dependents.keyOf(name), EnumSet.range(Change.INSERT, Change.DELETE)));
        collect(scan, scan.targets(), written);
        if (!scan.isUnderstood()) {
            collect(scan, dependents.knownTables(), written);
        }
        if (!declared.isEmpty() || !scan.targets().isEmpty() || scan.mentionsAny(VERBS)) {
            dependents.catalogs.ask(connection, changes, catalog -> {
                if (!scan.isUnderstood()) {
                    collect(scan, catalog.tables(), written);
                    collect(scan, catalog.views(), written);
                }
                for (Map.Entry<String, Set<Change>> table : written.entrySet()) {
                    if (declared.isEmpty() && catalog.views().contains(table.getKey())) {
                        changes.addGroup(Hashes.EVERYTHING);
                    }
                    dependents.addCascades(
                            catalog.cascadesOf(table.getKey(), table.getValue(), column -> true, connection), changes);
                }
            });
        }
        written.forEach((table, kinds) -> dependents.addTable(table, kinds.contains(Change.DELETE), changes));
    }

    private static void collect(SqlScan scan, Set<String> candidates, Map<String, Set<Change>> written) {
        for (String table : candidates) {
            Set<Change> kinds = scan.changesOf(table);
            if (!kinds.isEmpty()) {
                written.put(table, kinds);
            }
        }
    }

    private SqlScan scanOf(String sql, Connection connection) {
        return scans.get(
                new Text(sql, isDialectTested(connection)),
                text -> SqlScan.of(sql, word -> true, text.isDialectTested));
    }

    private static boolean isDialectTested(Connection connection) {
        try {
            return Schema.isDialectTested(connection);
        } catch (SQLException closed) {
            return false;
        }
    }
}
