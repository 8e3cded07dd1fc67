package io.whatnot.spring;

import static io.whatnot.spring.TwoInstances.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.WhatnotException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A write of a listed table empties its caches in all instances. */
final class FollowedTablesTest extends TableInstances {
    private static final String RENAME = "update role set name = 'new'";

    private final TableInstance reader = start();
    private final TableInstance writer = start("whatnot.cache.caches.pages.tables=role,org");

    @BeforeEach
    void fillBoth() {
        reader.role();
        writer.role();
        assertThat(reader.hasHit()).isTrue();
        assertThat(writer.hasHit()).isTrue();
    }

    private void assertAllRead(String role) {
        assertThat(reader.role()).isEqualTo(role);
        assertThat(writer.role()).isEqualTo(role);
    }

    @ParameterizedTest
    @ValueSource(strings = {RENAME, "merge into role key (id) values (1, 'new', 1)", "delete from org"})
    void aStatementWithAutoCommitEvictsAlsoThroughCascades(String sql) {
        writer.jdbc.update(sql);

        assertAllRead(sql.contains("org") ? "old/" : "new/1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into audit (role) select name from role",
                "update org set name = 'role'",
                "insert into team values (2, 1)",
                "select * from role for update"
            })
    void anyOtherStatementEvictsNothingAndNeedsNoCluster(String sql) {
        TableInstance other = start();
        cluster.partition(other.client);

        other.jdbc.execute(sql);

        assertThat(reader.hasHit()).isTrue();
        cluster.heal(other.client);
    }

    @Test
    void aTransactionSeesItsOwnChangeAndNobodyElseDoes() {
        writer.transactions.executeWithoutResult(status -> {
            writer.jdbc.update(RENAME);
            assertThat(writer.role()).isEqualTo("new/1");
            inThread(() -> assertAllRead("old/1")).join();
            status.setRollbackOnly();
        });

        assertAllRead("old/1");
    }

    @Test
    void theEvictionComesBeforeTheCallbacksAndAWriteInThemGetsItsOwn() {
        writer.transactions.executeWithoutResult(status -> {
            writer.jdbc.update("update role set name = 'first'");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    writer.jdbc.update(RENAME);
                    inThread(() -> assertAllRead("first/1")).join();
                }
            });
        });

        assertAllRead("new/1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit()", "setAutoCommit()", "commit", "create table other (id int)"})
    void aTransactionThatSpringDoesNotManageEvictsHoweverItCommits(String end) throws SQLException {
        try (Connection connection = writer.database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.addBatch(RENAME);
            statement.executeBatch();
            assertThat(writer.roles.find(() -> "uncommitted")).isEqualTo("uncommitted");
            inThread(() -> assertAllRead("old/1")).join();
            switch (end) {
                case "commit()" -> statement.getConnection().commit();
                case "setAutoCommit()" -> connection.setAutoCommit(true);
                default -> statement.execute(end);
            }

            inThread(() -> assertAllRead("new/1")).join();
        }
    }

    @Test
    void aLoadFromASnapshotThatIsOlderThanAWriteIsNotStored() throws SQLException {
        try (Connection connection = reader.database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("select 1");
            inThread(() -> writer.jdbc.update(RENAME)).join();
            reader.roles.find(() -> "of the snapshot");
        }

        assertAllRead("new/1");
    }

    @Test
    void aPoolWithoutAutoCommitStoresItsLoads() {
        TableInstance other = start("spring.datasource.hikari.auto-commit=false");

        other.role();

        assertThat(other.hasHit()).isTrue();
    }

    @Test
    void aLoaderThatReadsMoreThanTheListStoresNothingAndTheLogNamesIt(CapturedOutput log) {
        writer.cache("plain").get("key", () -> "value");
        writer.cache("pages").get("nested", writer::role);
        writer.cache("pages").get("table", () -> writer.jdbc.queryForList("select * from org, team"));
        writer.cache("pages").get("cache", () -> writer.cache("plain").get("key", String.class));
        writer.cache("roles").get("outer", () -> writer.cache("pages").get("nested", String.class));

        assertThat(writer.cache("pages").get("nested")).isNotNull();
        assertThat(writer.unstored("pages")).isEqualTo(Map.of("unlisted-table", 1L, "unlisted-cache", 1L));
        assertThat(log)
                .contains("the unlisted tables [team]. Add them to whatnot.cache.caches.pages.tables")
                .contains("Set whatnot.cache.caches.plain.tables")
                .contains("Add that cache's tables [org, role] to whatnot.cache.caches.roles.tables");
    }

    @Test
    void anUncommittedLoadIsNotSharedWithOtherCallers() throws SQLException {
        CompletableFuture<String> uncommitted = new CompletableFuture<>();
        writer.cache("roles").get("start");
        try (Connection connection = writer.database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(RENAME);
            writer.cache("roles").retrieve("other", () -> uncommitted);

            inThread(() -> assertThat(writer.cache("roles")
                                    .retrieve("other", () -> CompletableFuture.completedFuture("old")))
                            .isCompletedWithValue("old"))
                    .join();
        }
    }

    @Test
    void aWriteWithAResultEvictsAgainWhenItsStatementCloses() throws SQLException {
        try (Connection connection = writer.database.getConnection()) {
            try (Statement statement = connection.createStatement()) {
                statement.executeQuery("select * from final table (" + RENAME + ")");
                reader.roles.find(() -> "before a streaming driver has committed");
                assertThat(reader.hasHit()).isTrue();
            }

            assertAllRead("new/1");
        }
    }

    @Test
    void theLaterResultsOfATextAreReadBeforeThatEviction() {
        DataSource streaming = changing(
                (DataSource) new DriverManagerDataSource(url),
                "getConnection",
                connection -> changing(
                        connection,
                        "createStatement",
                        statement -> changing(statement, "getMoreResults", hasMore -> {
                            otherProgram.update(RENAME); // as if the server had only now come to that statement
                            return hasMore;
                        })));
        TableInstance other = start(context -> context.registerBean(DataSource.class, () -> streaming));

        other.jdbc.execute("select 1; update role set name = name");

        assertAllRead("new/1");
    }

    @Test
    void theTextsInTheBatchOfAPreparedStatementCount() throws SQLException {
        PreparedStatement lenient = (PreparedStatement) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PreparedStatement.class},
                (proxy, method, arguments) -> null);
        DataSource mysql = changing(
                (DataSource) new DriverManagerDataSource(url),
                "getConnection",
                connection -> changing(connection, "prepareStatement", statement -> lenient));
        TableInstance other = start(context -> context.registerBean(DataSource.class, () -> mysql));

        try (Connection connection = other.database.getConnection();
                PreparedStatement statement = connection.prepareStatement("insert into audit values (?)")) {
            statement.addBatch(RENAME);
            statement.executeBatch();
        }

        assertThat(reader.hasHit()).isFalse();
    }

    @Test
    void anUpdatableResultSetIsRefusedOnlyForFollowedTables() throws SQLException {
        try (Connection connection = writer.database.getConnection();
                Statement statement =
                        connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)) {
            statement.executeQuery("select * from audit").close();

            assertThatThrownBy(() -> statement.executeQuery("select * from role"))
                    .hasMessageContaining("CONCUR_READ_ONLY");
        }
    }

    private void cutOffTheWriter() {
        cluster.partition(writer.client);
        CoherentCache<?, ?> cache = (CoherentCache<?, ?>) writer.cache("roles").getNativeCache();
        while (true) {
            try (CoherentCache.Change change = cache.announceChange()) {
                if (change.known().isCompletedExceptionally()) {
                    return;
                }
            }
            cluster.pass(Duration.ofMillis(500));
        }
    }

    @Test
    void inAnOutageListedWritesAreRefusedAndChangeNothing() {
        cutOffTheWriter();

        assertThatThrownBy(() -> writer.jdbc.update(RENAME))
                .isInstanceOf(DataAccessException.class)
                .hasMessageContainingAll("refused before its commit", "\"roles\"")
                .hasRootCauseInstanceOf(WhatnotException.class);
        assertThatThrownBy(() -> writer.transactions.executeWithoutResult(status -> writer.jdbc.update(RENAME)))
                .hasMessageContaining("refused before its commit");
        assertThat(writer.role()).isEqualTo("old/1");
    }

    @Test
    void aCommitIsRefusedAndRolledBackIfTheOutageBeganAfterTheStatement() throws SQLException {
        try (Connection connection = writer.database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(RENAME);
            cutOffTheWriter();
            assertThatThrownBy(() -> statement.execute("drop table audit")).isInstanceOf(SQLException.class);

            assertThatThrownBy(connection::commit)
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("refused");
        }
        assertThat(reader.uncached()).isEqualTo("old/1");
    }

    @Test
    void soIsThatOfSpring() {
        assertThatThrownBy(() -> writer.transactions.executeWithoutResult(status -> {
                    writer.jdbc.update(RENAME);
                    cutOffTheWriter();
                }))
                .hasMessageContaining("commit")
                .hasRootCauseInstanceOf(WhatnotException.class);

        assertThat(reader.uncached()).isEqualTo("old/1");
    }

    @Test
    void aWriterIsRegisteredOnlyAroundItsChanges() throws InterruptedException {
        writer.transactions.executeWithoutResult(status -> writer.jdbc.update(RENAME));
        writer.jdbc.update(RENAME);

        while (!reader.client
                .namespace("shop")
                .children("/caches/roles/coherent-cache/writers")
                .isEmpty()) {
            cluster.pass(Duration.ofMillis(500));
        }
        assertAllRead("new/1");
    }
}
