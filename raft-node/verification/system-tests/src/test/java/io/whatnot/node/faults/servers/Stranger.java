package io.whatnot.node.faults.servers;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.node.cluster.NodeProcess;
import io.whatnot.node.faults.clients.Certificates;
import io.whatnot.node.faults.clients.Client;
import io.whatnot.node.faults.clients.RegisterLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The only node of another cluster. It has the name and the endpoints of one of our nodes, and can take its address. */
final class Stranger implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(60);

    private final FaultyNetwork network;
    private final int node;
    private final NodeProcess process;

    private Stranger(FaultyNetwork network, int node, NodeProcess process) {
        this.network = network;
        this.node = node;
        this.process = process;
    }

    /** Returns when its cluster accepts writes. No process is led to it yet. */
    static Stranger start(FaultyNetwork network, int node, String id, String cluster, Path folder)
            throws IOException, InterruptedException {
        String name = FaultyNetwork.name(node);
        String address = network.strangerAddress();
        String clientListener = network.clientEndpoint(node).replace(name, address);
        Path hosts = Files.write(folder.resolve("hosts"), List.of("127.0.0.1 localhost", address + " " + name));
        List<String> arguments = new ArrayList<>(List.of(
                "--cluster=" + cluster,
                "--node=" + id,
                "--data=" + folder.resolve("data"),
                "--nodes=" + id + "=" + network.clientEndpoint(node) + "/" + network.raftEndpoint(node),
                "--listen.client=" + clientListener,
                "--listen.raft=" + network.raftEndpoint(node).replace(name, address)));
        arguments.addAll(Certificates.ofStranger(cluster));
        List<String> flags = List.of("-Djdk.net.hosts.file=" + hosts, "-Dorg.slf4j.simpleLogger.defaultLogLevel=info");
        NodeProcess process = NodeProcess.start(folder.resolve("log"), NodeProcess.class, flags, arguments);
        try (NamespaceManager manager = Certificates.client()
                .cluster(cluster)
                .followLeader(false)
                .requestTimeout(START)
                .connect(clientListener)) {
            // The checkers find a watch or cache that shows this register.
            Client.namespace(manager).put(RegisterLoad.ROOT + "/stranger", Value.of("stranger"));
        } catch (RuntimeException | InterruptedException e) {
            process.close();
            throw e;
        }
        return new Stranger(network, node, process);
    }

    /** New connections to the node's present address reach this stranger, on both ports. */
    void takeAddress() {
        network.occupy(node, FaultyNetwork.Occupant.STRANGER);
    }

    @Override
    public void close() {
        process.close();
    }
}
