package io.whatnot.compare.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.WatchOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** etcd through jetcd. A lock is one of etcd's lock service. All watchers at a node share a client. */
public final class EtcdClients implements Clients {
    /** Longer than the whole comparison, so no lease needs to be renewed. */
    private static final long LEASE_SECONDS = 3_600;

    private static final ByteSequence VALUE = ByteSequence.from(new byte[VALUE_BYTES]);

    private final Connections connections;
    private final List<String> urls;
    private final int leader;
    private final List<Client> clients = new ArrayList<>();
    private final List<Client> watchers = new ArrayList<>();

    /** A lease is the owner of a lock. So each worker gets one, and keeps it. */
    private final Map<Integer, CompletableFuture<Long>> leases = new ConcurrentHashMap<>();

    public EtcdClients(List<String> addresses, int count, Connections connections) {
        this.connections = connections;
        urls = addresses.stream().map(address -> "http://" + address).toList();
        leader = await("a leader of etcd")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(this::findLeader, node -> node >= 0);
        for (int i = 0; i < count; i++) {
            clients.add(connect(i));
        }
    }

    private int findLeader() throws Exception {
        try (Client client = Client.builder().endpoints(urls.get(0)).build()) {
            for (int node = 0; node < NODES; node++) {
                StatusResponse status = client.getMaintenanceClient()
                        .statusMember(urls.get(node))
                        .get(10, TimeUnit.SECONDS);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return node;
                }
            }
        }
        return -1;
    }

    private Client connect(int client) {
        return connections.add(
                Client.builder().endpoints(urls.get((leader + client) % NODES)).build());
    }

    @Override
    public Mutex mutex(int client, String path) {
        Lock locks = clients.get(client).getLockClient();
        ByteSequence name = ByteSequence.from(path, UTF_8);
        return (worker, body) -> lease(client, worker)
                .thenCompose(lease -> locks.lock(name, lease))
                .thenCompose(held -> {
                    body.run();
                    return locks.unlock(held.getKey());
                });
    }

    private CompletableFuture<Long> lease(int client, int worker) {
        return leases.computeIfAbsent(
                worker,
                absent -> clients.get(client)
                        .getLeaseClient()
                        .grant(LEASE_SECONDS)
                        .thenApply(LeaseGrantResponse::getID));
    }

    @Override
    public CompletableFuture<?> create(int client, String path) {
        return clients.get(client).getKVClient().put(ByteSequence.from(path, UTF_8), VALUE);
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        return clients.get(client)
                .getKVClient()
                .get(ByteSequence.from(path, UTF_8))
                .thenApply(answer -> answer.getKvs().get(0).getValue().size());
    }

    @Override
    public void watch(int watcher, String folder, Consumer<String> onPath) throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        watcher(watcher)
                .getWatchClient()
                .watch(
                        ByteSequence.from(folder + "/", UTF_8),
                        WatchOption.builder()
                                .isPrefix(true)
                                .withCreateNotify(true)
                                .build(),
                        Watch.listener(
                                answer -> {
                                    started.complete(true);
                                    answer.getEvents()
                                            .forEach(event -> onPath.accept(
                                                    event.getKeyValue().getKey().toString(UTF_8)));
                                },
                                started::completeExceptionally));
        started.get(1, TimeUnit.MINUTES);
    }

    private synchronized Client watcher(int watcher) {
        while (watchers.size() < NODES) {
            watchers.add(connect(1 + watchers.size()));
        }
        return watchers.get(watcher % NODES);
    }
}
