package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.core.platform.Platform.RecordStore;
import io.whatnot.core.testing.proxy.FaultyProxy;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** What happens to the connection of an instance. */
final class PeerConnectionTest extends Directories {
    private static final String SERVER = "database.url";

    private static boolean renew(JdbcDirectory directory) throws IOException {
        return recordOf(directory).replace(recordOf(directory).read().orElseThrow(), "renewed");
    }

    private JdbcDirectory leader(DataSource source) throws IOException {
        JdbcDirectory directory = open(source);
        directory.endpoints();
        recordOf(directory).create("first");
        return directory;
    }

    @Test
    void itFollowsItsPoolToAnotherUser() throws Exception {
        leader(database.pool());
        String user = database.createUser();
        database.run("grant select, insert, update, delete on TABLE to " + user);
        HikariDataSource pool = database.pool();
        pool.setUsername(user);
        JdbcDirectory directory = open(pool);
        assertThat(renew(directory)).isTrue();

        pool.getHikariConfigMXBean().setUsername("shop");
        pool.getHikariPoolMXBean().softEvictConnections();
        database.run("revoke select, insert, update, delete on TABLE from " + user);
        assertThat(renew(directory)).isTrue();
    }

    @Test
    @SuppressWarnings("try")
    void itIsReplacedFromTimeToTimeButKeptWhileThePoolHasNoOther() throws Exception {
        HikariDataSource pool = database.pool();
        DatabaseLink link = new DatabaseLink(pool);
        JdbcDirectory directory = leader(link.source);
        await().until(() -> link.connections.get() == 1);
        AtomicReference<Connection> used = new AtomicReference<>();
        link.interceptor = (connection, sql) -> {
            used.set(connection);
            return sql;
        };

        try (Connection busy = pool.getConnection()) {
            skip(Duration.ofMinutes(2));
            assertThat(renew(directory)).isTrue();
        }
        await().until(() -> Objects.requireNonNull(used.get()).isClosed() && link.connections.get() == 1);
        assertThat(renew(directory)).isTrue();
    }

    @Test
    void aWriteThatReachesItsTimeLimitHasFailedWhateverItReturns() throws Exception {
        DatabaseLink link = new DatabaseLink(database.pool());
        JdbcDirectory directory = leader(link.source);
        link.interceptor = (connection, sql) -> {
            skip(Duration.ofSeconds(sql.startsWith("update") ? 4 : 0));
            return sql;
        };

        assertThatThrownBy(() -> renew(directory)).hasMessageContaining("time limit");
        assertThat(database.column("content", "name = 'record'"))
                .singleElement()
                .asString()
                .startsWith("renewed");
    }

    /** The server of scripts/checks/jdbc-peers names an absent standby, for which only this connection waits. */
    @Test
    @Tag("database")
    @Tag("postgresql")
    @EnabledIfSystemProperty(named = SERVER, matches = "jdbc:postgresql.*")
    void aWriteFailsWithoutTheSynchronousStandby() throws Exception {
        RecordStore.Version read = recordOf(leader(database.pool())).read().orElseThrow();
        HikariDataSource pool = database.pool();
        pool.setConnectionInitSql("set synchronous_commit = on");

        assertThatThrownBy(() -> recordOf(open(pool)).replace(read, "only here"))
                .isInstanceOf(IOException.class);
        await().untilAsserted(() -> assertThat(database.column("content", "name = 'record'"))
                .singleElement()
                .asString()
                .startsWith("only here"));
    }

    @Test
    void aDriverThatHangsHoldsUpNobody() throws Exception {
        DatabaseLink link = new DatabaseLink(database.pool());
        JdbcDirectory directory = leader(link.source);
        CountDownLatch end = new CountDownLatch(1);
        link.interceptor = (connection, sql) -> {
            link.interceptor = (later, same) -> same;
            end.await();
            return sql;
        };

        assertThat(renew(directory)).isTrue();
        end.countDown();
        await().until(() -> link.connections.get() == 1);
    }

    /** One after another, the pool's tests of its idle connections would take 45 s, which is more than these attempts have. */
    @Test
    @Tag("database")
    @EnabledIfSystemProperty(named = SERVER, matches = ".+")
    void itGetsPastAWholePoolOfSilentConnections() throws Exception {
        try (FaultyProxy proxy = new FaultyProxy()) {
            String server = URI.create(database.url.substring("jdbc:".length())).getAuthority();
            HikariDataSource pool = database.pool();
            pool.setJdbcUrl(database.url.replace(server, proxy.forward("127.0.0.1:0", server)));
            pool.setMaximumPoolSize(10);
            pool.setMinimumIdle(10);
            JdbcDirectory directory = leader(pool);
            await().until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 9);
            proxy.silenceConnections();

            AtomicInteger attempts = new AtomicInteger();
            await().atMost(Duration.ofSeconds(90))
                    .ignoreException(IOException.class)
                    .until(() -> attempts.incrementAndGet() > 0 && renew(directory));
            assertThat(attempts).hasValueLessThan(5);
            directory.close();
        }
    }

    @Test
    @Tag("database")
    @EnabledIfSystemProperty(named = SERVER, matches = ".+")
    void thePoolDoesNotLendAConnectionAgainThatHasBecomeReadOnly() throws Exception {
        HikariDataSource pool = database.pool();
        pool.setMaximumPoolSize(1);
        DatabaseLink link = new DatabaseLink(pool);
        JdbcDirectory directory = leader(link.source);
        link.interceptor = (connection, sql) -> {
            link.interceptor = (later, same) -> same;
            try (Statement statement = connection.createStatement()) {
                statement.execute(
                        database.kind == TestDatabase.Kind.MYSQL
                                ? "set session transaction read only"
                                : "set default_transaction_read_only = on");
            }
            return sql;
        };

        assertThat(renew(directory)).isTrue();
    }

    @Test
    void aReplicaThatLagsStopsNoRenewalAndHidesNoNonce() throws Exception {
        DatabaseLink link = new DatabaseLink(database.pool());
        JdbcDirectory directory = leader(link.source);
        database.run("create table TABLE_copy as select * from TABLE");
        link.interceptor = (connection, sql) ->
                sql.startsWith("select") ? sql.replace(database.table, database.table + "_copy") : sql;

        assertThat(List.of(renew(directory), renew(directory), renew(directory)))
                .containsOnly(true);
        assertThat(warnings()).singleElement().asString().contains("replica that lags");
        JdbcDirectory rival = open(database.pool(), "shop", "127.0.0.1:7402");
        rival.enter(7, false);
        assertThat(directory.hasNonce("127.0.0.1:7402", 7)).isTrue();

        assertThat(renew(rival)).isTrue();
        assertThat(renew(directory)).isFalse();
    }

    @Test
    void aStopAfterThePoolHasClosedNamesTheRightOrder() throws Exception {
        HikariDataSource pool = database.pool();
        DatabaseLink link = new DatabaseLink(pool);
        JdbcDirectory directory = leader(link.source);
        pool.close();
        link.isCut = database.kind == TestDatabase.Kind.H2; // whose connections a pool can't abort
        directory.close();

        assertThat(warnings()).singleElement().asString().contains("before its data source");
    }

    @Test
    void anUnsupportedDatabaseIsNamedAtOnce() {
        DatabaseLink link = new DatabaseLink(database.pool());
        link.product = "Oracle";
        link.interceptor = (connection, sql) -> {
            throw new SQLException("ORA-00942", "42000");
        };

        assertThatThrownBy(open(link.source)::endpoints).hasMessageContainingAll("is Oracle", "supports only");
        assertThat(warnings()).singleElement().asString().contains("is Oracle");
    }
}
