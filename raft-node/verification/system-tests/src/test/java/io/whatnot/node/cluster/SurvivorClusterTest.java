package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Credentials;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Saved;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.fixed.recovery.UnsafeRecoveryTool;
import io.whatnot.node.net.NodeTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two of three nodes are lost: a backup without a leader, the forced quorum, and the way back to three nodes. */
@Tag("slow")
@Timeout(600)
@StartsProcesses
final class SurvivorClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration BRIEF = Duration.ofSeconds(5);
    private static final String[] FORCE = {"--force-new-quorum-without=n2,n3", "--accept-data-loss"};

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final List<NodeProcess> processes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    @AfterEach
    void stop() {
        processes.forEach(NodeProcess::close);
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"rocksdb, true", "rocksdb, false", "memory, true"})
    @Tag("thorough")
    void theServiceComesBackInTheOtherCombinations(String log, boolean stopped) throws Exception {
        oneCommandBringsTheServiceBackWithDataUsersAndHigherTokens(log, stopped);
    }

    @ParameterizedTest
    @CsvSource("memory, false")
    void oneCommandBringsTheServiceBackWithDataUsersAndHigherTokens(String log, boolean stopped) throws Exception {
        boolean onDisk = log.equals("rocksdb");
        startWithAccessControl(onDisk);
        long before = fill();
        cluster.stop(1);
        cluster.stop(2);
        await().atMost(PATIENCE).until(() -> cluster.node(0).status().hasLastKnown());
        if (stopped) {
            cluster.stop(0);
            cluster.start(0);
        }
        if (stopped && onDisk) {
            await().atMost(PATIENCE)
                    .until(() -> cluster.node(0).status().getLastKnown().getFromDisk());
        }
        boolean hasData = onDisk || !stopped;
        if (hasData) {
            checkBackupWithoutLeader(stopped);
        }

        if (stopped) {
            cluster.stop(0);
            NodeProcess refused = survivor(log, FORCE[0], FORCE[1], "--fresh");
            assertThat(refused.awaitExit()).as(refused::output).isEqualTo(2);
            assertThat(refused.output()).contains("remove --fresh");
        }
        NodeProcess command = survivor(log, FORCE);
        if (stopped) {
            await().atMost(PATIENCE).until(() -> command.output().contains("A new quorum was forced"));
        } else {
            assertThat(command.awaitExit()).as(command::output).isZero();
        }

        try (NamespaceManager ada = as("ada", PATIENCE);
                NamespaceManager bob = as("bob", PATIENCE)) {
            assertThat(bob.namespace("shop").exists("/open/a")).isEqualTo(hasData);
            assertThat(token(ada)).isGreaterThan(before);
            for (int node = 3; node < 5; node++) {
                cluster.start(node);
                ada.admin().addMember(cluster.raft(node));
            }
        }
        if (stopped) {
            command.kill();
            NodeProcess again = survivor(log, FORCE);
            await().atMost(PATIENCE).until(() -> again.output().contains("forces nothing"));
            await().atMost(PATIENCE).until(() -> again.output().contains("Following"));
        }
        try (NamespaceManager ada = as("ada", PATIENCE)) {
            assertThat(ada.namespace("shop").exists("/open/a")).isEqualTo(hasData);
            assertThat(ada.admin().members())
                    .filteredOn(member -> member.role().equals("voter"))
                    .hasSize(3);
        }
    }

    @Test
    void aSurvivorThatStopsRightAfterTheCommandKeepsItsLog() throws Exception {
        cluster = TestCluster.startToGrow(folder, 3, 3, 0, true);
        putAndLoseAllBut(0);
        cluster.electionTimeout(60_000); // so that it stops before it is elected
        cluster.start(0);
        UnsafeRecoveryTool.run("test", cluster.raft(0), List.of("n2", "n3"), NodeTransport.PLAIN_TEXT);
        cluster.stop(0);

        cluster.shortElections();
        cluster.start(0);

        checkLeadsNewEpochWithData(0);
    }

    @Test
    void aLearnerCanBeTheSurvivor() throws Exception {
        cluster = TestCluster.startToGrow(folder, 1, 2, 0, true);
        cluster.start(1);
        try (NamespaceManager client = cluster.connect("operator")) {
            client.admin().addLearner(cluster.raft(1));
        }
        putAndLoseAllBut(1);
        cluster.start(1);

        UnsafeRecoveryTool.run("test", cluster.raft(1), List.of("n1"), NodeTransport.PLAIN_TEXT);

        checkLeadsNewEpochWithData(1);
    }

    @Test
    void aNodeThatLostItsMemoryOffersNoEmptyBackup() throws Exception {
        cluster = TestCluster.startToGrow(folder, 3, 3, 0, false);
        putAndLoseAllBut(0);
        cluster.start(0);
        try (NamespaceManager client =
                NamespaceManager.builder().requestTimeout(BRIEF).connect(cluster.endpoints())) {
            assertThatThrownBy(() -> client.admin().backupNewest(OutputStream.nullOutputStream()))
                    .hasMessageContaining("no node that answers has data");
        }
    }

    private void putAndLoseAllBut(int survivor) throws InterruptedException {
        try (NamespaceManager client = cluster.connect("writer")) {
            client.namespace("shop").put("/a", Value.of("x"));
        }
        await().atMost(PATIENCE)
                .until(() -> cluster.node(survivor).engine().state().elements().hasNamespace("shop"));
        cluster.close();
    }

    private void checkLeadsNewEpochWithData(int node) {
        await().atMost(PATIENCE).until(() -> cluster.node(node).engine().state().epoch() > 0);
        assertThat(cluster.node(node).engine().state().elements().count("shop")).isPositive();
    }

    private void startWithAccessControl(boolean onDisk) throws IOException {
        TrialAuthority.in(folder).issueForNodes("node", "test", List.of("127.0.0.1"), Duration.ofDays(1));
        Path password = Files.writeString(folder.resolve("password"), "the first password\n");
        cluster = TestCluster.at(folder, 3, FreePorts.endpoints(10));
        cluster.logOnDisk(onDisk);
        cluster.shortElections();
        cluster.tls(new NodeConfig.Tls(
                folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("ca.pem"), false));
        cluster.access(new NodeConfig.Access(List.of("ada"), password, null, null));
        for (int node = 0; node < 3; node++) {
            cluster.start(node);
        }
        cluster.awaitLeader();
    }

    /** Returns the highest token so far. */
    private long fill() throws IOException, InterruptedException {
        try (NamespaceManager ada = builder(PATIENCE)
                .credentials(Credentials.password("ada", "the first password"))
                .connect(cluster.endpoints())) {
            ada.namespace("shop").put("/open/a", Value.of("for bob"));
            ada.namespace("shop").put("/secret", Value.of("for ada"));
            ada.access().add("reader", new Permission(true, Set.of(Right.READ), "shop", AbsolutePath.parse("/open")));
            ada.access().grant("bob", "reader");
            ada.access().setPassword("bob", "password of bob".toCharArray());
            ada.access().setPassword("ada", "password of ada".toCharArray());
        }
        try (NamespaceManager ada = as("ada", PATIENCE)) {
            assertThat(ada.admin().backupNewest(OutputStream.nullOutputStream()).staleness())
                    .isEmpty();
            long token = token(ada);
            await().atMost(PATIENCE).until(() -> cluster.node(0).status().getRevision() >= token);
            return token;
        }
    }

    private void checkBackupWithoutLeader(boolean restarted) throws Exception {
        try (NamespaceManager ada = as("ada", BRIEF);
                NamespaceManager bob = as("bob", BRIEF)) {
            for (NamespaceManager client : List.of(ada, bob)) { // a login can take longer than BRIEF
                await().atMost(PATIENCE)
                        .until(() -> client.nodes().get(0).problem().isEmpty());
            }
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            Saved.Staleness staleness =
                    ada.admin().backupNewest(backup).staleness().orElseThrow();
            assertThat(staleness.node()).isEqualTo("n1");
            assertThat(staleness.age().isEmpty()).isEqualTo(restarted);
            assertThat(backup.toString(StandardCharsets.UTF_8)).contains("for bob", "for ada", "{\"user\":\"bob\"");

            ByteArrayOutputStream export = new ByteArrayOutputStream();
            assertThat(ada.namespace("shop").exportNewestTo(export).staleness()).isPresent();
            assertThat(export.toString(StandardCharsets.UTF_8)).contains("for bob", "for ada");
            assertThatThrownBy(() -> bob.namespace("shop").exportNewestTo(OutputStream.nullOutputStream()))
                    .hasMessageContaining("bob may not READ");
            assertThatThrownBy(() -> bob.admin().backupNewest(OutputStream.nullOutputStream()))
                    .isInstanceOfSatisfying(
                            WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
        }
    }

    /** Runs the program with the configuration of n1. */
    private NodeProcess survivor(String log, String... flags) throws IOException {
        List<String> nodes = cluster.config(0).nodes().stream()
                .map(node -> node.id() + "=" + node.client() + "/" + node.raft())
                .toList();
        List<String> arguments = new ArrayList<>(List.of(
                "--cluster=test",
                "--node=n1",
                "--nodes=" + String.join(",", nodes),
                "--data=" + cluster.data(0),
                "--raft.log=" + log,
                "--tls.certificate=" + folder.resolve("node.pem"),
                "--tls.key=" + folder.resolve("node.key"),
                "--tls.authorities=" + folder.resolve("ca.pem"),
                "--access.administrators=ada"));
        arguments.addAll(List.of(flags));
        NodeProcess process = NodeProcess.start(folder.resolve("n1-" + processes.size() + ".log"), arguments);
        processes.add(process);
        return process;
    }

    private NamespaceManager.Builder builder(Duration timeout) {
        return NamespaceManager.builder()
                .tls(Tls.trusting(folder.resolve("ca.pem")))
                .requestTimeout(timeout);
    }

    private NamespaceManager as(String user, Duration timeout) {
        return builder(timeout)
                .credentials(Credentials.password(user, "password of " + user))
                .connect(cluster.endpoints());
    }

    private static long token(NamespaceManager client) throws InterruptedException {
        try (LeaseContext lease = client.namespace("locks").lease("/a").acquire()) {
            return lease.token().value();
        }
    }
}
