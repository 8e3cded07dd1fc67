package io.whatnot.compare.clients;

import static org.awaitility.Awaitility.await;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.cluster.Address;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroup;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Hazelcast's CP subsystem. A lock is a {@link FencedLock}, and an element is an {@link IAtomicReference}. Looking one up costs
 * a request, so that happens before the measurement.
 */
public final class HazelcastClients implements Clients {
    private final List<CPSubsystem> clients = new ArrayList<>();
    private final Map<String, IAtomicReference<byte[]>> elements = new ConcurrentHashMap<>();

    public HazelcastClients(List<String> addresses, int count, Connections connections) {
        List<String> used = count == 1 ? List.of(findLeader(addresses)) : addresses;
        for (int i = 0; i < count; i++) {
            HazelcastInstance client = connect(used);
            connections.add(client::shutdown);
            clients.add(client.getCPSubsystem());
        }
    }

    /** The only client is a member. */
    public HazelcastClients(CPSubsystem member) {
        clients.add(member);
    }

    /** With several addresses, a client sends each request to a random member. With one, it stays there. */
    private static HazelcastInstance connect(List<String> addresses) {
        ClientConfig config = new ClientConfig();
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.getNetworkConfig().setAddresses(addresses).setSmartRouting(addresses.size() > 1);
        config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        config.getMetricsConfig().setEnabled(false);
        return HazelcastClient.newHazelcastClient(config);
    }

    private static String findLeader(List<String> addresses) {
        HazelcastInstance client = connect(addresses);
        try {
            return await("a leader of Hazelcast")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> askForLeader(client), address -> !address.isEmpty());
        } finally {
            client.shutdown();
        }
    }

    private static String askForLeader(HazelcastInstance client) throws Exception {
        for (var answer : client.getExecutorService("leader")
                .submitToAllMembers(new Leads())
                .entrySet()) {
            if (answer.getValue().get()) {
                Address address = answer.getKey().getAddress();
                return address.getHost() + ":" + address.getPort();
            }
        }
        return "";
    }

    /** Runs in a member, because the open-source edition does not tell its clients who leads. */
    public static final class Leads implements Callable<Boolean>, Serializable {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean call() {
            HazelcastInstanceProxy member = (HazelcastInstanceProxy)
                    Hazelcast.getAllHazelcastInstances().iterator().next();
            RaftService raft = member.getOriginal().node.getNodeEngine().getService(RaftService.SERVICE_NAME);
            return raft.getLeadedGroups().stream()
                    .anyMatch(group -> group.getName().equals(CPGroup.DEFAULT_GROUP_NAME));
        }
    }

    @Override
    public Mutex.Blocking mutex(int client, String path) {
        FencedLock lock = clients.get(client).getLock(path);
        return body -> {
            lock.lock();
            try {
                body.run();
            } finally {
                lock.unlock();
            }
        };
    }

    @Override
    public CompletableFuture<?> create(int client, String path) {
        elements.put(path, clients.get(client).getAtomicReference(path));
        return overwrite(client, path);
    }

    @Override
    public CompletableFuture<?> overwrite(int client, String path) {
        return Objects.requireNonNull(elements.get(path))
                .setAsync(new byte[VALUE_BYTES])
                .toCompletableFuture();
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        return Objects.requireNonNull(elements.get(path))
                .getAsync()
                .toCompletableFuture()
                .thenApply(value -> value.length);
    }
}
