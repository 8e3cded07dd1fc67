package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three processes that begin with the jars of a release. Each can restart with other jars. They compare their states often. */
final class UpgradedCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final int SNAPSHOT_ENTRIES = 500;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String LOG_DIGESTS = "-Dorg.slf4j.simpleLogger.log.io.whatnot.node.raft.ReplicaDigests=debug";

    private final ProcessCluster processes;
    private final Jars[] jars = new Jars[NODES];

    private UpgradedCluster(ProcessCluster processes, Jars first) {
        this.processes = processes;
        Arrays.fill(jars, first);
    }

    /** Returns when the cluster is at the newest feature level of the release. */
    static UpgradedCluster start(Path folder, Release release, String log) throws IOException {
        long level = StateReport.number(Files.readAllLines(release.recorded("memory.report")), "level");
        List<String> settings = new ArrayList<>(List.of(
                ProcessCluster.SHORT_ELECTIONS,
                "--raft.log=" + log,
                "--raft.digestEntries=100",
                "--raft.snapshotEntries=" + SNAPSHOT_ENTRIES));
        settings.add(ProcessCluster.WITH_ETCD);
        ProcessCluster processes =
                ProcessCluster.start(folder, NODES, release.jars().nodeFlags(), settings.toArray(String[]::new));
        UpgradedCluster cluster = new UpgradedCluster(processes, release.jars());
        cluster.awaitLevel(level);
        return cluster;
    }

    /** A client whose session and requests outlast every restart. */
    NamespaceManager connect(String name) {
        return NamespaceManager.builder()
                .name(name)
                .sessionTtl(Duration.ofMinutes(10))
                .requestTimeout(PATIENCE)
                .connect(IntStream.range(0, NODES).mapToObj(processes::endpoint).collect(Collectors.joining(",")));
    }

    /** At the port for etcd's clients of each node, takes a lock of etcd's, and finds its key at the next node. */
    void useEtcdPorts() {
        for (int node = 0; node < NODES; node++) {
            try (EtcdCaller here = etcd(node);
                    EtcdCaller next = etcd((node + 1) % NODES)) {
                await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                    ByteString name = ByteString.copyFromUtf8("lock " + System.nanoTime());
                    LockResponse lock = here.begin(
                                    "v3lockpb.Lock/Lock",
                                    LockRequest.newBuilder().setName(name),
                                    LockResponse.getDefaultInstance())
                            .get();
                    assertThat(new SampleKeys(next).keys())
                            .extracting(KeyValue::getKey)
                            .contains(lock.getKey());
                });
            }
        }
    }

    private EtcdCaller etcd(int node) {
        return new EtcdCaller(processes.etcdEndpoint(node), InsecureChannelCredentials.create());
    }

    void stop(int node) throws IOException, InterruptedException {
        assertNodeIsHealthy(node);
        assertThat(processes.node(node).terminate())
                .as("the exit code of %s", name(node))
                .isZero();
    }

    NodeProcess start(int node, Jars version) throws IOException {
        jars[node] = version;
        List<String> flags = new ArrayList<>(version.nodeFlags());
        flags.add(LOG_DIGESTS);
        processes.restart(node, flags);
        return processes.node(node);
    }

    /** One step of a rolling upgrade, or of the way back. */
    void restart(int node, Jars version) throws IOException, InterruptedException {
        stop(node);
        start(node, version);
        awaitLeader();
    }

    /** Waits until one node leads and all others follow it. */
    int awaitLeader() {
        awaitForEachNode(node -> assertThat(processes.role(node)).as(name(node)).isIn("follower", "leader"));
        return processes.awaitLeader();
    }

    void awaitLevel(long level) {
        awaitForEachNode(node -> assertThat((long) status(node).getFeatureLevel())
                .as("the feature level of %s", name(node))
                .isEqualTo(level));
    }

    /** Has the cluster keep refusals of many kinds, and writes until each node is due for a snapshot with them. */
    void storeRefusalsInSnapshots(NamespaceManager client) throws Exception {
        int leader = awaitLeader();
        RefusedRequests.sendTo(processes.endpoint(leader)).close();
        for (int entry = 0; entry < SNAPSHOT_ENTRIES; entry++) {
            client.namespace("filler").put("/", Value.of("again"));
        }
    }

    /**
     * Makes this node the leader, and has it refuse requests of many kinds. Then waits until each of today's nodes has
     * found its state, which contains these refusals, equal to that of both other nodes. Starts again after an election.
     * The caller must keep the cluster writing.
     */
    void compareStatesUnder(int leader, NamespaceManager operator) throws Exception {
        long term;
        do {
            makeLeader(leader, operator);
            term = status(leader).getTerm();
            try (RefusedRequests refusals = RefusedRequests.sendTo(processes.endpoint(leader))) {
                long refusedAt = status(leader).getAppliedIndex();
                awaitForEachNode(node -> {
                    if (jars[node].equals(Jars.TODAY)) {
                        assertCompared(node, (node + 1) % NODES, refusedAt);
                        assertCompared(node, (node + 2) % NODES, refusedAt);
                    }
                });
                refusals.assertStillKept();
            }
        } while (awaitLeader() != leader || status(leader).getTerm() != term);
    }

    private void makeLeader(int node, NamespaceManager operator) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(WhatnotException.class)
                .until(() -> {
                    if (processes.awaitLeader() != node) {
                        operator.admin().transferLeadership("n" + (node + 1));
                    }
                    return processes.awaitLeader() == node;
                });
    }

    private void assertCompared(int node, int other, long index) {
        Pattern equal = Pattern.compile("(?m)after entry (\\d+), the state of this node equals that of "
                + Pattern.quote(processes.raftEndpoint(other)) + "$");
        long last = equal.matcher(processes.node(node).output())
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .max()
                .orElse(0);
        assertThat(last)
                .as("the last entry after which %s found its state equal to that of %s", name(node), name(other))
                .isGreaterThanOrEqualTo(index);
    }

    /** Ends at once if a node stops or differs. */
    private void awaitForEachNode(IntConsumer assertion) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .failFast(this::assertHealthy)
                .untilAsserted(() -> IntStream.range(0, NODES).forEach(assertion));
    }

    /** Checks that all nodes run, and that none has ever logged that its state differs. */
    void assertHealthy() {
        IntStream.range(0, NODES).forEach(this::assertNodeIsHealthy);
    }

    private void assertNodeIsHealthy(int node) {
        NodeProcess process = processes.node(node);
        assertThat(process.output().lines().filter(line -> line.contains("differs")))
                .as("the differences that %s has logged", name(node))
                .isEmpty();
        assertThat(process.isAlive())
                .withFailMessage(() -> name(node) + " has stopped:\n" + process.output())
                .isTrue();
    }

    private V1.StatusReply status(int node) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> processes.status(node), Optional::isPresent)
                .orElseThrow();
    }

    private String name(int node) {
        return "n" + (node + 1) + " (" + jars[node] + ")";
    }

    @Override
    public void close() {
        processes.close();
    }
}
