package io.whatnot.testing;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.client.internal.ManagerBuilder;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A cluster of one node within a test, with as many clients as the test needs. Each client stands for a process of its own: it has its own
 * session, and can be paused, cut off from the cluster, or lose its session. It is the code that runs in production, but for the
 * network and the replication.
 *
 * <p>Time passes as usual, and {@link #pass} moves it ahead. Only the cluster and its clients go by that time, not the test's own threads.
 *
 * <p>{@link LocalClusterExtension} gives one to each test of JUnit. Safe for any number of threads.
 */
public final class LocalCluster implements AutoCloseable {
    private static final long ELECTION_MILLIS = 500;
    private static final String OPERATOR = "operator of the test's cluster";

    private record Node(Engine engine, DirectLog log, InProcessWire wire) {}

    private record Client(String name, ClientProcess process) {}

    private final Object operating = new Object();
    private final TestClock clock = new TestClock();
    private final Map<NamespaceManager, Client> clients = new ConcurrentHashMap<>();
    private volatile Node node = start(new DirectLog());

    /** A cluster without clients. */
    public LocalCluster() {}

    private Node start(DirectLog log) {
        Engine engine = new Engine(
                new Engine.Options("local", InProcessWire.ENDPOINT, ELECTION_MILLIS),
                log,
                clock,
                Runnable::run,
                Runnable::run,
                InProcessWire.NOWHERE);
        engine.start();
        return new Node(engine, log, new InProcessWire(engine));
    }

    // ---- clients

    /**
     * A new client.
     *
     * @param name what it calls itself: each open client of the cluster has another name
     */
    public NamespaceManager client(String name) {
        return client(name, options -> {});
    }

    /**
     * A new client with options, such as {@code options -> options.sessionTtl(Duration.ofSeconds(3))}.
     *
     * @throws IllegalArgumentException if there is a client of that name, or an option breaks a rule
     */
    public synchronized NamespaceManager client(String name, Consumer<NamespaceManager.Builder> options) {
        if (clients.values().stream().anyMatch(client -> client.name.equals(name))) {
            throw new IllegalArgumentException("there is a client named \"" + name
                    + "\" already; choose another name, or close that client first");
        }
        ManagerBuilder builder = new ManagerBuilder();
        options.accept(builder);
        builder.name(name);
        ClientProcess process = new ClientProcess(clock, () -> node.wire);
        NamespaceManager client = builder.within(
                process, process, clock::wallClock, () -> clients.values().removeIf(other -> other.process == process));
        clients.put(client, new Client(name, process));
        return client;
    }

    private Client find(NamespaceManager client) {
        Client found = clients.get(client);
        if (found == null) {
            throw new IllegalArgumentException(
                    "this is no open client of this cluster; use one that client(...) of the same cluster has returned");
        }
        return found;
    }

    // ---- what happens to them

    /**
     * The client's process stands still, as in a long garbage collection: it sends nothing, and hears nothing. Calls to it wait for
     * {@link #resume}. Its leases end when its session's ttl has passed.
     */
    public void pause(NamespaceManager client) {
        settle();
        find(client).process.pause();
    }

    /** The client's process goes on, with everything that came meanwhile. */
    public void resume(NamespaceManager client) {
        find(client).process.resume();
    }

    /** Nothing passes between the client and the cluster any more. The client runs, and finds out when it hears nothing. */
    public void partition(NamespaceManager client) {
        settle();
        find(client).process.cutOff();
    }

    /** The client reaches the cluster again, by new connections. */
    public void heal(NamespaceManager client) {
        find(client).process.reconnect();
    }

    /**
     * The cluster ends the client's session at once, with its leases and ephemeral elements. The client is told {@link
     * io.whatnot.client.LossReason#REVOKED}, as when an operator ends a session. Its next request opens a new one.
     *
     * @throws IllegalStateException if the client has no session: it opens one for its first request
     */
    public void expire(NamespaceManager client) throws InterruptedException {
        String name = find(client).name;
        for (var session : node.engine.image().sessions().all()) {
            if (session.value().name().equals(name)) {
                synchronized (operating) { // for two clients never have the same name
                    try (NamespaceManager operator = client(OPERATOR)) {
                        operator.admin().endSession(session.key());
                    }
                }
                return;
            }
        }
        throw new IllegalStateException("client \"" + name + "\" has no session yet; let it make a request first");
    }

    // ---- what happens to the cluster

    /**
     * All nodes stop at once and start again with empty memory. Elements are gone. Clients get back the leases that they held; see {@link
     * NamespaceManager.Builder#onRecovered}. For others the cluster refuses changes until the longest ttl of a session has passed.
     */
    public synchronized void loseMemory() {
        Node before = node;
        before.engine.close();
        node = start(before.log.afterLossOfMemory());
        processes().forEach(ClientProcess::breakConnections);
    }

    private List<ClientProcess> processes() {
        return clients.values().stream().map(Client::process).toList();
    }

    /**
     * Lets time pass for the cluster and its clients, within milliseconds: heartbeats are sent and deadlines end on the way, each at its
     * time. A day takes a few seconds. Work that clients do on threads of their own, such as that of a rate limiter, takes real time:
     * to wait for it, let time pass in steps until it is done.
     */
    public void pass(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("time to pass is " + time + ", but time can't go back");
        }
        settle();
        clock.pass(time, this::settle);
    }

    /** Waits while another thread is about to send or apply what a client has requested at this time. */
    private void settle() {
        while (!(clients.keySet().stream().allMatch(client -> ((ClientManager) client).isIdle())
                && node.log.isIdle())) {
            Thread.onSpinWait();
        }
    }

    /** Closes all clients, and ends the cluster. */
    @Override
    public void close() {
        processes().forEach(process -> {
            process.reconnect();
            process.resume();
        });
        List.copyOf(clients.keySet()).forEach(NamespaceManager::close);
        node.engine.close();
        clock.close();
    }
}
