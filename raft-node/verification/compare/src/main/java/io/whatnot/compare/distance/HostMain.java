package io.whatnot.compare.distance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.client.NamespaceManager;
import io.whatnot.compare.ElasticInstance;
import io.whatnot.compare.HazelcastMember;
import io.whatnot.compare.clients.Clients;
import io.whatnot.compare.clients.Connections;
import io.whatnot.compare.clients.EtcdClients;
import io.whatnot.compare.clients.HazelcastClients;
import io.whatnot.compare.clients.InfinispanCaches;
import io.whatnot.compare.clients.RedissonClients;
import io.whatnot.compare.clients.SharedCache;
import io.whatnot.compare.clients.WhatnotClients;
import io.whatnot.compare.clients.ZooKeeperClients;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * An instance, or a client of servers. Its first answer says that it has joined. It then takes any number of {@link #LEADS}, one
 * {@link #CALLER} or {@link #OTHER}, and any number of operations and {@link #STAMP}s.
 */
public final class HostMain {
    static final String LEADS = "leads";
    static final String CALLER = "caller";
    static final String OTHER = "other";
    static final String STAMP = "stamp";
    private static final int PORT = 7400;

    private final Network network = new Network(List.of());
    private final Connections connections = new Connections();
    private final Setup setup;
    private final int number;
    private final String folder;
    private final List<String> servers;
    private Callable<Boolean> leads = () -> false;

    @FunctionalInterface
    private interface Preparation {
        void addTo(Calls calls) throws Exception;
    }

    private HostMain(String[] args) {
        setup = Setup.valueOf(args[0]);
        number = Integer.parseInt(args[1]);
        folder = args[2];
        servers = List.of(args).subList(3, args.length);
    }

    /** The arguments are the setup, the number of the host, a folder that all share, and the addresses of any servers. */
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        System.setProperty("org.jboss.logging.provider", "slf4j");
        PrintStream answers = System.out;
        System.setOut(System.err); // no library may write between the answers
        HostMain host = new HostMain(args);
        Preparation preparation = host.join();
        answers.println();
        Calls calls = new Calls(false);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            switch (request) {
                case LEADS -> answers.println(host.leads.call());
                case STAMP -> answers.println(calls.stamps.take());
                case CALLER, OTHER -> {
                    calls = new Calls(request.equals(CALLER));
                    preparation.addTo(calls);
                    answers.println(String.join(
                            " ", calls.offered().stream().map(Operation::name).toList()));
                }
                default -> {
                    calls.run(Operation.valueOf(request));
                    answers.println();
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private Preparation join() throws Exception {
        return switch (setup) {
            case FOLLOWER, LEADER, FIVE, RELEASE -> {
                NamespaceManager instance = ElasticInstance.join(folder, endpoint(number), setup.processes);
                leads = () -> instance.nodes().stream()
                        .anyMatch(node ->
                                node.role().equals("leader") && node.endpoint().equals(endpoint(number)));
                yield whatnot(instance, WhatnotClients.sharing(instance, connections));
            }
            case SERVERS ->
                whatnot(
                        NamespaceManager.connect(String.join(",", servers)),
                        new WhatnotClients(servers, 1, connections));
            case ETCD -> withEvents(new EtcdClients(servers, 1, connections));
            case ZOOKEEPER -> withEvents(new ZooKeeperClients(servers, 1, connections));
            case HAZELCAST_SERVERS -> withElements(new HazelcastClients(servers, 1, connections));
            case HAZELCAST -> {
                List<String> members = IntStream.range(0, setup.processes)
                        .mapToObj(this::endpoint)
                        .toList();
                var member = HazelcastMember.start(endpoint(number), members);
                member.getAtomicLong("started").get();
                leads = new HazelcastClients.Leads();
                yield withElements(new HazelcastClients(member));
            }
            case REDISSON ->
                calls -> {
                    RedissonClients clients = new RedissonClients(servers, 1, connections);
                    calls.addLocks(clients, number);
                    addEvictions(calls, clients.sharedCaches("cache").open(0, key -> key));
                };
            case INFINISPAN ->
                calls -> {
                    System.setProperty("compare.host", network.address(number));
                    System.setProperty("compare.firstHost", network.address(0));
                    addEvictions(
                            calls, new InfinispanCaches(connections).open(number, network, PORT, PORT, key -> key));
                    HibernateCalls.addInfinispan(calls, number + 1);
                };
        };
    }

    private String endpoint(int host) {
        return network.address(host) + ":" + PORT;
    }

    private Preparation whatnot(NamespaceManager manager, Clients clients) {
        return calls -> {
            withEvents(clients).addTo(calls);
            WhatnotCalls.addTo(calls, manager);
            HibernateCalls.addWhatnot(calls, manager.namespace("compare"));
        };
    }

    private Preparation withElements(Clients clients) {
        return calls -> {
            calls.addLocks(clients, number);
            calls.addElements(clients);
        };
    }

    private Preparation withEvents(Clients clients) {
        return calls -> {
            withElements(clients).addTo(calls);
            calls.addEvents(clients);
        };
    }

    /** Redisson tells the others only of a key that Redis has, so a load comes before the time begins. */
    private static void addEvictions(Calls calls, SharedCache cache) {
        Runnable load = () -> {
            long _ = cache.get().applyAsLong(1);
        };
        load.run();
        calls.add(load::run, () -> cache.invalidate().accept(1), Operation.EVICTION, Operation.FIRST_EVICTION);
    }
}
