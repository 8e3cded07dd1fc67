package io.whatnot.compare.clients;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.lock.FencedLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        for (int i = 0; i < count; i++) {
            ClientConfig config = new ClientConfig();
            config.setProperty("hazelcast.logging.type", "slf4j");
            config.getNetworkConfig().setAddresses(addresses);
            config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
            config.getMetricsConfig().setEnabled(false);
            HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
            connections.add(client::shutdown);
            clients.add(client.getCPSubsystem());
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
        IAtomicReference<byte[]> element = clients.get(client).getAtomicReference(path);
        elements.put(path, element);
        return element.setAsync(new byte[VALUE_BYTES]).toCompletableFuture();
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        return Objects.requireNonNull(elements.get(path))
                .getAsync()
                .toCompletableFuture()
                .thenApply(value -> value.length);
    }
}
