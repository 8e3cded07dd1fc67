package io.whatnot.cli.bench;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;

/**
 * ZooKeeper with its defaults, so it syncs its log to its folder, which scripts/compare puts in memory. It has one client at each node; that of worker 0 is at a follower, like most clients of ZooKeeper.
 * A lock is one ephemeral node, which is the fastest way
 * without contention; with contention, each release wakes all waiters. Each watcher has its own session. The servers end with this process.
 */
final class ComparedZooKeeper implements ComparedSystem {
    private static final String HOST = "127.0.0.1";
    private static final int SESSION_MILLIS = 30_000;

    /** The ports of all servers for clients, then for replication, then for elections. */
    private final List<Integer> ports = freePorts(3 * NODES);

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final int leader;

    ComparedZooKeeper(Path folder) throws Exception {
        for (int node = 0; node < NODES; node++) {
            start(node, Files.createDirectories(folder.resolve("zookeeper" + node)));
        }
        leader = await("a leader of ZooKeeper")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::findLeader, node -> node >= 0);
        for (int i = 0; i < NODES; i++) {
            clients.add(connect(leader + 1 + i));
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        if (count == 0) {
            return new ArrayList<>();
        }
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Integer> others = freePorts(count - 1);
            others.add(socket.getLocalPort());
            return others;
        }
    }

    private void start(int node, Path data) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "dataDir=" + data,
                "clientPortAddress=" + HOST,
                "clientPort=" + ports.get(node),
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxClientCnxns=0",
                "admin.enableServer=false"));
        for (int i = 0; i < NODES; i++) {
            settings.add(
                    "server." + (i + 1) + "=" + HOST + ":" + ports.get(NODES + i) + ":" + ports.get(2 * NODES + i));
        }
        Files.writeString(data.resolve("myid"), Integer.toString(node + 1));
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                        Files.write(data.resolve("zoo.cfg"), settings).toString())
                .redirectErrorStream(true)
                .redirectOutput(data.resolve("log").toFile())
                .start();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> server.destroyForcibly().onExit().join()));
    }

    private int findLeader() throws Exception {
        for (int node = 0; node < NODES; node++) {
            if (FourLetterWordMain.send4LetterWord(HOST, ports.get(node), "srvr")
                    .contains("Mode: leader")) {
                return node;
            }
        }
        return -1;
    }

    private ZooKeeper connect(int node) throws Exception {
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        ZooKeeper client = new ZooKeeper(HOST + ":" + ports.get(node % NODES), SESSION_MILLIS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.complete(true);
            }
        });
        connected.get(1, TimeUnit.MINUTES);
        return client;
    }

    private ZooKeeper of(int worker) {
        return clients.get(worker % NODES);
    }

    private static void complete(CompletableFuture<Boolean> done, int code) {
        if (code == Code.OK.intValue()) {
            done.complete(true);
        } else {
            done.completeExceptionally(KeeperException.create(Code.get(code)));
        }
    }

    @Override
    public CompletableFuture<?> lockAndRelease(int worker, String path) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        tryLock(of(worker), path, done);
        return done;
    }

    private static void tryLock(ZooKeeper client, String path, CompletableFuture<Boolean> done) {
        client.create(
                path,
                new byte[0],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.EPHEMERAL,
                (code, same, context, name) -> {
                    switch (Code.get(code)) {
                        case OK -> client.delete(path, -1, (deleted, at, unused) -> complete(done, deleted), null);
                        case NODEEXISTS -> whenGone(client, path).thenRun(() -> tryLock(client, path, done));
                        default -> complete(done, code);
                    }
                },
                null);
    }

    private static CompletableFuture<?> whenGone(ZooKeeper client, String path) {
        CompletableFuture<Boolean> gone = new CompletableFuture<>();
        client.exists(
                path,
                event -> gone.complete(true),
                (code, same, context, stat) -> {
                    if (stat == null) {
                        gone.complete(true);
                    }
                },
                null);
        return gone;
    }

    @Override
    public CompletableFuture<?> create(int worker, String path) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        of(worker)
                .create(
                        path,
                        new byte[VALUE_BYTES],
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, same, context, name) -> complete(done, code),
                        null);
        return done;
    }

    @Override
    public CompletableFuture<?> get(int worker, String path) {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        of(worker).sync(path, (code, same, context) -> complete(synced, code), null);
        of(worker).getData(path, false, (code, same, context, data, stat) -> complete(read, code), null);
        return CompletableFuture.allOf(synced, read);
    }

    @Override
    public void watch(int watcher, String folder, Consumer<String> onPath) throws Exception {
        connect(leader + 1 + watcher)
                .addWatch(
                        folder,
                        event -> {
                            if (event.getType() == EventType.NodeCreated) {
                                onPath.accept(event.getPath());
                            }
                        },
                        AddWatchMode.PERSISTENT_RECURSIVE);
    }
}
