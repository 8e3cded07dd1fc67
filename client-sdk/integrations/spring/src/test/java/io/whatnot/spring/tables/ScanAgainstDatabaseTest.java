package io.whatnot.spring.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.cache.internal.sql.TableName;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Runs generated statements with awkward names, and compares the tables that have changed with those that the scan reports. The database is
 * H2, or the one that {@code -Ddatabase.url} names. It refuses the forms and names of other dialects, which then prove nothing.
 */
final class ScanAgainstDatabaseTest {
    private static final String URL = System.getProperty("database.url", "jdbc:h2:mem:;NON_KEYWORDS=VALUE,KEY,USER");
    private static final int STATEMENTS = Integer.getInteger("statements", 3_000);

    private static final List<String> TABLES = List.of(
            "role",
            "update",
            "merge",
            "ignore",
            "quick",
            "order items",
            "bücher",
            "from",
            "a$b",
            "long_".repeat(12) + "name");
    private static final List<String> COLUMNS =
            List.of("role", "update", "delete", "insert", "merge", "replace", "set");

    // T and U are two tables, C and D two columns, and L is a literal.
    private static final List<String> QUERIES = List.of(
            "select C, D from T",
            "select t.C from T t where (t.D = 1) or L = L for update",
            "select max(C) as D from T where (C = 1) or L like L",
            "select C from T where (C, D) in (select D, C from U) order by C desc",
            "with x (C) as (select D from T) select C from x",
            "with x as (select C from T), y as (select 1 as D) select * from x, y",
            "(select C from T) union (select D from U)",
            "explain select C from T");

    /** The scan must name no other table than T. */
    private static final List<String> PLAIN = List.of(
            "insert into T (id, C) values (N, 1)",
            "insert into T (id, C, D) select id + N, D, length(L) from U where id < 3",
            "insert into T (id) values (1) on conflict (id) do update set C = N",
            "insert into T (id) values (1) on duplicate key update C = N",
            "update T set C = N, D = (select max(C) from U) where L = L",
            "update T t set C = N from U u where t.id = u.id",
            "delete from T where id > 2 or C in (select D from U where id < 0)",
            "replace into T (id, C) values (1, N)",
            "merge into T t using U u on t.id = u.id when matched then update set C = N",
            "with x as (select id from U) update T set C = N where id in (select id from x)",
            "with x as (update T set C = N returning id) select * from x, U",
            "with recursive x as materialized (insert into T (id) values (N) returning id) select 1",
            "select * from final table (update T set C = N)",
            "explain analyze update T set C = N");

    private static final List<String> OTHERS = List.of(
            "update T t join U u on t.id = u.id set u.C = N, t.D = N",
            "update ignore T set C = N",
            "update only T set C = N",
            "delete u from T t join U u on t.id < u.id",
            "delete from T using U where 1 = 1",
            "insert ignore T (id) values (N)",
            "truncate table T",
            "merge into T (id, C) key (id) values (1, N)",
            "with x as (delete from T where id > 2 returning id) update U set C = N",
            "set statement max_statement_time = 9 for update T set C = N",
            "select L; update T set C = N",
            "do $$begin update T set C = N; end$$",
            "/*!update T set C = N*/");

    private static final List<String> LITERALS =
            List.of("'a'", "'it''s'", "'update role set role = 1'", "'--'", "'/*'", "'\"'", "'\\\\'", "'('");
    private static final List<String> GAPS =
            List.of(" ", " ", " ", " ", "\n", "\t", " /* delete from role */ ", " -- it's\n");
    private static final Pattern PLACES = Pattern.compile("\\b[TUCDLN]\\b| ");

    private final Random random = new Random(Long.getLong("seed", 1));
    private String quote = "\"";
    private boolean storesUpperCase;

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String quoted(String name) {
        return quote + (storesUpperCase ? name.toUpperCase(Locale.ROOT) : name) + quote;
    }

    private String spelled(String name) {
        return random.nextBoolean() || name.contains(" ") ? quoted(name) : name;
    }

    private String filled(String form, String table, String other) {
        int column = random.nextInt(COLUMNS.size());
        return PLACES.matcher(form)
                .replaceAll(place -> Matcher.quoteReplacement(
                        switch (place.group()) {
                            case "T" -> spelled(table);
                            case "U" -> spelled(other);
                            case "C" -> spelled(COLUMNS.get(column));
                            case "D" -> spelled(COLUMNS.get((column + 1) % COLUMNS.size()));
                            case "L" -> any(LITERALS);
                            case "N" -> Integer.toString(10 + random.nextInt(1_000_000));
                            default -> any(GAPS);
                        }));
    }

    private Map<String, List<String>> rows(Statement statement) throws SQLException {
        Map<String, List<String>> all = new TreeMap<>();
        for (String table : TABLES) {
            List<String> cells = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery("select * from " + quoted(table) + " order by id")) {
                while (rows.next()) {
                    for (int column = 1; column <= 1 + COLUMNS.size(); column++) {
                        cells.add(rows.getString(column));
                    }
                }
            }
            all.put(table, cells);
        }
        return all;
    }

    private void reset(Statement statement, String table) throws SQLException {
        statement.execute("delete from " + quoted(table));
        statement.execute("insert into " + quoted(table) + " (id) values (1), (2), (3)");
    }

    @Test
    void theScanNamesEachChangedTableAndNoneForAQuery() throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL, "shop", "test");
                Statement statement = connection.createStatement()) {
            quote = connection.getMetaData().getIdentifierQuoteString();
            storesUpperCase = connection.getMetaData().storesUpperCaseIdentifiers();
            List<String> columns =
                    COLUMNS.stream().map(name -> quoted(name) + " int").toList();
            for (String table : TABLES) {
                statement.execute(
                        "create table " + quoted(table) + " (id int primary key, " + String.join(", ", columns) + ")");
                reset(statement, table);
            }
            try {
                assertThat(formsThatRun(statement)).hasSizeGreaterThan(15);
            } finally {
                for (String table : TABLES) {
                    statement.execute("drop table " + quoted(table));
                }
            }
        }
    }

    private Set<String> formsThatRun(Statement statement) throws SQLException {
        Set<String> forms = new HashSet<>();
        Map<String, List<String>> before = rows(statement);
        for (int i = 0; i < STATEMENTS; i++) {
            List<String> kind = any(List.of(QUERIES, PLAIN, OTHERS));
            String form = any(kind);
            String table = any(TABLES);
            String sql = filled(form, table, any(TABLES));
            try {
                statement.execute(sql);
            } catch (SQLException refused) {
                continue;
            }
            forms.add(form);
            Map<String, List<String>> after = rows(statement);
            List<String> changed = TABLES.stream()
                    .filter(name -> !Objects.equals(after.get(name), before.get(name)))
                    .toList();
            for (boolean isDialectTested : List.of(true, false)) {
                SqlScan scan = SqlScan.of(sql, word -> true, isDialectTested);
                List<String> reported = TABLES.stream()
                        .filter(name ->
                                !scan.changesOf(TableName.shortened(name)).isEmpty())
                        .toList();
                assertThat(reported).as(sql).containsAll(changed);
                if (isDialectTested && kind.equals(QUERIES)) {
                    assertThat(reported).as(sql).isEmpty();
                } else if (isDialectTested && kind.equals(PLAIN) && !table.matches("ignore|quick")) {
                    assertThat(reported).as(sql).containsExactly(table);
                }
            }
            for (String name : changed) {
                reset(statement, name);
            }
        }
        return forms;
    }
}
