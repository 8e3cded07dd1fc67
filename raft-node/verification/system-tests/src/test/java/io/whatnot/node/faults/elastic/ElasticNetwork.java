package io.whatnot.node.faults.elastic;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.core.testing.proxy.Link;
import io.whatnot.core.testing.proxy.Route;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network on loopback for processes that come and go. All of them know an instance by the same address, as DNS
 * requires. A proxy listens there, and passes on to two other ports of that address. It picks the {@link Link} by the
 * address that a connection comes from: see {@link BoundSockets}.
 *
 * <p>The service is an endpoint that passes each connection to some ready instance, like a load balancer.
 */
final class ElasticNetwork implements AutoCloseable {
    private static final int ADDRESSES_PER_BLOCK = 250;

    private final String prefix = "127." + (16 + new Random().nextInt(200)) + ".";
    private final AtomicInteger addresses = new AtomicInteger();
    private final int advertisedPort = freePair();
    private final int listenPort = freePair();
    private final String serviceAddress = newAddress();
    private final FaultyProxy proxy;
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final List<String> ready = new CopyOnWriteArrayList<>();

    private final Random random;

    ElasticNetwork(long seed) throws IOException {
        random = new Random(seed);
        proxy = new FaultyProxy(seed);
        proxy.listen(service(), this::balance);
    }

    private static int freePair() throws IOException {
        String endpoint = FreePorts.pairs(1).get(0);
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    // ---- who is where

    /** An address that no process has had. */
    String newAddress() {
        int count = addresses.getAndIncrement();
        return prefix + count / ADDRESSES_PER_BLOCK + "." + (1 + count % ADDRESSES_PER_BLOCK);
    }

    /** The endpoint that the instance at this address advertises. */
    String endpoint(String address) {
        return address + ":" + advertisedPort;
    }

    private String raftEndpoint(String address) {
        return address + ":" + (advertisedPort + 1);
    }

    /** Where that instance listens for clients; there are no faults on this way. */
    String clientListener(String address) {
        return address + ":" + listenPort;
    }

    String raftListener(String address) {
        return address + ":" + (listenPort + 1);
    }

    String service() {
        return endpoint(serviceAddress);
    }

    /** An instance is about to start at this address. */
    void open(String address) throws IOException {
        silent.remove(address);
        if (!proxy.listensAt(endpoint(address))) {
            proxy.listen(endpoint(address), source -> route(source, address, clientListener(address)));
            proxy.listen(raftEndpoint(address), source -> route(source, address, raftListener(address)));
        }
    }

    /** The service begins to pass connections to this instance. */
    void addToService(String address) {
        ready.add(address);
    }

    void removeFromService(String address) {
        ready.remove(address);
    }

    /** The instance has ended, and its address refuses connections. */
    void refuse(String address) {
        if (!silent.contains(address)) {
            proxy.stopListening(endpoint(address));
            proxy.stopListening(raftEndpoint(address));
        }
    }

    /** The instance's machine is gone: neither its connections nor new ones get an answer or a reset. */
    void silence(String address) {
        silent.add(address);
        proxy.changeAll((from, to, link) -> {
            if (from.equals(address) || to.equals(address)) {
                link.silenceConnections();
            }
        });
    }

    // ---- faults

    /** Replaces the state of the network. The parties of a link are addresses. */
    void impose(FaultyProxy.LinkFault fault) {
        proxy.impose(fault);
    }

    void heal() {
        proxy.heal();
    }

    /** Whether bytes pass in both directions between these addresses. */
    boolean connects(String one, String other) {
        return !proxy.isStalled(one, other) && !proxy.isStalled(other, one);
    }

    /** In a partition, a client gets an instance on its own side. */
    private Route balance(String from) {
        List<String> reachable =
                ready.stream().filter(to -> !proxy.isStalled(from, to)).toList();
        if (reachable.isEmpty()) {
            return Route.Drop.CLOSE;
        }
        String to = reachable.get(random.nextInt(reachable.size()));
        return route(from, to, clientListener(to));
    }

    private Route route(String from, String to, String listener) {
        return silent.contains(to) ? Route.Drop.SWALLOW : new Route.Forward(from, to, listener);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
