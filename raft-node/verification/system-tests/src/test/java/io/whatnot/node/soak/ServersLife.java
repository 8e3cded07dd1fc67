package io.whatnot.node.soak;

import io.whatnot.client.NamespaceManager;
import io.whatnot.node.cluster.NodeProcess;
import io.whatnot.node.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers, two of which restart; a client that stays and one that is replaced; and etcd's clients at the first server. */
final class ServersLife implements Life {
    private static final int SERVERS = 3;

    /** Less than by default, so that it is full after the first third of a run, also on a slow machine. */
    private static final long KEY_HISTORY_BYTES = 4 << 20;

    private final Path folder;
    private final ProcessCluster cluster;
    private final Deployment others = new Deployment(number -> client("client-" + number));
    private final List<NodeProcess> steady = new ArrayList<>();

    ServersLife(Path folder) throws IOException {
        this.folder = folder;
        List<String> flags = new ArrayList<>(Probe.FLAGS);
        flags.add("-Dio.netty.allocator.type=pooled"); // as in the launcher
        cluster = ProcessCluster.start(
                folder,
                SERVERS,
                flags,
                ProcessCluster.SHORT_ELECTIONS,
                ProcessCluster.WITH_ETCD,
                "--raft.snapshotEntries=" + Application.SNAPSHOT_ENTRIES);
    }

    private NodeProcess client(String name) throws IOException {
        String endpoints =
                IntStream.range(0, SERVERS).mapToObj(cluster::endpoint).collect(Collectors.joining(","));
        return Application.start(folder, name, folder.resolve("tmp-clients"), "client", endpoints);
    }

    @Override
    public List<Probe> begin() throws IOException, InterruptedException {
        steady.add(client("client"));
        try (NamespaceManager operator = NamespaceManager.connect(cluster.endpoint(0))) {
            operator.admin().changeSettings(Map.of("keyHistoryBytesMax", KEY_HISTORY_BYTES));
        }
        steady.add(
                Application.start(folder, "etcd-client", folder.resolve("tmp-etcd"), "etcd", cluster.etcdEndpoint(0)));
        others.add();
        return List.of(
                new Probe("server", cluster.node(0), folder, cluster.data(0)),
                new Probe("client", steady.get(0), folder, folder.resolve("tmp-clients")),
                new Probe("etcd-client", steady.get(1), folder, folder.resolve("tmp-etcd")));
    }

    @Override
    public void update() throws IOException, InterruptedException {
        for (int node = 1; node < SERVERS; node++) {
            cluster.awaitLeader();
            cluster.node(node).terminate();
            cluster.restart(node);
        }
        cluster.awaitLeader();
        others.update();
    }

    @Override
    public void crash() throws IOException, InterruptedException {
        int node = Math.max(1, cluster.awaitLeader());
        cluster.node(node).kill();
        others.crash();
        cluster.restart(node);
        cluster.awaitLeader();
    }

    @Override
    public void pause() throws IOException, InterruptedException {
        Life.pause(cluster.node(0), PAUSE_MILLIS);
    }

    @Override
    public void close() {
        others.close();
        steady.forEach(NodeProcess::close);
        cluster.close();
    }
}
