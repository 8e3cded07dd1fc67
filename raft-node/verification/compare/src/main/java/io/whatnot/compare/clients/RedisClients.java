package io.whatnot.compare.clients;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.resource.ClientResources;
import io.netty.resolver.DefaultAddressResolverGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.springframework.cache.CacheManager;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Redis through Lettuce. A lock is {@code SET NX PX} with a random token, and its release is a script that compares the token.
 * Redis has no queue for such a lock, so a worker tries again after 1 to 5 ms.
 */
public final class RedisClients implements Clients {
    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
    private static final SetArgs IF_FREE = SetArgs.Builder.nx().px(30_000);
    private static final String VALUE = "v".repeat(VALUE_BYTES);

    /** Lettuce's own resolver of names would open UDP ports on all interfaces. */
    private static final ClientResources RESOURCES = ClientResources.builder()
            .addressResolverGroup(DefaultAddressResolverGroup.INSTANCE)
            .build();

    private final List<RedisAsyncCommands<String, String>> clients = new ArrayList<>();
    private final String release;

    public RedisClients(List<String> addresses, int count, Connections connections) {
        RedisClient redis = connections.add(RedisClient.create(RESOURCES, "redis://" + addresses.get(0)));
        for (int i = 0; i < count; i++) {
            clients.add(redis.connect().async());
        }
        try (StatefulRedisConnection<String, String> connection = redis.connect()) {
            release = connection.sync().scriptLoad(RELEASE);
        }
    }

    @Override
    public Mutex mutex(int client, String path) {
        RedisAsyncCommands<String, String> redis = clients.get(client);
        String[] keys = {path};
        return (worker, body) -> {
            String token = Long.toHexString(ThreadLocalRandom.current().nextLong());
            CompletableFuture<Boolean> locked = new CompletableFuture<>();
            tryLock(redis, path, token, locked);
            return locked.thenCompose(held -> {
                        body.run();
                        return redis.<Long>evalsha(release, ScriptOutputType.INTEGER, keys, token);
                    })
                    .thenAccept(deleted -> {
                        if (deleted != 1) {
                            throw new IllegalStateException("The lock " + path + " was lost before its release.");
                        }
                    });
        };
    }

    private static void tryLock(
            RedisAsyncCommands<String, String> redis, String path, String token, CompletableFuture<Boolean> locked) {
        redis.set(path, token, IF_FREE).whenComplete((set, failure) -> {
            if (failure != null) {
                locked.completeExceptionally(failure);
            } else if (set != null) {
                locked.complete(true);
            } else {
                Executor later = CompletableFuture.delayedExecutor(
                        ThreadLocalRandom.current().nextInt(1_000, 5_000), TimeUnit.MICROSECONDS, Runnable::run);
                later.execute(() -> tryLock(redis, path, token, locked));
            }
        });
    }

    @Override
    public CompletableFuture<?> create(int client, String path) {
        return clients.get(client).set(path, VALUE).toCompletableFuture();
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        return clients.get(client).get(path).toCompletableFuture().thenApply(String::length);
    }

    /** Spring's caches on Redis, with their defaults. */
    public static CacheManager springCaches(List<String> addresses, Connections connections) {
        LettuceConnectionFactory factory = new LettuceConnectionFactory(
                LettuceConnectionFactory.createRedisConfiguration("redis://" + addresses.get(0)),
                LettuceClientConfiguration.builder().clientResources(RESOURCES).build());
        factory.start();
        connections.add(factory::destroy);
        return RedisCacheManager.create(factory);
    }
}
