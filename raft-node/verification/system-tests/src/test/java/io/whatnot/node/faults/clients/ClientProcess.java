package io.whatnot.node.faults.clients;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Revision;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A client of the cluster in a process of its own, which can be killed and paused. It does all workloads at once, through
 * the SDK, until its standard input says {@code stop}, and writes all of it down. At {@code generation N} it leaves alone
 * what it wrote before; at {@code nodes ENDPOINTS} it knows where to begin; at {@code finish REVISION} it says what its watches have come to, and ends. It ends with whoever
 * started it at the latest. At {@code check N LEASES_MUST_LAST}, and at {@code stop}, it tries its {@link OpenObjects}; at {@code tokens
 * SUPPLY} its credentials change.
 */
final class ClientProcess {
    static final String STOPPED = "all workloads have stopped";

    /** The property by which the pauses of all workloads are multiplied. */
    static final String SLOWNESS = "faults.slowness";

    private static final int STOP_SECONDS = 60;

    private final Client client;
    private final Random random;
    private final List<Thread> threads = new ArrayList<>();
    private final List<WatchLoad> watches = new ArrayList<>();
    private final List<CacheLoad> caches = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();

    private ClientProcess(Client client, long seed) {
        this.client = client;
        this.random = new Random(seed);
    }

    /** NAME ENDPOINTS HISTORY SEED GENERATION COUNTERS. */
    public static void main(String[] arguments) throws Exception {
        try (History history = new History(Path.of(arguments[2]))) {
            Client client = new Client(arguments[0], arguments[1], history, Long.parseLong(arguments[4]));
            Rows rows = new Rows(Path.of(arguments[2]).resolveSibling("rows"));
            new ClientProcess(client, Long.parseLong(arguments[3])).run(arguments[5], rows);
        }
    }

    private void run(String counters, Rows rows) throws Exception {
        try (NamespaceManager writer = client.connectWithTokens("writer", Duration.ofSeconds(4));
                NamespaceManager holder = client.connectWithTokens("holder", Duration.ofSeconds(3));
                NamespaceManager watcher = client.connect("watcher", Duration.ofSeconds(4));
                NamespaceManager waiter = client.connectToAnyNode("waiter", Duration.ofSeconds(4));
                NamespaceManager other = client.connectToAnyNode("other", Duration.ofSeconds(4));
                NamespaceManager user = client.connectAsUser(Duration.ofSeconds(4));
                NamespaceManager cacher = client.connectToCache("cacher", Duration.ofSeconds(3));
                NamespaceManager keeper = client.connect("keeper", Duration.ofSeconds(6));
                OpenObjects objects = new OpenObjects(client, Client.namespace(writer));
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            begin(Client.namespace(writer), Client.namespace(holder), Client.namespace(watcher), counters);
            begin(new WaitLoad(client, Client.namespace(waiter), client.name() + "-w0"), 100);
            if (Certificates.areUsed()) {
                begin(new RightsLoad(client, writer), 100);
                begin(new RightsUseLoad(client, Client.namespace(user)), 20);
            }
            begin(new WaitLoad(client, Client.namespace(other), client.name() + "-w1"), 100);
            begin(new ReadElsewhereLoad(client, Client.namespace(other), Client.namespace(watcher)), 100);
            begin(new CloseAndTellLoad(client, other, Client.namespace(watcher)), 100);
            beginCaching(Client.namespace(cacher), Client.namespace(keeper), Client.namespace(writer));
            begin(new CoherenceLoad(client, Client.namespace(keeper), rows));
            VanishingWriterLoad vanishing = new VanishingWriterLoad(client, Client.namespace(keeper), rows);
            begin(vanishing::read, 200);
            begin(vanishing::write, 10_000);
            RateLoad rates = new RateLoad(client);
            begin(rates, 1);
            begin(_ -> objects.openMissing(), 500);
            objects.addManagers(List.of(writer, holder, watcher, waiter, other));
            objects.addManagers(rates.managers());
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "generation" -> client.enter(Long.parseLong(words[1]));
                    case "nodes" -> {
                        client.nodesAreAt(words[1]);
                        if (client.haveFirstNodesLeft()) { // these two were told to use no others
                            objects.removeManagers(List.of(waiter, other));
                        }
                    }
                    case "tokens" -> client.tokens().supply(TokenSupplier.Supply.valueOf(words[1]));
                    case "check" -> {
                        objects.check(Boolean.parseBoolean(words[2]));
                        System.out.println(checked(Integer.parseInt(words[1])));
                    }
                    case "stop" -> {
                        client.stop();
                        objects.check(false);
                        awaitWorkloads();
                    }
                    case "finish" -> {
                        Revision last = new Revision(Long.parseLong(words[1]));
                        for (WatchLoad watch : watches) {
                            watch.conclude(last);
                        }
                        for (CacheLoad cache : caches) {
                            cache.conclude(last);
                        }
                        loads.forEach(Load::close);
                        return;
                    }
                    default -> throw new IllegalArgumentException(line);
                }
            }
        }
        Runtime.getRuntime().halt(3); // nobody is there any more
    }

    private void begin(Namespace writer, Namespace holder, Namespace watcher, String counters) throws IOException {
        String name = client.name();
        for (int i = 0; i < 8; i++) {
            begin(new RegisterLoad(client, writer, name + "-" + i), 14);
        }
        for (int i = 0; i < 4; i++) {
            begin(new LeaseLoad(client, holder, name + "-l" + i), 10);
        }
        for (int i = 0; i < 2; i++) {
            begin(new FenceLoad(client, holder, name + "-f" + i, new ProtectedCounters.Remote(counters)), 10);
        }
        for (int i = 0; i < 2; i++) {
            begin(new ListLoad(client, writer, name + "-t" + i), 40);
            begin(new DeadlockLoad(client, holder, name + "-d" + i), 40);
            begin(new PoolLoad(client, holder, name + "-s" + i), 40);
        }
        begin(new PokeLoad(client, writer, name + "-p"), 20);
        begin(new UniqueLoad(client, writer), 100);
        begin(new SessionLoad(client), 1_000);
        for (int i = 0; i < 2; i++) {
            begin(new PruneLoad(client, writer), 80);
        }
        for (boolean resumes : new boolean[] {false, true}) {
            WatchLoad watch = new WatchLoad(client, watcher, resumes);
            watches.add(watch);
            begin(watch, 1);
            CacheLoad cache = new CacheLoad(client, watcher);
            caches.add(cache);
            begin(cache, 1);
        }
    }

    private void beginCaching(Namespace cacher, Namespace keeper, Namespace asker) {
        for (int i = 0; i < 3; i++) {
            begin(new UseLoad(client, cacher, client.name() + "-u" + i), 60);
        }
        begin(new RecallLoad(client, keeper, asker), 300);
        for (int i = 0; i < NestedUseLoad.THREADS; i++) {
            begin(new NestedUseLoad(client, cacher, i), 1);
        }
    }

    private void begin(CoherenceLoad cache) {
        begin(cache::read, 60);
        begin(cache::read, 60);
        begin(cache::write, 600);
    }

    /** Begins a workload in a thread of its own, which pauses up to so long after each step. */
    private void begin(Load load, int pauseMillis) {
        loads.add(load);
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis) * Integer.getInteger(SLOWNESS, 1);
        Random chance = new Random(random.nextLong());
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!client.isStopped()) {
                            load.step(chance);
                            pause(chance.nextLong(pauseNanos));
                        }
                    } catch (Exception | AssertionError e) {
                        client.history()
                                .violation("a workload does not throw: "
                                        + load.getClass().getSimpleName() + " threw " + e);
                        e.printStackTrace();
                    }
                },
                load.getClass().getSimpleName() + "-" + loads.size());
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Ends early if the client is stopped. */
    private void pause(long nanos) {
        long step = TimeUnit.MILLISECONDS.toNanos(500);
        for (long left = nanos; left > 0 && !client.isStopped(); left -= step) {
            LockSupport.parkNanos(Math.min(left, step));
        }
    }

    /** What a client prints when it has finished a check. */
    static String checked(int check) {
        return "check " + check + " is done";
    }

    private void awaitWorkloads() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
            if (thread.isAlive()) {
                client.history()
                        .violation("I14 every call is answered: " + thread.getName() + " still waits after "
                                + STOP_SECONDS + " s, at " + List.of(thread.getStackTrace()));
            }
        }
        System.out.println(STOPPED);
    }
}
