package io.whatnot.compare.clients;

import io.netty.resolver.DefaultAddressResolverGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import org.redisson.Redisson;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.redisson.config.Config;

/** Redis through Redisson, with its defaults. A lock is an {@link RLock}, which the client renews while it is held. */
public final class RedissonClients implements Clients {
    private final List<RedissonClient> clients = new ArrayList<>();

    public RedissonClients(List<String> addresses, int count, Connections connections) {
        for (int i = 0; i < count; i++) {
            Config config = new Config();
            config.useSingleServer().setAddress("redis://" + addresses.get(0));
            // Its own resolver of names would open UDP ports on all interfaces.
            config.setAddressResolverGroupFactory((udp, tcp, servers) -> DefaultAddressResolverGroup.INSTANCE);
            RedissonClient client = Redisson.create(config);
            connections.add(client::shutdown);
            clients.add(client);
        }
    }

    @Override
    public Mutex mutex(int client, String path) {
        RLock lock = clients.get(client).getLock(path);
        return (worker, body) -> lock.lockAsync(worker).toCompletableFuture().thenCompose(locked -> {
            body.run();
            return lock.unlockAsync(worker);
        });
    }

    /** A map with a copy in this process, which other processes invalidate without waiting. */
    public ConcurrentMap<Object, Object> localCache() {
        return clients.get(0).getLocalCachedMap(LocalCachedMapOptions.name("local-cache"));
    }

    /** The same for all clients. A miss asks Redis before it calls the loader. */
    public SharedCache.Factory sharedCaches(String name) {
        return (client, loader) -> {
            RLocalCachedMap<Integer, Long> cache =
                    clients.get(client).getLocalCachedMap(LocalCachedMapOptions.name(name));
            return SharedCache.aside(cache, loader, cache::fastPutIfAbsent, cache::fastRemove);
        };
    }
}
