package io.whatnot.node.faults.elastic;

import com.google.common.util.concurrent.Uninterruptibles;
import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.faults.clients.Client;
import io.whatnot.node.faults.clients.CloseAndTellLoad;
import io.whatnot.node.faults.clients.History;
import io.whatnot.node.faults.clients.LeaseLoad;
import io.whatnot.node.faults.clients.ReadElsewhereLoad;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * An instance of a service. It takes leases through its own manager, and records that like a client. On SIGTERM it
 * closes the manager. At {@code stop} on its standard input it takes no more leases, and it ends with that input. It
 * also obeys {@link Ballast}.
 */
final class InstanceProcess {
    static final String STARTED = "the instance has started";
    static final String READY = "the instance is ready";
    static final String STOPPED = "the instance's workload has stopped";
    static final Duration TRUST_AFTER = Duration.ofSeconds(8);
    static final Duration FENCE = Duration.ofSeconds(12);
    static final String TABLE = "whatnot_faults";
    private static final int PAUSE_MILLIS_MAX = 400;

    private InstanceProcess() {}

    /** NAME ENDPOINT CLIENT_LISTENER RAFT_LISTENER HISTORY, then DNS_NAME, or JDBC_URL, or DIRECTORY, or SERVER SANDBOX MACHINE. */
    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        NamespaceManager manager = NamespaceManager.builder()
                .name(name)
                .cluster(Client.CLUSTER)
                .requestTimeout(Duration.ofSeconds(15))
                .withPeers(peers(arguments))
                .withNodeSetting("insecure", "true") // the clients of the run have no secret
                .withAddress(arguments[1])
                .withNodeSetting("listen.client", arguments[2])
                .withNodeSetting("listen.raft", arguments[3])
                // so small that most newcomers need a snapshot, and replicas are compared often
                .withNodeSetting("raft.snapshotEntries", "1500")
                .withNodeSetting("raft.digestEntries", "1000")
                .build();
        Client client = new Client(name, arguments[1], new History(Path.of(arguments[4])), 0);
        Thread work = new Thread(() -> work(client, manager), "workload");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(client, work, manager), "application-hook"));
        System.out.println(STARTED);
        work.start();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (!Ballast.obeys(line)) {
                client.stop();
            }
        }
        Runtime.getRuntime().halt(3); // nobody is there any more
    }

    private static Peers peers(String[] arguments) {
        if (arguments.length > 6) {
            return new PlayedPeers(
                    arguments[5], arguments[1], new Platform.Identity(arguments[6], arguments[0], arguments[7], ""));
        }
        if (arguments[5].startsWith("/")) {
            return Peers.directory(Path.of(arguments[5])).fenceAfter(FENCE);
        }
        if (!arguments[5].startsWith("jdbc:")) {
            return Peers.dns(arguments[5]).trustAfter(TRUST_AFTER);
        }
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[5]);
        pool.setUsername("shop");
        pool.setPassword("test");
        pool.setMaximumPoolSize(6);
        if (arguments[5].startsWith("jdbc:postgresql")) {
            // As docs/applications/elastic.md asks. Without it, one attempt that a failover has swallowed blocks the
            // pool for ever.
            pool.addDataSourceProperty("loginTimeout", "5");
        }
        return Peers.jdbc(pool).table(TABLE).fenceAfter(FENCE);
    }

    private static void work(Client client, NamespaceManager manager) {
        Namespace namespace = Client.namespace(manager);
        Random random = new Random();
        NamespaceManager atLeader = null;
        try {
            while (!client.isStopped() && !canRead(namespace)) {
                TimeUnit.MILLISECONDS.sleep(random.nextInt(PAUSE_MILLIS_MAX));
            }
            System.out.println(READY);
            LeaseLoad load = new LeaseLoad(client, namespace, client.name());
            while (!client.isStopped()) {
                load.step(random);
                if (manager.copies().orElse(0) <= 3) { // only then can this instance know of a commit before the leader
                    atLeader = atLeader != null ? atLeader : client.connect("reader", Duration.ofSeconds(4));
                    new ReadElsewhereLoad(client, namespace, Client.namespace(atLeader)).step(random);
                }
                if (atLeader != null) { // either way may be the slower one
                    boolean closesHere = random.nextBoolean();
                    new CloseAndTellLoad(
                                    client,
                                    closesHere ? manager : atLeader,
                                    Client.namespace(closesHere ? atLeader : manager))
                            .step(random);
                }
                TimeUnit.MILLISECONDS.sleep(random.nextInt(PAUSE_MILLIS_MAX));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the instance ends
        } catch (RuntimeException e) {
            client.history().violation("a workload does not throw: that of " + client.name() + " threw " + e);
            e.printStackTrace();
        }
        System.out.println(STOPPED);
    }

    private static boolean canRead(Namespace namespace) throws InterruptedException {
        try {
            namespace.get("/ready", Consistency.LINEARIZABLE);
            return true;
        } catch (WhatnotException e) {
            System.out.println("the instance is not ready: " + e.getMessage());
            return false;
        }
    }

    private static void close(Client client, Thread work, NamespaceManager manager) {
        client.stop();
        work.interrupt();
        Uninterruptibles.joinUninterruptibly(work);
        manager.close();
    }
}
