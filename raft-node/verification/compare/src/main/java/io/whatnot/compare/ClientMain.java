package io.whatnot.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.client.NamespaceManager;
import io.whatnot.compare.clients.Clients;
import io.whatnot.compare.clients.Connections;
import io.whatnot.compare.clients.EtcdClients;
import io.whatnot.compare.clients.HazelcastClients;
import io.whatnot.compare.clients.InfinispanCaches;
import io.whatnot.compare.clients.PostgresClients;
import io.whatnot.compare.clients.RedisClients;
import io.whatnot.compare.clients.RedissonClients;
import io.whatnot.compare.clients.SharedCache;
import io.whatnot.compare.clients.WhatnotClients;
import io.whatnot.compare.clients.ZooKeeperClients;
import io.whatnot.compare.load.CacheLoads;
import io.whatnot.compare.load.CacheMix;
import io.whatnot.compare.load.CacheableLoad;
import io.whatnot.compare.load.ElementLoads;
import io.whatnot.compare.load.FloorEvents;
import io.whatnot.compare.load.FloorLoad;
import io.whatnot.compare.load.Load;
import io.whatnot.compare.load.LockLoads;
import io.whatnot.spring.CoherentCacheManager;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.CacheManager;

/** The JVM with the clients of one system. It reads {@link Request}s as lines, and answers each with a number or with the failure. */
public final class ClientMain {
    /** Each is followed by a row and a number of milliseconds. */
    enum Request {
        PREPARE,
        WARM_UP,
        TURN,
        /** Closes the clients of all prepared rows. */
        FINISH
    }

    private final Contender contender;
    private final List<String> addresses;
    private final Map<Row, Load> loads = new EnumMap<>(Row.class);
    private Connections connections = new Connections();
    private int folders;
    private @Nullable NamespaceManager instance;

    private ClientMain(Contender contender, List<String> addresses) {
        this.contender = contender;
        this.addresses = addresses;
    }

    /** The arguments are the system and the addresses of its servers. */
    public static void main(String[] args) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err); // no library may write between the answers
        ClientMain client =
                new ClientMain(Contender.valueOf(args[0]), List.of(args).subList(1, args.length));
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.split(" ", -1);
            try {
                answers.println(client.execute(
                        Request.valueOf(words[0]), Row.valueOf(words[1]), Duration.ofMillis(Long.parseLong(words[2]))));
            } catch (Exception | LinkageError e) {
                e.printStackTrace();
                answers.println(e.toString().replaceAll("\\s+", " "));
            }
        }
        System.exit(0);
    }

    private double execute(Request request, Row row, Duration length) throws Exception {
        return switch (request) {
            case PREPARE -> {
                loads.put(row, prepare(row, "/load" + ++folders));
                yield 0;
            }
            case WARM_UP -> Objects.requireNonNull(loads.get(row)).warmUp(length);
            case TURN -> Objects.requireNonNull(loads.get(row)).turn(length);
            case FINISH -> {
                loads.clear();
                connections.close();
                connections = new Connections();
                yield 0;
            }
        };
    }

    private Load prepare(Row row, String folder) throws Exception {
        int workers = row.workers;
        if (contender == Contender.FLOOR) {
            return row == Row.EVENT
                    ? FloorEvents.latency(addresses, connections)
                    : new FloorLoad(addresses.get(0), workers, connections);
        }
        return switch (row) {
            case LOCKS_1, LOCKS_16, LOCKS_64, LOCKS_256, FIRST_LOCKS, WARM_UP ->
                LockLoads.separate(connect(Math.min(workers, Clients.NODES), folder)::mutex, folder, workers);
            case ELASTIC_1, ELASTIC_64 ->
                LockLoads.separate(WhatnotClients.sharing(instance(), connections)::mutex, folder, workers);
            case THREADS_1, THREADS_64, THREADS_256 ->
                LockLoads.separate(blockingMutexesOfOneClient(), folder, workers);
            case VIRTUAL_256 -> LockLoads.separateInVirtualThreads(blockingMutexesOfOneClient(), folder, workers);
            case CACHED_1 -> LockLoads.separate(whatnot(1)::cachedMutex, folder, workers);
            case OWN_PATHS -> LockLoads.ownPaths(connect(LockLoads.OWN_PATHS_CLIENTS, folder)::mutex, folder, workers);
            case OWN_PATHS_CACHED ->
                LockLoads.ownPaths(whatnot(LockLoads.OWN_PATHS_CLIENTS)::cachedMutex, folder, workers);
            case TURNS -> LockLoads.turns(whatnot(2)::blockingMutex, folder);
            case TURNS_CACHED -> LockLoads.turns(whatnot(2)::cachedMutex, folder);
            case HAND_OVERS, NEW_HAND_OVERS ->
                LockLoads.handOvers(connect(Clients.NODES, folder)::contendedMutex, folder, workers);
            case REFUSALS -> LockLoads.refusals(whatnot(2), folder, workers);
            case PUTS_1, PUTS_64, PUTS_256 ->
                ElementLoads.puts(connect(Math.min(workers, Clients.NODES), folder), folder, workers);
            case READS -> ElementLoads.reads(connect(Clients.NODES, folder), folder, workers);
            case EVENT -> ElementLoads.eventLatency(connect(Clients.NODES, folder), folder);
            case DELIVERIES -> ElementLoads.deliveries(connect(Clients.NODES, folder), folder, workers, 1_000);
            case CACHE_HITS ->
                contender == Contender.CAFFEINE
                        ? CacheLoads.caffeineHits()
                        : CacheLoads.coherentHits(whatnot(1), folder);
            case ONE_CACHE -> CacheLoads.hitsInCaches(whatnot(1), folder, 1);
            case MANY_CACHES -> CacheLoads.hitsInCaches(whatnot(1), folder, 100);
            case CACHEABLE -> CacheableLoad.of(springCaches(), connections);
            case CACHEABLE_COPY ->
                CacheableLoad.ofCopies(new CoherentCacheManager(whatnot(1).namespace(0)), connections);
            case MIX_3_1 -> mix(3, folder).rate(0.01);
            case MIX_3_10 -> mix(3, folder).rate(0.1);
            case MIX_12_1 -> mix(12, folder).rate(0.01);
            case MIX_12_10 -> mix(12, folder).rate(0.1);
            case LOADS -> mix(12, folder).loadsInTenThousand();
            case STALE -> mix(3, folder).staleReadsPerSecond();
            case READERS_10 -> mix(1 + 10, folder).writeTime();
            case READERS_50 -> mix(1 + 50, folder).writeTime();
            case UPDATE -> CacheLoads.updates(whatnot(CacheLoads.READERS + 1), folder);
            case LOCK_TIME -> LockLoads.latency(blockingMutexesOfOneClient(), folder);
        };
    }

    private CacheMix mix(int instances, String folder) throws Exception {
        SharedCache.Factory system = switch (contender) {
            case WHATNOT, RELEASE -> whatnot(instances).sharedCaches(folder, 2 * CacheMix.KEYS);
            case REDISSON -> new RedissonClients(addresses, instances, connections).sharedCaches(folder);
            case INFINISPAN -> new InfinispanCaches(connections);
            default -> throw new IllegalStateException(contender.title + " has no shared cache.");
        };
        return new CacheMix(system, instances, contender.isWhatnot());
    }

    private CacheManager springCaches() {
        return switch (contender) {
            case WHATNOT, RELEASE -> new CoherentCacheManager(whatnot(1).namespace(0));
            case REDIS -> RedisClients.springCaches(addresses, connections);
            case REDISSON -> CacheableLoad.over(new RedissonClients(addresses, 1, connections).localCache());
            case CAFFEINE ->
                CacheableLoad.over(
                        Caffeine.newBuilder().maximumSize(10_000).build().asMap());
            default -> throw new IllegalStateException(contender.title + " has no cache.");
        };
    }

    private Clients connect(int count, String folder) throws Exception {
        Clients clients = switch (contender) {
            case WHATNOT, RELEASE -> whatnot(count);
            case ETCD -> new EtcdClients(addresses, count, connections);
            case ZOOKEEPER -> new ZooKeeperClients(addresses, count, connections);
            case HAZELCAST -> new HazelcastClients(addresses, count, connections);
            case REDIS -> new RedisClients(addresses, count, connections);
            case REDISSON -> new RedissonClients(addresses, count, connections);
            case ADVISORY, TABLE ->
                new PostgresClients(
                        PostgresClients.Kind.valueOf(contender.name()), addresses.get(0), count, connections);
            case CAFFEINE, ELASTIC, ELASTIC_RELEASE, FLOOR, INFINISPAN ->
                throw new IllegalStateException(contender.title + " has no such clients.");
        };
        clients.createFolder(folder);
        return clients;
    }

    /** This process as the third elastic instance. It joins last, so it does not lead, and it stays to the end. */
    private NamespaceManager instance() throws IOException {
        if (instance == null) {
            instance = ElasticInstance.join(addresses.get(0), addresses.get(1), Clients.NODES);
        }
        return instance;
    }

    private LockLoads.Mutexes blockingMutexesOfOneClient() throws Exception {
        WhatnotClients one = whatnot(1);
        return (client, path) -> one.blockingMutex(0, path);
    }

    private WhatnotClients whatnot(int count) {
        return new WhatnotClients(addresses, count, connections);
    }
}
