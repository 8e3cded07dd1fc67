package io.whatnot.node.cluster;

import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.Patience;
import io.whatnot.core.testing.TestResources;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.GrpcWire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of processes on loopback, to be killed, paused and started again. Its election time-out is long unless a
 * setting says otherwise, but its first election begins at once.
 */
public final class ProcessCluster implements AutoCloseable {
    /** A setting that gives each node a port for etcd's clients. */
    public static final String WITH_ETCD = "--listen.etcd";

    /** The product's default, for tests that wait for the election time-out, and for measurements. */
    public static final String SHORT_ELECTIONS = "--raft.electionTimeoutMillis=1000";

    private final Path folder;
    private final List<String> clients = new ArrayList<>();
    private final List<String> rafts = new ArrayList<>();
    private final List<String> etcds = new ArrayList<>();
    private final List<String> settings;
    /** For the JVM of each node. */
    private final List<String> flags;

    private final List<NodeProcess> processes = new ArrayList<>();
    private final GrpcWire wire = Wires.plain();

    private ProcessCluster(Path folder, String host, int size, List<String> flags, List<String> settings)
            throws IOException {
        this.folder = folder;
        this.settings = settings;
        this.flags = flags;
        List<String> endpoints = FreePorts.endpoints(host, 2 * size);
        for (int i = 0; i < size; i++) {
            clients.add(endpoints.get(2 * i));
            rafts.add(endpoints.get(2 * i + 1));
        }
        if (settings.contains(WITH_ETCD)) {
            etcds.addAll(FreePorts.endpoints(host, size));
        }
    }

    /** Starts that many, with those flags besides what they need, and waits until one leads. */
    static ProcessCluster start(Path folder, int size, String... settings) throws IOException {
        return start(folder, size, List.of(), settings);
    }

    /** The same with flags for the JVMs. */
    public static ProcessCluster start(Path folder, int size, List<String> flags, String... settings)
            throws IOException {
        return start("127.0.0.1", folder, size, flags, settings);
    }

    /** The same with all nodes at another address of this machine. */
    static ProcessCluster startAt(String host, Path folder, int size, String... settings) throws IOException {
        return start(host, folder, size, List.of(), settings);
    }

    private static ProcessCluster start(String host, Path folder, int size, List<String> flags, String... settings)
            throws IOException {
        ProcessCluster cluster = new ProcessCluster(folder, host, size, flags, List.of(settings));
        Files.createDirectories(folder);
        TestResources.started(cluster);
        for (int i = 0; i < size; i++) {
            cluster.processes.add(cluster.start(i));
        }
        cluster.awaitLeader();
        return cluster;
    }

    private Path log(int node) {
        return folder.resolve("n" + (node + 1) + ".log");
    }

    /** What a node is started with. */
    List<String> arguments(int node, String... more) {
        String nodes = IntStream.range(0, clients.size())
                .mapToObj(i -> "n" + (i + 1) + "=" + clients.get(i) + "/" + rafts.get(i))
                .collect(Collectors.joining(","));
        return Stream.of(
                        List.of(
                                "--cluster=test",
                                "--node=n" + (node + 1),
                                "--data=" + folder.resolve("n" + (node + 1)),
                                "--nodes=" + nodes),
                        unlessSet("--raft.log=", ClusterLog.ON_DISK ? "rocksdb" : "memory"),
                        unlessSet("--raft.electionTimeoutMillis=", Patience.ELECTION_MILLIS),
                        settings,
                        Arrays.asList(more))
                .flatMap(List::stream)
                .map(setting -> setting.equals(WITH_ETCD) ? setting + "=" + etcds.get(node) : setting)
                .toList();
    }

    private List<String> unlessSet(String flag, Object value) {
        return settings.stream().anyMatch(setting -> setting.startsWith(flag)) ? List.of() : List.of(flag + value);
    }

    private NodeProcess start(int node, String... more) throws IOException {
        return NodeProcess.start(log(node), NodeProcess.class, flags, arguments(node, more));
    }

    /** Starts a node whose process has ended. */
    public void restart(int node, String... more) throws IOException {
        restart(node, flags, more);
    }

    /** The same with other flags for its JVM. */
    void restart(int node, List<String> otherFlags, String... more) throws IOException {
        if (node(node).isAlive()) {
            throw new IllegalStateException("node " + node + " runs");
        }
        processes.set(node, NodeProcess.start(log(node), NodeProcess.class, otherFlags, arguments(node, more)));
    }

    /** Kills all nodes that run, before any could tell another (SIGKILL). */
    void killAll() throws InterruptedException {
        processes.forEach(NodeProcess::beginKill);
        for (NodeProcess process : processes) {
            process.kill();
        }
    }

    /** Starts all nodes, whose processes have ended. */
    void restartAll() throws IOException {
        for (int node = 0; node < processes.size(); node++) {
            restart(node);
        }
    }

    public NodeProcess node(int node) {
        return processes.get(node);
    }

    public String endpoint(int node) {
        return clients.get(node);
    }

    public String etcdEndpoint(int node) {
        return etcds.get(node);
    }

    String raftEndpoint(int node) {
        return rafts.get(node);
    }

    public Path data(int node) {
        return folder.resolve("n" + (node + 1));
    }

    NamespaceManager connect(String name) {
        return NamespaceManager.builder().name(name).cluster("test").connect(String.join(",", clients));
    }

    NamespaceManager connect(String name, int node) {
        return NamespaceManager.builder().name(name).cluster("test").connect(clients.get(node));
    }

    /** What a node says of itself; nothing if it does not answer. */
    Optional<V1.StatusReply> status(int node) {
        try {
            return Optional.of(wire.status(clients.get(node)).get(2, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }

    /** A node's role, or "silent". */
    String role(int node) {
        return status(node).map(V1.StatusReply::getRole).orElse("silent");
    }

    /** What a node has counted under that name since it started. */
    long counter(int node, String name) {
        return status(node).map(status -> status.getCountersOrDefault(name, 0)).orElse(0L);
    }

    /** The node that leads, once exactly one of these says it does and takes requests, and all others of them follow. */
    int awaitLeader(int... among) {
        int[] leader = new int[1];
        try {
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> {
                        int leaders = 0;
                        for (int node : among) {
                            Optional<V1.StatusReply> status = status(node);
                            if (node == among[0]
                                    && status.filter(FirstElection::isDue).isPresent()) {
                                node(node).tell(rafts.get(node));
                            }
                            String role = status.map(V1.StatusReply::getRole).orElse("silent");
                            if (role.equals("leader")
                                    && status.get().getLeader().getHere()) {
                                leaders++;
                                leader[0] = node;
                            } else if (!role.equals("follower")) {
                                return false;
                            }
                        }
                        return leaders == 1;
                    });
        } catch (org.awaitility.core.ConditionTimeoutException e) {
            throw new AssertionError("nobody leads all the others; " + outputs(), e);
        }
        return leader[0];
    }

    public int awaitLeader() {
        return awaitLeader(IntStream.range(0, processes.size()).toArray());
    }

    /** Waits until that node has applied all that another has, which rests. */
    void awaitCaughtUp(int node, int with) {
        await().until(() -> {
            Optional<V1.StatusReply> one = status(node);
            Optional<V1.StatusReply> other = status(with);
            return one.isPresent()
                    && other.isPresent()
                    && one.get().getAppliedIndex() >= other.get().getAppliedIndex();
        });
    }

    /** Everything that the nodes printed, for the message of a failure. */
    String outputs() {
        return IntStream.range(0, processes.size())
                .mapToObj(i -> "n" + (i + 1) + " printed:\n" + processes.get(i).output())
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        wire.close();
        processes.forEach(NodeProcess::close);
        TestResources.closed(this);
    }
}
