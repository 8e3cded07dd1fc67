package io.whatnot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.database.Stocks.Way;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A process commits changes of listed tables, and is killed before its evictions reach the cluster (C5). */
final class KilledTableWriterTest {
    private static final List<Way> WAYS = List.of(Way.values());
    private static final ConditionFactory SOON = await().pollInSameThread().atMost(Duration.ofSeconds(60));

    private final JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(Database.URL));

    private static Instance start(String name) throws IOException {
        Stream<String> lists =
                WAYS.stream().map(way -> "--whatnot.cache.caches[" + way.table() + "].tables=" + way.table());
        Stream<String> others = Stream.of(
                "--whatnot.cache.defaults.expire-after-write=1d", "--whatnot.cache.defaults.reader-timeout=10s");
        return new Instance(name, "tables", Stream.concat(lists, others).toArray(String[]::new));
    }

    private long count(String sql) {
        return database.queryForObject(sql, Long.class);
    }

    private void awaitHitsThatEqualTheDatabase(Instance reader) {
        WAYS.forEach(way -> SOON.untilAsserted(() -> {
            assertThat(reader.get("/stock?way=" + way))
                    .as(way.table())
                    .isEqualTo(count("select amount from " + way.table()));
            assertThat(reader.get("/stock/is-cached?way=" + way)).isOne();
        }));
    }

    @Test
    void theOthersEmptyTheirCachesWhenItsSessionEnds() throws Exception {
        WAYS.forEach(way -> database.execute(
                "drop table if exists " + way.table() + "; create table " + way.table() + " as select 0 as amount"));
        try (Instance reader = start("table-reader")) {
            for (int round = 1; round <= Integer.getInteger("rounds", 1); round++) {
                try (Instance writer = start("table-writer")) {
                    reader.awaitStart();
                    writer.awaitStart();
                    awaitHitsThatEqualTheDatabase(reader);
                    commitWithoutEvicting(writer, round);
                    writer.signal("KILL");
                }
                awaitHitsThatEqualTheDatabase(reader);
            }
        }
    }

    /** The locks hold the statements after their check, until the writer is cut off. */
    private void commitWithoutEvicting(Instance writer, long amount) throws Exception {
        try (Connection holder = DriverManager.getConnection(Database.URL);
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            for (Way way : WAYS) {
                statement.execute("lock table " + way.table() + " in exclusive mode");
                var _ = writer.send("POST", "/stock?way=" + way);
            }
            SOON.until(() -> count("select count(*) from pg_locks where not granted") == WAYS.size());
            writer.proxy.stall();
            holder.rollback();
        }
        WAYS.forEach(way -> SOON.until(() -> count("select amount from " + way.table()) == amount));
    }
}
