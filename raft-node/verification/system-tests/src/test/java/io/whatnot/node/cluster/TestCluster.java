package io.whatnot.node.cluster;

import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.Patience;
import io.whatnot.core.testing.TestResources;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.node.WhatnotNode;
import io.whatnot.node.config.NodeConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of nodes in this JVM, with real JRaft and gRPC between them. Its election time-out is long, but {@link
 * #awaitLeader} begins its first election at once.
 */
final class TestCluster implements AutoCloseable {
    /** After so many entries the nodes compare their states. */
    static final int DIGEST_ENTRIES = 100;

    private final Path folder;
    private final List<NodeConfig.Member> members = new ArrayList<>();
    private final @Nullable WhatnotNode[] nodes;
    private final long snapshotEntries;
    private final int founders;
    private final long autopilotDeadMillis;
    /** Where nodes that are started from now on keep their log. */
    private boolean logOnDisk = ClusterLog.ON_DISK;

    private boolean fresh;
    private int electionMillis = Patience.ELECTION_MILLIS;
    private int firstLeader;
    private UnaryOperator<String> listening = UnaryOperator.identity();
    private NodeConfig.@Nullable Tls tls;
    private @Nullable ClusterSecret secret;
    /** Where each node serves HTTP, or null. */
    private List<@Nullable String> http;

    private @Nullable List<String> etcd;

    private NodeConfig.@Nullable Access access;
    /** Why each node could not go on. */
    private final List<Queue<String>> fatal = new ArrayList<>();

    private TestCluster(Path folder, int size, long snapshotEntries) throws IOException {
        this(folder, size, size, snapshotEntries, 0);
    }

    private TestCluster(Path folder, int founders, int size, long snapshotEntries, long autopilotDeadMillis)
            throws IOException {
        this(folder, founders, FreePorts.endpoints(2 * size), snapshotEntries, autopilotDeadMillis);
    }

    /**
     * @param endpoints two of each node: for clients, and for nodes
     */
    private TestCluster(
            Path folder, int founders, List<String> endpoints, long snapshotEntries, long autopilotDeadMillis) {
        int size = endpoints.size() / 2;
        this.founders = founders;
        this.autopilotDeadMillis = autopilotDeadMillis;
        this.folder = folder;
        this.nodes = new @Nullable WhatnotNode[size];
        this.snapshotEntries = snapshotEntries;
        this.http = new ArrayList<>(Collections.nCopies(size, null));
        for (int i = 0; i < size; i++) {
            fatal.add(new ConcurrentLinkedQueue<>());
            members.add(new NodeConfig.Member("n" + (i + 1), endpoints.get(2 * i), endpoints.get(2 * i + 1)));
        }
    }

    static TestCluster start(Path folder, int size) throws IOException {
        return start(folder, size, 100_000);
    }

    /** Founded by so many nodes, and with others that have not been started, and will want to join. */
    static TestCluster startToGrow(Path folder, int founders, int size, long autopilotDeadMillis) throws IOException {
        return startToGrow(folder, founders, size, autopilotDeadMillis, ClusterLog.ON_DISK);
    }

    /** The same, with logs that are on disk, or are not, however the other tests are run. */
    static TestCluster startToGrow(Path folder, int founders, int size, long autopilotDeadMillis, boolean logOnDisk)
            throws IOException {
        TestCluster cluster = new TestCluster(folder, founders, size, 1_000, autopilotDeadMillis);
        cluster.logOnDisk(logOnDisk);
        for (int i = 0; i < founders; i++) {
            cluster.start(i);
        }
        cluster.awaitLeader();
        return cluster;
    }

    /** A cluster whose founders are to be started, with others that will want to join, at these endpoints. */
    static TestCluster at(Path folder, int founders, List<String> endpoints) {
        return new TestCluster(folder, founders, endpoints, 1_000, 0);
    }

    /** A cluster of which no node runs yet. */
    static TestCluster of(Path folder, int size) throws IOException {
        return new TestCluster(folder, size, 100_000);
    }

    static TestCluster start(Path folder, int size, long snapshotEntries) throws IOException {
        TestCluster cluster = new TestCluster(folder, size, snapshotEntries);
        cluster.startAll();
        return cluster;
    }

    /** A cluster of which no node runs yet. */
    static TestCluster of(Path folder, int size, long snapshotEntries) throws IOException {
        return new TestCluster(folder, size, snapshotEntries);
    }

    /** Starts all nodes, and waits until one leads. */
    void startAll() throws IOException {
        for (int i = 0; i < nodes.length; i++) {
            start(i);
        }
        awaitLeader();
    }

    void start(int node) throws IOException {
        start(node, FeatureLevel.NEWEST);
    }

    /** Starts a node that is as older software is, which supports feature levels up to that one. */
    void start(int node, int levelMax) throws IOException {
        TestResources.started(this);
        nodes[node] = WhatnotNode.start(config(node), fatal.get(node)::add, levelMax);
    }

    /** Starts a node as one that joins, whatever it was before. */
    void startJoining(int node) throws IOException {
        TestResources.started(this);
        nodes[node] = WhatnotNode.start(config(node, true), fatal.get(node)::add);
    }

    NodeConfig config(int node) {
        return config(node, founders <= node);
    }

    private NodeConfig config(int node, boolean join) {
        NodeConfig.Member self = members.get(node);
        return new NodeConfig(
                "test",
                self.id(),
                folder.resolve(self.id()),
                listening.apply(self.client()),
                listening.apply(self.raft()),
                http.get(node),
                known(node),
                tls,
                secret,
                access,
                10_000,
                false,
                electionMillis,
                200,
                snapshotEntries,
                64 << 20,
                256 << 20,
                logOnDisk,
                DIGEST_ENTRIES,
                autopilotDeadMillis,
                null,
                fresh,
                join,
                etcd == null ? null : etcdOf(etcd.get(node)));
    }

    private NodeConfig.Etcd etcdOf(String address) {
        return new NodeConfig.Etcd(address, (tls == null ? "http://" : "https://") + address, "etcd");
    }

    /** Of a founder the founders; of one that joins the first of them, and itself. */
    private List<NodeConfig.Member> known(int node) {
        return node < founders ? members.subList(0, founders) : List.of(members.get(0), members.get(node));
    }

    /** Whether nodes that are started from now on have the flag {@code --fresh}. */
    void fresh(boolean flag) {
        fresh = flag;
    }

    /** Where nodes that are started from now on keep their log. */
    void logOnDisk(boolean onDisk) {
        logOnDisk = onDisk;
    }

    /** How the connections of nodes are encrypted that are started from now on; null: not at all. */
    void tls(NodeConfig.@Nullable Tls tls) {
        this.tls = tls;
    }

    /** The secret of the nodes that are started from now on. */
    void secret(@Nullable ClusterSecret secret) {
        this.secret = secret;
    }

    /** Who may do what at nodes that are started from now on; null: everybody everything. */
    void access(NodeConfig.@Nullable Access access) {
        this.access = access;
    }

    /** Puts a proxy at each endpoint of each node. Call it before a node starts. */
    void behind(FaultyProxy proxy) throws IOException {
        Map<String, String> targets = new HashMap<>();
        for (NodeConfig.Member member : members) {
            for (String endpoint : List.of(member.client(), member.raft())) {
                String target = FreePorts.endpoint();
                targets.put(endpoint, target);
                proxy.forward(endpoint, target);
            }
        }
        listening = endpoint -> Objects.requireNonNull(targets.get(endpoint));
    }

    /** Has nodes that are started from now on serve HTTP at these addresses. */
    void http(List<String> addresses) {
        http = List.copyOf(addresses);
    }

    /** Where nodes that are started from now on listen for etcd's clients. */
    void etcd(List<String> addresses) {
        etcd = List.copyOf(addresses);
    }

    /** The election timeout of nodes that are started from now on. A leader sends five heartbeats in that time. */
    void electionTimeout(int millis) {
        electionMillis = millis;
    }

    /** For tests that wait for the election time-out: after a restart, or without a majority. */
    void shortElections() {
        electionTimeout(1_000);
    }

    /** The node that stands in the first election. */
    void firstLeader(int node) {
        firstLeader = node;
    }

    /** Stops a node in good order; its memory is gone if its log is not on disk, its metadata is not. */
    void stop(int node) {
        node(node).close();
        nodes[node] = null;
    }

    /** Where a node that does not run keeps what it knows of votes. */
    Path metadata(int node) {
        return folder.resolve(members.get(node).id()).resolve("raft-metadata");
    }

    /** The folder of a node's own. */
    Path data(int node) {
        return folder.resolve(members.get(node).id());
    }

    /** All that a node, which is stopped, has on disk is gone. */
    void emptyDisk(int node) throws IOException {
        try (Stream<Path> all = Files.walk(data(node))) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Why a node could not go on, as often as it said so. */
    List<String> fatal(int node) {
        return List.copyOf(fatal.get(node));
    }

    WhatnotNode node(int node) {
        return Objects.requireNonNull(nodes[node]);
    }

    int size() {
        return nodes.length;
    }

    List<WhatnotNode> running() {
        return Arrays.stream(nodes).filter(Objects::nonNull).collect(Collectors.toList());
    }

    String endpoints() {
        return members.stream().map(NodeConfig.Member::client).collect(Collectors.joining(","));
    }

    String raft(int node) {
        return members.get(node).raft();
    }

    String endpoint(int node) {
        return members.get(node).client();
    }

    NamespaceManager connect(String name) {
        return NamespaceManager.builder().name(name).cluster("test").connect(endpoints());
    }

    /** The node that leads, once one does and all the others that run follow it. */
    int awaitLeader() {
        int[] leader = new int[1];
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(25)).until(() -> {
            WhatnotNode candidate = nodes[firstLeader];
            if (candidate != null && FirstElection.isDue(candidate.status())) {
                FirstElection.begin(raft(firstLeader));
            }
            List<String> roles =
                    running().stream().map(node -> node.status().getRole()).toList();
            leader[0] = -1;
            for (int i = 0; i < nodes.length; i++) {
                WhatnotNode node = nodes[i];
                if (node != null
                        && node.status().getRole().equals("leader")
                        && node.status().getLeader().getHere()) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0
                    && roles.stream().filter("leader"::equals).count() == 1
                    && roles.stream()
                            .allMatch(role -> List.of("leader", "follower", "learner", "joining")
                                    .contains(role));
        });
        return leader[0];
    }

    /** Waits until all nodes that run have applied the same, and shows that they have the same state, to the byte. */
    void awaitSameState() {
        await().untilAsserted(() -> {
            List<byte[]> images =
                    running().stream().map(node -> image(node)).distinct().toList();
            for (byte[] image : images) {
                if (!Arrays.equals(image, images.get(0))) {
                    throw new AssertionError("the replicas differ");
                }
            }
        });
    }

    /** Waits until all nodes that run know a namespace. */
    void awaitNamespace(String namespace) {
        await().until(() -> running().stream()
                .allMatch(node -> node.engine().state().elements().namespaces().contains(namespace)));
    }

    private static byte[] image(WhatnotNode node) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            ImageWriter.write(node.engine().state(), out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    @Override
    public void close() {
        stopAll();
        TestResources.closed(this);
    }

    void stopAll() {
        for (int i = 0; i < nodes.length; i++) {
            if (nodes[i] != null) {
                stop(i);
            }
        }
    }
}
