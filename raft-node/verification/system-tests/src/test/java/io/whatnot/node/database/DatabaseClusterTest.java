package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Peers;
import io.whatnot.client.Put;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances in this process that find each other in a database. */
@Timeout(300)
final class DatabaseClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private record Instance(NamespaceManager manager, DatabaseLink link) {
        Namespace app() {
            return manager.namespace("app");
        }
    }

    private final TestDatabase database;
    private final List<Instance> running = new CopyOnWriteArrayList<>();
    private Duration fence = Duration.ofSeconds(20);
    private Duration requestTimeout = PATIENCE;

    DatabaseClusterTest() throws SQLException {
        database = new TestDatabase();
    }

    @AfterEach
    void close() throws SQLException {
        stopAll();
        database.close();
    }

    private Instance start() {
        return start(new DatabaseLink(database.pool()));
    }

    private Instance start(DatabaseLink link) {
        return start(link, UnaryOperator.identity(), builder -> {});
    }

    private Instance start(
            DatabaseLink link, UnaryOperator<Peers.Jdbc> peers, Consumer<NamespaceManager.Builder> options) {
        NamespaceManager.Builder builder = NamespaceManager.builder()
                .cluster("shop")
                .requestTimeout(requestTimeout)
                .withPeers(peers.apply(database.peers(link.source).fenceAfter(fence)));
        options.accept(builder);
        NamespaceManager manager = builder.build();
        Instance instance = new Instance(manager, link);
        running.add(instance);
        return instance;
    }

    /** The first one leads. */
    private void startVoters(int count) {
        Instance first = start();
        await().atMost(PATIENCE).until(() -> first.manager.readiness().isReady());
        for (int i = 1; i < count; i++) {
            start();
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(running.get(0).manager.admin().members())
                        .filteredOn(member -> member.role().equals("voter"))
                        .hasSize(count));
    }

    private void stopAll() {
        running.forEach(instance -> instance.link.isCut = false);
        running.stream()
                .map(instance -> CompletableFuture.runAsync(instance.manager::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
    }

    private List<String> listed() throws SQLException {
        return database.column("name", "name like '%:%'");
    }

    private static long count(Instance instance) throws InterruptedException {
        try (LeaseContext lock = instance.app().lease("/count").acquire()) {
            long next = instance.app()
                            .get("/count")
                            .map(count -> Long.parseLong(count.value().text()))
                            .orElse(0L)
                    + 1;
            instance.app()
                    .put("/count", Value.of(Long.toString(next)), Put.with().lease(lock));
            return next;
        }
    }

    @Test
    void instancesFindEachOtherAndOnlyWhoWritesToTheTableGetsIn() throws Exception {
        assertThat(count(start())).isEqualTo(1);
        assertThat(count(start())).isEqualTo(2);
        assertThat(listed()).hasSize(2);

        String dump = String.join("\n", database.column("content", "1 = 1"));
        assertThat(dump).doesNotContain("PRIVATE KEY");
        ClusterSecret own = ClusterSecret.create("shop");
        Tls tls = Tls.secret(own.text() + String.join("\n", database.column("content", "name like '%:%'")));
        try (NamespaceManager reader = NamespaceManager.builder()
                .tls(tls)
                .requestTimeout(Duration.ofSeconds(3))
                .connect(listed().get(0))) {
            assertThatThrownBy(() -> reader.namespace("app").get("/count")).isInstanceOf(WhatnotException.class);
        }

        database.run("insert into TABLE values ('shop', 'operator', 0, '" + own.certificate() + "')");
        try (NamespaceManager operator = NamespaceManager.builder().tls(tls).connect(listed().get(1))) {
            assertThat(operator.nodes(Duration.ofSeconds(30)))
                    .allMatch(node -> node.problem().isEmpty());
            assertThat(operator.namespace("app").get("/count")).isPresent();
        }
    }

    @Test
    void afterAnOrderlyEndTheNextInstanceWaitsForNeitherTheFenceNorARecovery() throws Exception {
        database.useOnce();
        fence = Duration.ofMinutes(10);
        Instance first = start();
        Token token = first.app().lease("/lock").acquire().token();
        stopAll();
        assertThat(listed()).isEmpty();
        assertThat(first.link.connections).hasValue(0);

        assertThat(start().app().lease("/lock").acquire().token()).isGreaterThan(token);
        assertThat(database.column("content", "name = 'record'").get(0)).doesNotContain("recovery_millis");
    }

    @Test
    void theFirstStartInAnEmbeddedDatabaseNeedsNoFence() throws Exception {
        try (HikariDataSource embedded = new HikariDataSource()) {
            embedded.setJdbcUrl("jdbc:h2:mem:first" + database.table);
            try (NamespaceManager first = NamespaceManager.elastic(
                    "shop", Peers.jdbc(embedded).host("127.0.0.1").fenceAfter(Duration.ofMinutes(10)))) {
                assertThat(first.namespace("app").lease("/lock").acquire().isHeld())
                        .isTrue();
            }
        }
    }

    /** The old instance still runs, but does not reach the database that has lost its rows. */
    @Test
    @Tag("slow")
    void aStartOnAnEmptiedTableGrantsNoLockThatIsStillHeld() throws Exception {
        fence = Duration.ofSeconds(8);
        Instance old = start();
        LeaseContext held = old.app().lease("/stock").acquire();
        old.link.isCut = true;
        database.run("delete from TABLE");

        start().app().lease("/stock").acquire();

        assertThat(held.isHeld()).isFalse();
    }

    /** The second server gets the rows of an ended cluster. The running instance still has the first server's address. */
    @Test
    @Tag("database")
    @EnabledIfSystemProperty(named = "database.standby", matches = ".+")
    void aFailoverToALaggingStandbyGrantsNoLockThatIsStillHeld() throws Exception {
        fence = Duration.ofSeconds(8);
        database.useOnce();
        String ended = database.column("content", "name = 'record'").get(0);
        Instance old = start();
        LeaseContext held = old.app().lease("/stock").acquire();
        HikariDataSource standby = database.pool();
        standby.setJdbcUrl(System.getProperty("database.standby"));
        try (Connection connection = standby.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "create table " + database.table
                            + " (cluster_name varchar(63), name varchar(300), version bigint, content text, primary key (cluster_name, name))");
            statement.execute("insert into " + database.table + " values ('shop', 'record', 1, '" + ended + "')");
        }
        old.link.isCut = true;

        LeaseContext next =
                start(new DatabaseLink(standby)).app().lease("/stock").acquire();

        assertThat(held.isHeld()).isFalse();
        assertThat(next.token()).isGreaterThan(held.token());
    }

    /** They can't check its key, so it learns nothing from them but that they run. */
    @Test
    @Tag("slow")
    void aNewcomerDoesNotReplaceAClusterThatIsOnlyCutOffFromItsDatabase() throws Exception {
        fence = Duration.ofSeconds(5);
        Instance old = start();
        count(old);
        old.link.isCut = true;
        Instance newcomer = start();
        await().untilAsserted(() ->
                assertThat(newcomer.manager.health().problem().orElse("")).contains("has the cluster's data"));

        old.link.isCut = false;

        assertThat(count(newcomer)).isEqualTo(2);
    }

    @Test
    void aLockSendsNoStatement() throws Exception {
        database.useOnce();
        fence = Duration.ofMinutes(10);
        Instance instance = start();
        count(instance);
        instance.link.isCut = true;

        for (int i = 2; i < 100; i++) {
            assertThat(count(instance)).isEqualTo(i);
        }
    }

    @Test
    void anInstanceStartsWhileItsDatabaseIsDownAndSaysSo() throws Exception {
        count(start());
        DatabaseLink link = new DatabaseLink(database.pool());
        link.isCut = true;
        Instance late = start(link);

        await().untilAsserted(() -> assertThat(late.manager.health().problem().orElse(""))
                .contains("can't connect to the database", "Connection refused"));
        assertThat(late.manager.readiness().problem()).isPresent();
        link.isCut = false;
        assertThat(count(late)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void theClusterPausesWithoutItsDatabaseAndItsTimeStandsStill() throws Exception {
        fence = Duration.ofSeconds(5);
        requestTimeout = Duration.ofSeconds(3);
        startVoters(3);
        Instance one = running.get(0);
        LeaseContext held = one.app().lease("/held").acquire();
        one.app().put("/alive", Value.of("x"), Put.with().ttl(Duration.ofSeconds(15)));

        running.forEach(instance -> instance.link.isCut = true);
        for (Instance each : running) {
            await().untilAsserted(() ->
                    assertThat(each.manager.health().problem().orElse("")).contains("the cluster pauses", "database"));
            assertThatThrownBy(() -> each.app().put("/x", Value.of("x"))).hasMessageContaining("the cluster pauses");
            assertThatThrownBy(() -> each.app().get("/alive", Consistency.LINEARIZABLE))
                    .isInstanceOf(WhatnotException.class);
        }
        await().until(() -> one.manager.nodes().stream()
                .anyMatch(
                        node -> node.role().equals("leader") && node.waitsFor().contains("the cluster pauses")));
        await().during(Duration.ofSeconds(2)).until(() -> !held.isHeld());
        running.forEach(instance -> instance.link.isCut = false);

        await().ignoreExceptions().until(() -> count(running.get(1)) > 0);
        assertThat(running.get(1).app().get("/alive", Consistency.LINEARIZABLE)).isPresent();
        assertThat(database.column("content", "name = 'record'").get(0)).contains("  number: 1\n");
    }

    @Test
    @Tag("slow")
    void aLeaderThatLosesTheDatabaseHandsOver() throws Exception {
        fence = Duration.ofSeconds(8);
        startVoters(3);
        String old = leader();
        running.subList(0, 2).forEach(instance -> instance.link.isCut = true);

        await().ignoreExceptions()
                .until(() ->
                        !leader().equals(old) && running.get(0).manager.health().isHealthy());
        int before = running.get(2).link.statements.get();
        await().until(() ->
                count(running.get(0)) > 0 && running.get(2).link.statements.get() > before + 12);
    }

    private String leader() throws InterruptedException {
        return running.get(0).manager.nodes().stream()
                .filter(node -> node.role().equals("leader"))
                .map(NodeStatus::endpoint)
                .findAny()
                .orElseThrow();
    }

    @Test
    @Tag("slow")
    void twentyInstancesThatStartAtOnceCountToTwenty() throws Exception {
        List<CompletableFuture<Long>> counts = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return count(start());
                            } catch (InterruptedException e) {
                                throw new AssertionError(e);
                            }
                        },
                        task -> new Thread(task).start()))
                .limit(20)
                .toList();

        assertThat(counts.stream().map(CompletableFuture::join))
                .doesNotHaveDuplicates()
                .contains(1L, 20L);
        assertThat(listed()).hasSize(20);
    }

    @Test
    @Tag("slow")
    void aCopyOfTheTableGetsAClusterOfItsOwn() throws Exception {
        fence = Duration.ofSeconds(10);
        Instance production = start();
        count(production);
        database.run(
                "create table TABLE_copy (cluster_name varchar(63), name varchar(300), version bigint, content text, primary key (cluster_name, name))");
        database.run("insert into TABLE_copy select * from TABLE");

        Supplier<Instance> staging = () ->
                start(new DatabaseLink(database.pool()), peers -> peers.table(database.table + "_copy"), builder -> {});
        assertThat(count(staging.get())).isEqualTo(1);
        assertThat(count(staging.get())).isEqualTo(2);
        assertThat(count(production)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void anInstanceThatStartsOnAnEmptiedTableJoinsTheRunningCluster() throws Exception {
        count(start());
        database.run("delete from TABLE");

        assertThat(count(start())).isEqualTo(2);
    }

    /** The second instance needs a snapshot, and the last two elect a leader without the database. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "[::1]"})
    @Tag("slow")
    void instancesWorkWithAnyTwoPorts(String host) throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(InetAddress.getByName(host)))
                .as("the network interface with this address")
                .isNotNull();
        database.useOnce();
        fence = Duration.ofMinutes(10);
        for (int i = 1; i <= 3; i++) {
            List<String> free = FreePorts.endpoints(host, 2).stream()
                    .sorted(Comparator.comparingInt(Endpoints::port))
                    .toList();
            String address = free.get(1) + "/" + Endpoints.port(free.get(0));
            Instance instance = start(
                    new DatabaseLink(database.pool()),
                    UnaryOperator.identity(),
                    builder -> builder.withAddress(address).withNodeSetting("raft.snapshotEntries", "100"));
            await().atMost(PATIENCE).until(() -> instance.manager.readiness().isReady());
            for (int write = 0; write < 100; write++) {
                count(instance);
            }
        }
        running.forEach(instance -> instance.link.isCut = true);
        running.remove(0).manager.close();

        assertThat(count(running.get(1))).isEqualTo(301);
    }
}
