package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.core.embedded.RestorableStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** What the table proves of its record. */
final class RecordEvidenceTest extends Directories {
    private RestorableStore.Reading atNextStart() throws Exception {
        JdbcDirectory next = open(database.pool(), "shop", "127.0.0.1:7402");
        next.endpoints();
        return recordOf(next).inspect();
    }

    private void assertOnlyH2Doubts(RestorableStore.Reading reading) {
        assertThat(reading.isIntact()).isEqualTo(database.kind != TestDatabase.Kind.H2);
    }

    /** MySQL's times are whole seconds. */
    private static void passSeconds() {
        await().pollDelay(Duration.ofMillis(3_100)).until(() -> true);
    }

    @BeforeEach
    void stopInOrder() throws Exception {
        try (JdbcDirectory first = open(database.pool())) {
            first.endpoints();
            RestorableStore record = recordOf(first);
            assertThat(record.inspect().isIntact()).isFalse();
            assertThat(record.create("running\n")).isTrue();
            assertThat(record.inspect().isIntact()).isTrue();
            assertThat(record.replace(record.read().orElseThrow(), "ended\n")).isTrue();
        }
        database.run("create table TABLE_copy as select * from TABLE");
    }

    @Test
    void aRecordThatNobodyHasTouchedIsIntact() throws Exception {
        passSeconds();

        RestorableStore.Reading reading = atNextStart();

        assertOnlyH2Doubts(reading);
        assertThat(Objects.requireNonNull(reading.version()).text()).isEqualTo("ended\n");
    }

    @Test
    void oneThatIsLoadedIntoTheSameTableIsNot() throws Exception {
        passSeconds();
        database.run("delete from TABLE");
        database.run("insert into TABLE select * from TABLE_copy");

        assertThat(atNextStart().isIntact()).isFalse();
    }

    @Test
    void norIsOneInATableThatWasRestored() throws Exception {
        passSeconds();
        database.run("drop table TABLE");
        open(database.pool(), "mail", OWN).endpoints();
        database.run("insert into TABLE select * from TABLE_copy");

        assertThat(atNextStart().isIntact()).isFalse();
    }

    @Test
    void norIsAStoredOneWithoutAStamp() throws Exception {
        database.run("update TABLE set content = 'ended' where name = 'record'");

        assertThat(atNextStart().isIntact()).isFalse();
    }

    /** Others like it may have any port, and another temporary folder. */
    @Test
    @Tag("database")
    @EnabledIfSystemProperty(named = "database.url", matches = ".+")
    void instancesCanBeAnywhereIfThisOneHasAnAddressOfItsOwn() throws Exception {
        database.run("delete from TABLE");

        for (String address : List.of("127.0.0.1:18400", "127.0.0.2:7400")) {
            assertThat(recordOf(open(database.pool(), "shop", address))
                            .inspect()
                            .neighbours())
                    .isNull();
        }
    }

    /** The instance is on loopback, but its database may be that of other machines, through a tunnel. */
    @Test
    @Tag("database")
    @Tag("postgresql")
    @EnabledIfSystemProperty(named = "database.url", matches = "jdbc:postgresql.*")
    void instancesCanBeAnywhereIfTheDatabaseHasClientsElsewhere() throws Exception {
        database.run("delete from TABLE");
        assertThat(atNextStart().neighbours()).isNotNull();
        DatabaseLink link = new DatabaseLink(database.pool());
        link.interceptor = (connection, sql) ->
                sql.contains("pg_stat_activity") ? sql + " union select cast('192.0.2.1' as inet)" : sql;

        assertThat(recordOf(open(link.source)).inspect().neighbours()).isNull();
    }

    @Test
    void aWriteOfAnotherInstanceIsIntactForOneThatWasThereBefore() throws Exception {
        JdbcDirectory follower = open(database.pool(), "shop", "127.0.0.1:7402");
        follower.endpoints();
        RestorableStore leader = recordOf(open(database.pool()));

        leader.replace(leader.read().orElseThrow(), "renewed\n");

        assertThat(recordOf(follower).inspect().isIntact()).isTrue();
    }
}
