package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.core.platform.Platform.RecordStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an instance does in its table, without a cluster. */
@SuppressWarnings("try") // some connections are only held
final class PeerTableTest extends Directories {
    private interface Call<T> {
        T by(JdbcDirectory directory) throws IOException;
    }

    private <T> List<T> allAtOnce(Call<T> call) throws Exception {
        CyclicBarrier start = new CyclicBarrier(opened.size());
        ExecutorService threads = Executors.newFixedThreadPool(opened.size());
        try {
            List<Callable<T>> calls = opened.stream()
                    .<Callable<T>>map(directory -> () -> {
                        start.await();
                        return call.by(directory);
                    })
                    .toList();
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(calls)) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ_UNCOMMITTED", "READ_COMMITTED", "REPEATABLE_READ", "SERIALIZABLE"})
    void ofTwentyAtOnceOneMakesTheTableAndOneWinsEachWrite(String isolation) throws Exception {
        for (int i = 0; i < 20; i++) {
            HikariDataSource pool = database.pool();
            pool.setAutoCommit(false);
            pool.setTransactionIsolation("TRANSACTION_" + isolation);
            open(pool, "shop", "127.0.0.1:" + (7400 + 2 * i));
        }

        allAtOnce(JdbcDirectory::endpoints);
        assertThat(allAtOnce(JdbcDirectory::endpoints))
                .allSatisfy(listed -> assertThat(listed).hasSize(20));
        assertThat(allAtOnce(each -> recordOf(each).create("first"))).containsOnlyOnce(true);
        for (int round = 0; round < 5; round++) {
            RecordStore.Version read = recordOf(opened.get(round)).read().orElseThrow();
            assertThat(allAtOnce(each -> recordOf(each).replace(read, "the same")))
                    .containsOnlyOnce(true);
        }
        assertThat(database.column("content", "name = 'record'"))
                .singleElement()
                .asString()
                .startsWith("the same");
    }

    @Test
    void theTableOfTheManualWorksForAUserWhoMayNotCreateOne() throws Exception {
        String user = database.createUser();
        if (database.kind == TestDatabase.Kind.MYSQL) {
            database.run("grant select, insert, update, delete on * to " + user);
        }
        HikariDataSource pool = database.pool();
        pool.setUsername(user);
        JdbcDirectory directory = open(pool);
        String manual = Files.readString(Path.of("../../../docs/applications/elastic.md"));
        String statement =
                manual.replaceFirst("(?s).*?```sql\n(.*?);\n```.*", "$1").replace("whatnot_peers", database.table);

        assertThatThrownBy(directory::endpoints)
                .hasMessageContaining("is missing, and can't be created")
                .hasMessageEndingWith(
                        statement.replaceAll("\\s+", " ").replace("( ", "(").replace(" )", ")"));

        database.run(statement);
        if (database.kind != TestDatabase.Kind.MYSQL) {
            assertThatThrownBy(directory::endpoints).hasMessageContaining("may select, insert, update and delete");
            database.run("grant select, insert, update, delete on TABLE to " + user);
        }
        assertThat(directory.endpoints()).containsExactly(OWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", primary key (cluster_name)", ", primary key (cluster_name, name, version)"})
    void aTableWithAWrongKeyGetsNoRecord(String key) throws Exception {
        database.run("create table TABLE (cluster_name varchar(63), name varchar(300), version bigint, content text"
                + key + ")");
        JdbcDirectory directory = open(database.pool());

        assertThatThrownBy(() -> {
                    directory.endpoints();
                    recordOf(directory).create("first");
                })
                .hasMessageContaining("lacks the primary key");
        assertThat(database.column("name", "name = 'record' or name like 'probe%'"))
                .isEmpty();
    }

    @Test
    void aConnectionThatWasLeftInAnotherSchemaBeginsNoSecondCluster() throws Exception {
        String tenant = "tenant_" + database.table;
        database.run("create schema " + tenant);
        try {
            JdbcDirectory right = open(database.pool());
            right.endpoints();
            assertThat(recordOf(right).create("first")).isTrue();
            HikariDataSource pool = database.pool();
            pool.setConnectionInitSql(
                    switch (database.kind) {
                        case H2 -> "set schema " + tenant;
                        case POSTGRESQL -> "set search_path to " + tenant;
                        case MYSQL -> "use " + tenant;
                    });
            JdbcDirectory astray = open(pool, "shop", "127.0.0.1:7402");
            astray.endpoints();

            assertThatThrownBy(() -> recordOf(astray).create("second"))
                    .hasMessageContainingAll("lists instances", "Name the table with its schema");
            assertThat(recordOf(open(pool, "mail", OWN)).create("of another cluster"))
                    .isTrue();
        } finally {
            database.run("drop schema " + tenant + (database.kind == TestDatabase.Kind.MYSQL ? "" : " cascade"));
        }
    }

    @Test
    void twoServicesShareATable() throws Exception {
        JdbcDirectory shop = open(database.pool());
        JdbcDirectory mail = open(database.pool(), "mail", "127.0.0.1:7402");
        shop.endpoints();
        assertThat(recordOf(shop).create("of the shop")).isTrue();

        assertThat(mail.endpoints()).containsExactly("127.0.0.1:7402");
        assertThat(recordOf(mail).read()).isEmpty();
        mail.remove(List.of(OWN));
        assertThat(database.column("cluster_name", "name = '" + OWN + "'")).containsExactly("shop");
    }

    @Test
    void namesThatDifferOnlyInTheirCaseAreNeverOneCluster() throws Exception {
        recordOf(open(database.pool())).create("of the shop");
        RecordStore other = recordOf(open(database.pool(), "Shop", OWN));

        if (database.kind == TestDatabase.Kind.MYSQL) {
            assertThatThrownBy(other::read).hasMessageContaining("differ in more than their case");
        } else {
            assertThat(other.read()).isEmpty();
        }
    }

    @Test
    void anExhaustedPoolMattersOnlyUntilTheInstanceHasItsConnection() throws Exception {
        HikariDataSource pool = database.pool();
        JdbcDirectory directory = open(pool);
        try (Connection busy = pool.getConnection()) {
            try (Connection other = pool.getConnection()) {
                assertThatThrownBy(directory::endpoints).hasMessageContaining("that the pool has room");
            }
            assertThat(directory.endpoints()).containsExactly(OWN);
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isEqualTo(2);
            assertThat(recordOf(directory).create("x")).isTrue();
        }
    }

    @Test
    void aDeadConnectionIsReplacedWithoutAnErrorAndAnOutageIsNamed() throws Exception {
        DatabaseLink link = new DatabaseLink(
                new DriverDataSource(database.url, null, new Properties(), "shop", TestDatabase.PASSWORD));
        JdbcDirectory directory = open(link.source);
        directory.endpoints();
        Objects.requireNonNull(link.latest).close();
        assertThat(directory.endpoints()).containsExactly(OWN);

        link.isCut = true;
        assertThatThrownBy(directory::endpoints).hasMessageContainingAll("Check that it runs", "Connection refused");
        link.isCut = false;
        assertThat(directory.endpoints()).containsExactly(OWN);
        assertThat(link.connections).hasValue(1);
    }

    @Test
    void theEndRemovesTheRowAndReturnsTheConnectionAsItWas() throws Exception {
        HikariDataSource pool = database.pool();
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(false);
        JdbcDirectory directory = open(pool);
        directory.endpoints();
        directory.close();

        assertThat(database.column("name", "1 = 1")).isEmpty();
        assertThatThrownBy(directory::endpoints).hasMessageContaining("has stopped");
        try (Connection again = pool.getConnection();
                Statement statement = again.createStatement()) {
            assertThat(again.getAutoCommit()).isFalse();
            assertThat(again.getNetworkTimeout()).isZero();
            assertThat(statement.getQueryTimeout()).isZero();
        }
    }

    @Test
    void aConnectionThatComesAfterTheEndIsReturned() throws Exception {
        HikariDataSource pool = database.pool();
        pool.setMaximumPoolSize(1);
        DatabaseLink link = new DatabaseLink(pool);
        JdbcDirectory directory = open(link.source);
        try (Connection busy = pool.getConnection()) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(directory::endpoints).isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThatThrownBy(directory::endpoints).hasMessageContaining("gives no connection");
            directory.close();
        }

        await().until(() -> link.latest != null && link.connections.get() == 0);
    }

    @Test
    void aLockedRowEndsInAnErrorAndNotInAWait() throws Exception {
        JdbcDirectory directory = open(database.pool());
        directory.endpoints();
        try (Connection other = database.connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.executeUpdate("update " + database.table + " set version = 1");

            assertThatThrownBy(directory::endpoints).hasMessageContaining("no transaction locks the table");
            other.rollback();
        }
        assertThat(directory.endpoints()).containsExactly(OWN);
    }

    @Test
    void aReadOnlyDatabaseIsNamed(@TempDir Path folder) throws Exception {
        HikariDataSource writable = database.pool();
        HikariDataSource readOnly = database.pool();
        if (database.kind == TestDatabase.Kind.H2) {
            writable.setJdbcUrl("jdbc:h2:" + folder.resolve("shop"));
            readOnly.setJdbcUrl(writable.getJdbcUrl() + ";ACCESS_MODE_DATA=r");
        } else {
            readOnly.setConnectionInitSql(
                    database.kind == TestDatabase.Kind.MYSQL
                            ? "set session transaction read only"
                            : "set default_transaction_read_only = on");
        }
        try (writable;
                JdbcDirectory first = open(writable)) {
            first.endpoints();
        }

        try (readOnly) {
            assertThatThrownBy(open(readOnly)::endpoints).hasMessageContainingAll("read-only", "primary");
        }
    }

    @Test
    void aRunningInstancePutsBackItsRowAndIgnoresStrangeRows() throws Exception {
        JdbcDirectory directory = open(database.pool());
        directory.endpoints();
        database.run("drop table TABLE");
        assertThatThrownBy(directory::endpoints).hasMessageContaining("Unless a restore brings it back");
        assertThatThrownBy(() -> database.run("select * from TABLE")).isInstanceOf(SQLException.class);
        skip(Duration.ofSeconds(8));
        directory.endpoints();
        database.run("insert into TABLE values ('shop', 'a note; drop table', 1, '')");

        assertThat(directory.endpoints()).containsExactly(OWN);
    }

    @Test
    void wrongOptionsAreRefusedAtOnce() {
        Peers.Jdbc peers = Peers.jdbc(database.pool());

        assertThatThrownBy(() -> peers.table("peers; drop table users")).hasMessageContaining("letters, digits");
        assertThatThrownBy(() -> peers.host("127.0.0.1:7400")).hasMessageContaining("without a port");
        assertThatThrownBy(() -> peers.fenceAfter(Duration.ofSeconds(1))).hasMessageContaining("from 5 seconds");
        assertThat(peers.table(" app.peers\n").host("::1")).hasToString("the instances in the table app.peers");
    }

    @Test
    void onlyTheLatestNonceOfAnInstanceIsFound() throws Exception {
        JdbcDirectory newcomer = open(database.pool(), "shop", "127.0.0.1:7402");
        JdbcDirectory leader = open(database.pool());
        assertThat(newcomer.enter(-12, false).wasMissing()).isTrue();
        assertThat(newcomer.enter(-123, true).wasMissing()).isFalse();

        assertThat(leader.hasNonce("127.0.0.1:7402", -123)).isTrue();
        assertThat(leader.hasNonce("127.0.0.1:7402", -12)).isFalse();
        assertThat(leader.hasNonce(OWN, -123)).isFalse();
        assertThat(leader.enter(1, false).entries())
                .hasEntrySatisfying(
                        "127.0.0.1:7402",
                        entry -> assertThat(entry.isOutsider()).isTrue());
    }

    /** In the order of each database's own tool. Only PostgreSQL's adds the key last. */
    @Test
    void aRestoreSucceedsWhileAnInstanceKeepsTrying() throws Exception {
        JdbcDirectory directory = open(database.pool());
        directory.endpoints();
        recordOf(directory).create("dumped");
        database.run("create table TABLE_copy as select * from TABLE");
        String create = "create table TABLE (cluster_name varchar(63), name varchar(300), version bigint, content text";
        String key = "primary key (cluster_name, name)";

        database.run("drop table TABLE");
        assertThatThrownBy(directory::endpoints).isInstanceOf(IOException.class);
        if (database.kind == TestDatabase.Kind.POSTGRESQL) {
            database.run(create + ")");
            assertThatThrownBy(directory::endpoints).hasMessageContaining("being restored");
            assertThatThrownBy(() -> recordOf(directory).create("new")).hasMessageContaining("being restored");
            database.run("insert into TABLE select * from TABLE_copy");
            directory.endpoints();
            database.run("alter table TABLE add " + key);
        } else {
            database.run(create + ", " + key + ")");
            database.run("insert into TABLE select * from TABLE_copy");
        }
        assertThat(directory.endpoints()).containsExactly(OWN);
        assertThat(database.column("name", "1 = 1")).containsExactlyInAnyOrder("record", OWN);
    }

    @Test
    void aRecordThatIsThereTwiceNamesTheKey() throws Exception {
        database.run("create table TABLE (cluster_name varchar(63), name varchar(300), version bigint, content text)");
        database.run("insert into TABLE values ('shop', 'record', 1, 'x'), ('shop', 'record', 1, 'x')");
        RecordStore record = recordOf(open(database.pool()));

        assertThatThrownBy(() -> record.replace(record.read().orElseThrow(), "y"))
                .hasMessageContaining("lacks the primary key");
    }
}
