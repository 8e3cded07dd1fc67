package io.whatnot.cache.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case is a statement, an arrow, and what is expected. */
final class SqlScanTest {
    private static final List<String> TABLES = List.of("audit", "menu", "order items", "role");

    private static SqlScan scan(String example) {
        return SqlScan.of(example.substring(0, example.lastIndexOf("=>")), word -> true, true);
    }

    private static String expected(String example) {
        return example.substring(example.lastIndexOf("=>") + 2).strip();
    }

    private static String written(SqlScan scan) {
        return TABLES.stream().filter(table -> !scan.changesOf(table).isEmpty()).collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into role values (1) => role",
                "INSERT IGNORE INTO `shop`.`Role`(id) VALUES (1) => role",
                "insert into audit (role, menu) select name, 1 from role => audit",
                "insert into audit values ('update role set', 'it''s') -- delete from menu => audit",
                "insert into audit values (1) on conflict (id) do update set role = 1 => audit",
                "insert into audit values (insert('a', 1, 1, 'b')) on duplicate key update role = 1 => audit",
                "/* role */ update \"public\" . \"audit\" a set role = (select 1 from menu) => audit",
                "update only audit as a set role = 1 where role is distinct from 2 => audit",
                "update \"Order Items\" set role = 1 => order items",
                "\uFEFF--role\ndelete from audit a1_0 where a1_0.role = ? => audit",
                "#role\ndelete from audit; => audit",
                "update audit set role = $1; delete from menu => audit,menu",
                "update role_menu set role = 1 =>",
                "insert into audit (update, delete, role) values (1, 2, 3) => audit",
                "update audit set update = delete, role = 1 from role where (update) => audit",
                "with gone as (delete from role returning id) select * from gone, audit => role",
                "with new as (insert into role values (1) returning id) insert into audit select * from menu => audit,role",
                "with update as (select 1) update audit set role = 1 => audit",
                "select * from final table (update role set name = 'menu') => role",
                "merge into role using menu on 1 = 1 when matched then delete => role",
                "replace into role values ('menu') => role",
                "explain (analyze, verbose) delete from role where menu = 1 => role",
            })
    void aPlainStatementWritesOnlyItsTable(String example) {
        assertThat(written(scan(example))).isEqualTo(expected(example));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select updated_at, 'delete from role' from role for update =>",
                "(select replace(name, 'a', 'b'), insert(name, 1, 1, 'c'), merge from role) for no key update =>",
                "with r as (select * from role) select * from r =>",
                "select data #> '{a}' from role where name like ? escape '\\' for update =>",
                "select $$it's$$ from role; =>",
                "select data #>> '{delete}' from role where name = 'O\\'Neil' or name = 'update' =>",
                "select r.update, delete, insert from role r where (update or r.delete) order by insert desc =>",
                "select max(id) delete from role where (update) and name like ? escape '\\' =>",
                "with update (delete) as (select update from role) select delete from update =>",
                "SET ROLE admin =>",
                "reset role =>",
                "lock table role in share mode =>",
                " =>",
            })
    void aQueryOrASettingWritesNothing(String example) {
        assertThat(scan(example).writes()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update audit, role set role.name = 1 => audit,role",
                "update audit a join role r on r.id = a.id set r.name = 1 => audit,role",
                "update [order items] set name = 1 => order items",
                "delete r from role r => role",
                "delete from audit, role using audit join role => audit,role",
                "insert all into audit values (1) into role values (1) select 1 from dual => audit,role",
                "insert role values (1) => role",
                "truncate role => role",
                "alter table menu rename to role => menu,role",
                "refresh materialized view role => role",
                "set statement max_statement_time=1 for update role set name = 1 => role",
                "do $$begin update role set name = 1; end$$ => role",
                "execute immediate 'delete from role' => role",
                "{call refresh('role')} => role",
                "/*!50000update role set name = 1*/ => role",
                "select 'a\\''; update role set name = '' => role",
                "select 'a\\''; truncate role; -- ' => role",
                "with a as (select $$'$$), b as (delete from role) select '' => role",
                "select 1--1; delete from role => role",
                "select 1 /* /* */ ' */; delete from role; -- ' => role",
                "select $a$'$a$; delete from role; -- ' => role",
                "select 1 # '\n; delete from role; -- ' => role",
            })
    void anyOtherWritesEachTableThatItMentions(String example) {
        assertThat(written(scan(example))).isEqualTo(expected(example));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select role, a.menu from audit a where role = 1 order by role, menu => audit",
                "select 1 from shop.role r, \"Order Items\" left join (menu m join audit on m.order = 1) on true => audit,menu,order items,role",
                "select (select 1 from role), extract(year from menu) from (select audit from [x]) y => role",
                "select 1 from role join audit on role.id is distinct from menu, menu(1) => audit,role",
                "with menu as (select * from role) select * from menu => role",
                "select 1 from audit union select role, menu from role => audit,role",
            })
    void onlyTheTablesOfFromClausesAreRead(String example) {
        assertThat(TABLES.stream().filter(scan(example).read()::contains).collect(Collectors.joining(",")))
                .isEqualTo(expected(example));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update r set name = 1 from role r => role",
                "with s as (select 1 id) merge role using s on 1 = 1 when not matched then insert values (1) => role",
                "set nocount on truncate table role => role",
                "select 1 delete from role => role",
                "update audit set id = 1 output inserted.id into role => audit,role",
                "insert into audit (id) output inserted.id into role values (1) => audit,role",
                "insert into audit (role) values (1) => audit",
                "select role from menu for update =>",
            })
    void inAnUntestedDialectAVerbCountsAnywhere(String example) {
        String sql = example.substring(0, example.lastIndexOf("=>"));

        assertThat(written(SqlScan.of(sql, word -> true, false))).isEqualTo(expected(example));
    }

    @Test
    void onlyTheFirst63BytesOfANameCount() {
        String key = TableName.parse("ä".repeat(31) + "_cut").table();

        assertThat(key).isEqualTo("ä".repeat(31) + "_");
        assertThat(Stream.of("delete from %s_roles =>", "truncate %s_roles =>"))
                .allMatch(sql ->
                        !scan(sql.formatted("Ä".repeat(31))).changesOf(key).isEmpty());
    }

    @Test
    void theKindOfAChangeDecidesItsCascades() {
        assertThat(scan("insert into role values (1) =>").changesOf("role")).containsExactly(Change.INSERT);
        assertThat(scan("insert into role values (1) on duplicate key update id = 2 =>")
                        .changesOf("role"))
                .containsExactly(Change.INSERT, Change.UPDATE);
        assertThat(scan("truncate role =>").changesOf("role")).doesNotContain(Change.TRUNCATE);
        assertThat(scan("truncate role cascade =>").changesOf("role")).contains(Change.TRUNCATE);
    }

    @Test
    void itSeesWhatMayBeginOrCommitATransaction() {
        assertThat(Stream.of("BEGIN", "start transaction", "set @@session.autocommit = 0", "select 1; begin"))
                .allMatch(sql -> scan(sql + "=>").mayBegin());
        assertThat(Stream.of("commit", "create table t (id int)", "call p()", "set autocommit = 1", "unlock tables"))
                .allMatch(sql -> scan(sql + "=>").mayCommit());
        assertThat(Stream.of("select start from role", "merge into role", "savepoint a", "update role set a = '\\''"))
                .noneMatch(
                        sql -> scan(sql + "=>").mayBegin() || scan(sql + "=>").mayCommit());
    }

    /** With quadratic time, each would take hours. */
    @ParameterizedTest
    @ValueSource(
            strings = {"(select)", "'", "\"", "/*", "--", "a.", "$a", ";", "'\\", "update x set a = 1;", "update "})
    @Timeout(120)
    void tenMegabytesOfAnythingEnd(String part) {
        String start = part.equals("(select)") ? "(".repeat(5_000_000) : "";
        String sql = "delete from role;" + start + part.repeat((10_000_000 - start.length()) / part.length());

        assertThat(written(SqlScan.of(sql, TABLES::contains, true))).isEqualTo("role");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SET search_path TO acme                            | true
            set local role acme                                | true
            use acme                                           | true
            alter session set current_schema = acme            | true
            set local app.tenant = 'acme'                      | true
            select set_config('app.tenant', ?, true)           | true
            select pg_catalog.set_config ('role', ?, true)     | true
            select set_config(?, ?, true)                      | true
            select set_config('statement_timeout', '5s', true) | false
            set local hnsw.ef_search = 100                     | false
            set pg_trgm.similarity_threshold = 0.3             | false
            set random_page_cost = 1.1                         | false
            set @@session.time_zone = '+00:00'                 | false
            update member set role = 'owner'                   | false
            """)
    void someSettingsMayChooseATenant(String sql, boolean isSign) {
        assertThat(SqlScan.of(sql, word -> true, true).switchesContext()).isEqualTo(isSign);
    }
}
