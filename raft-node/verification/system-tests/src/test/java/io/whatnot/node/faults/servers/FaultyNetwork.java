package io.whatnot.node.faults.servers;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.core.testing.proxy.Link;
import io.whatnot.core.testing.proxy.Route;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A network on loopback whose links can be cut, slowed and broken, each direction by itself, without any privilege.
 *
 * <p>Every process has an address of its own in a block 127.a.b.0 that this run alone uses, and is told by a hosts file of
 * its own that each node is at another address: there a proxy listens at the node's ports and passes on what comes. What
 * a process sends goes over one {@link Link} for each it sends to, whoever opened the connection.
 *
 * <p>Each process has two proxy addresses for each node. A node moves when the hosts files change from one to the other.
 */
final class FaultyNetwork implements AutoCloseable {
    private static final int PROCESSES_MAX = 20;
    private static final int NODES_MAX = 5;

    /** The JVM of a process keeps the address of a name for 30 s by default, which a run would mostly wait for. */
    private static final String SHORT_NAME_CACHE = "-Dsun.net.inetaddr.ttl=1";

    /** Who answers new connections to a node's address. */
    enum Occupant {
        NODE,
        /** The process that listens at {@link #strangerAddress}. */
        STRANGER,
        /** Nobody: connections get no answer, not even a reset. */
        NOBODY
    }

    private final int nodes;
    private final String block;
    private final int[] clientPorts;
    private final int[] raftPorts;
    private final int[] etcdPorts;
    private final int processes;
    /** Which of its two addresses each node's name has. */
    private final int[] sides;
    /** By node and side. Guarded by this. */
    private final Occupant[][] occupants;

    private final Map<Path, Integer> hostsFiles = new HashMap<>();
    private final FaultyProxy proxy;

    private FaultyNetwork(int nodes, int processes, String block, long seed) throws IOException {
        this.nodes = nodes;
        this.block = block;
        this.clientPorts = freePorts();
        this.raftPorts = freePorts();
        this.etcdPorts = freePorts();
        this.processes = processes;
        this.sides = new int[nodes];
        this.occupants = new Occupant[nodes][];
        Arrays.setAll(occupants, node -> new Occupant[] {Occupant.NODE, Occupant.NOBODY});
        this.proxy = new FaultyProxy(seed);
    }

    /**
     * A network of so many processes, the first of which are nodes; the others are clients, who talk to nodes alone.
     *
     * @throws IOException if there is no block of addresses that nobody uses
     */
    static FaultyNetwork of(int nodes, int processes, long seed) throws IOException {
        if (processes > PROCESSES_MAX) {
            throw new IllegalArgumentException(processes + " processes, but there may be at most " + PROCESSES_MAX);
        }
        Random random = new Random();
        for (int attempt = 0; attempt < 10; attempt++) {
            String block = "127." + (16 + random.nextInt(200)) + "." + random.nextInt(256) + ".";
            FaultyNetwork network = new FaultyNetwork(nodes, processes, block, seed);
            try {
                network.listen();
                return network;
            } catch (BindException e) {
                network.close();
            }
        }
        throw new IOException("in ten blocks of loopback addresses some port was taken; look who listens there");
    }

    private int[] freePorts() throws IOException {
        int[] ports = new int[nodes];
        for (int node = 0; node < nodes; node++) {
            ports[node] = FreePorts.port(address(node));
        }
        return ports;
    }

    private void listen() throws BindException {
        for (int to = 0; to < nodes; to++) {
            listen(to);
        }
    }

    private void listen(int to) throws BindException {
        for (int from = 0; from < processes; from++) {
            for (int side = 0; side < 2 && from != to; side++) {
                listen(from, to, side, clientPorts[to]);
                listen(from, to, side, from < nodes ? raftPorts[to] : etcdPorts[to]);
            }
        }
    }

    /**
     * From now on a node is at other ports of the same address, behind the same links; at the ports it had it can still be
     * reached.
     *
     * @throws IOException if the ports that are free there are taken at the proxies
     */
    void moveToOtherPorts(int node) throws IOException {
        for (int attempt = 0; attempt < 10; attempt++) {
            clientPorts[node] = FreePorts.port(address(node));
            raftPorts[node] = FreePorts.port(address(node));
            etcdPorts[node] = FreePorts.port(address(node));
            try {
                listen(node);
                return;
            } catch (BindException e) {
                // others are tried; who connects to those that were bound is turned away, for nobody listens there
            }
        }
        throw new IOException("ten times some port was taken at the proxies of " + name(node));
    }

    private void listen(int from, int to, int side, int port) throws BindException {
        proxy.listen(proxyAddress(from, to, side) + ":" + port, source -> switch (occupant(to, side)) {
            case NODE -> new Route.Forward(address(from), address(to), address(to) + ":" + port);
            case STRANGER -> new Route.Forward(address(from), address(to), strangerAddress() + ":" + port);
            case NOBODY -> Route.Drop.SWALLOW;
        });
    }

    private synchronized Occupant occupant(int node, int side) {
        return occupants[node][side];
    }

    private String address(int process) {
        return block + (process + 1);
    }

    private String proxyAddress(int from, int to, int side) {
        return block + (50 + (2 * from + side) * NODES_MAX + to);
    }

    // ---- who is where

    int nodes() {
        return nodes;
    }

    int processes() {
        return processes;
    }

    static String name(int node) {
        return "n" + (node + 1);
    }

    /** What the nodes and clients are told of where a node's clients reach it. */
    String clientEndpoint(int node) {
        return name(node) + ":" + clientPorts[node];
    }

    String raftEndpoint(int node) {
        return name(node) + ":" + raftPorts[node];
    }

    /** Where a node listens: whoever goes there is not hindered. */
    String clientListener(int node) {
        return address(node) + ":" + clientPorts[node];
    }

    String raftListener(int node) {
        return address(node) + ":" + raftPorts[node];
    }

    String etcdListener(int node) {
        return address(node) + ":" + etcdPorts[node];
    }

    /** Where a client reaches a node's port for etcd now, over the links of that process. */
    InetSocketAddress etcdAddress(int process, int node) {
        return new InetSocketAddress(proxyAddress(process, node, sides[node]), etcdPorts[node]);
    }

    /** All names and addresses at which a node may answer. */
    List<String> hosts() {
        List<String> hosts = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            hosts.addAll(List.of(name(node), address(node)));
        }
        hosts.add(strangerAddress());
        return hosts;
    }

    /** An address that no node and no proxy has. */
    String spareAddress() {
        return block + "254";
    }

    /** Where a node of another cluster listens, at the ports of the node whose address it takes. */
    String strangerAddress() {
        return block + "253";
    }

    /** The flags of a JVM that finds the nodes where that process does, by a hosts file that is written here. */
    List<String> nameFlags(int process, Path file) throws IOException {
        return List.of("-Djdk.net.hosts.file=" + writeHosts(process, file), SHORT_NAME_CACHE);
    }

    /** Writes where the nodes are for that process, now and whenever one moves. */
    Path writeHosts(int process, Path file) throws IOException {
        hostsFiles.put(file, process);
        List<String> lines = new ArrayList<>();
        lines.add("127.0.0.1 localhost");
        for (int node = 0; node < nodes; node++) {
            lines.add((node == process ? address(node) : proxyAddress(process, node, sides[node])) + " " + name(node));
        }
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".next"), lines);
        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    // ---- faults

    /** Changes the link from one process to another; returns when it is changed. */
    void change(int from, int to, Consumer<Link> change) {
        proxy.change(address(from), address(to), change);
    }

    /** Changes both links between two processes. */
    void changeBoth(int one, int other, Consumer<Link> change) {
        change(one, other, change);
        change(other, one, change);
    }

    /** Changes who answers at the address that a node's name has now. */
    synchronized void occupy(int node, Occupant occupant) {
        occupants[node][sides[node]] = occupant;
    }

    /** Gives a node's name its other address, where the node answers. The old address keeps its occupant. */
    void moveToOtherAddress(int node) throws IOException {
        sides[node] = 1 - sides[node];
        occupy(node, Occupant.NODE);
        for (Map.Entry<Path, Integer> hosts : Map.copyOf(hostsFiles).entrySet()) {
            writeHosts(hosts.getValue(), hosts.getKey());
        }
    }

    /** All links are as they were. */
    void heal() {
        proxy.heal();
    }

    @Override
    public void close() {
        proxy.close();
    }
}
