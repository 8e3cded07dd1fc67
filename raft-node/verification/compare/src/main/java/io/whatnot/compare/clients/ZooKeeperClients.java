package io.whatnot.compare.clients;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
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
 * ZooKeeper. A lock that is mostly free is one ephemeral node, which needs the fewest requests. A contended lock is Curator's
 * {@link InterProcessMutex}, whose release wakes only the next worker. Each watcher has its own session.
 */
public final class ZooKeeperClients implements Clients {
    private static final int SESSION_MILLIS = 30_000;

    private final List<String> addresses;
    private final Connections connections;
    private final int leader;
    private final List<CuratorFramework> curators = new ArrayList<>();
    private final List<ZooKeeper> clients = new ArrayList<>();

    public ZooKeeperClients(List<String> addresses, int count, Connections connections) throws Exception {
        this.addresses = addresses;
        this.connections = connections;
        leader = await("a leader of ZooKeeper")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::findLeader, node -> node >= 0);
        for (int i = 0; i < count; i++) {
            CuratorFramework curator = connections.add(CuratorFrameworkFactory.builder()
                    .connectString(address(i))
                    .ensembleTracker(false)
                    .sessionTimeoutMs(SESSION_MILLIS)
                    .retryPolicy(new RetryOneTime(100))
                    .build());
            curator.start();
            curator.blockUntilConnected();
            curators.add(curator);
            clients.add(curator.getZookeeperClient().getZooKeeper());
        }
    }

    private int findLeader() throws Exception {
        for (int node = 0; node < NODES; node++) {
            URI address = URI.create("//" + addresses.get(node));
            if (FourLetterWordMain.send4LetterWord(address.getHost(), address.getPort(), "srvr")
                    .contains("Mode: leader")) {
                return node;
            }
        }
        return -1;
    }

    private String address(int client) {
        return addresses.get((leader + client) % NODES);
    }

    @Override
    public Mutex mutex(int client, String path) {
        return (worker, body) -> lock(clients.get(client), path).thenCompose(locked -> {
            body.run();
            CompletableFuture<Boolean> deleted = new CompletableFuture<>();
            clients.get(client).delete(path, -1, (code, same, context) -> complete(deleted, code), null);
            return deleted;
        });
    }

    private static CompletableFuture<Boolean> lock(ZooKeeper client, String path) {
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        tryLock(client, path, locked);
        return locked;
    }

    private static void tryLock(ZooKeeper client, String path, CompletableFuture<Boolean> locked) {
        client.create(
                path,
                new byte[0],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.EPHEMERAL,
                (code, same, context, name) -> {
                    if (code == Code.NODEEXISTS.intValue()) {
                        whenGone(client, path).thenRun(() -> tryLock(client, path, locked));
                    } else {
                        complete(locked, code);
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
    public Mutex.Blocking contendedMutex(int client, String path) {
        InterProcessMutex mutex = new InterProcessMutex(curators.get(client), path);
        return body -> {
            mutex.acquire();
            try {
                body.run();
            } finally {
                mutex.release();
            }
        };
    }

    @Override
    public void createFolder(String path) {
        create(0, path).join();
    }

    @Override
    public CompletableFuture<?> create(int client, String path) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        clients.get(client)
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
    public CompletableFuture<?> overwrite(int client, String path) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        clients.get(client)
                .setData(path, new byte[VALUE_BYTES], -1, (code, same, context, stat) -> complete(done, code), null);
        return done;
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        CompletableFuture<Integer> read = new CompletableFuture<>();
        clients.get(client).sync(path, (code, same, context) -> complete(synced, code), null);
        clients.get(client)
                .getData(
                        path,
                        false,
                        (code, same, context, data, stat) -> read.complete(data == null ? -1 : data.length),
                        null);
        return synced.thenCompose(done -> read);
    }

    @Override
    public void watch(int watcher, String folder, Consumer<String> onPath) throws Exception {
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        ZooKeeper client = connections.add(new ZooKeeper(address(1 + watcher), SESSION_MILLIS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.complete(true);
            }
        }));
        connected.get(1, TimeUnit.MINUTES);
        client.addWatch(
                folder,
                event -> {
                    if (event.getType() == EventType.NodeCreated) {
                        onPath.accept(event.getPath());
                    }
                },
                AddWatchMode.PERSISTENT_RECURSIVE);
    }

    private static void complete(CompletableFuture<Boolean> done, int code) {
        if (code == Code.OK.intValue()) {
            done.complete(true);
        } else {
            done.completeExceptionally(KeeperException.create(Code.get(code)));
        }
    }
}
