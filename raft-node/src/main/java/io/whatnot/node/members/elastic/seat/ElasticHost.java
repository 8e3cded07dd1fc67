package io.whatnot.node.members.elastic.seat;

import io.whatnot.core.engine.base.ReplicatedLog.Memory;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.RaftPort;
import io.whatnot.node.raft.ReplicaOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.io.IOException;
import java.nio.file.Path;

/** A host on JRaft. Its port stays bound from its creation until it is closed. */
public final class ElasticHost implements Host {
    /** What to do if one of an instance's ports can't be used. */
    public static final String PORT_REMEDY = "An instance needs the port of its address and the next one. Set"
            + " WHATNOT_ADDRESS to host:port, with a host of this machine where both are free. Behind published ports, set listen.client and listen.raft";

    /** Elastic and other nodes refuse each other, because they give different names for their cluster. */
    private static final String SUFFIX = RaftRpcServer.ELASTIC;

    /** Puts an engine and the servers for clients around the log of a seat. */
    public interface Nodes {
        /** Returns what stops them. */
        Runnable start(NodeLog log, Seat.Owner owner) throws IOException;

        /** Opens or keeps the connection by which the latest node would forward requests to this endpoint. */
        void keepConnection(String endpoint);

        /** Called when the host is closed, after the last seat. */
        void close();
    }

    private final ReplicaOptions options;
    private final Path folder;
    private final Nodes nodes;
    private final RaftPort port;
    private final RaftRpcClient client;
    private final PortCalls calls;
    private final RoomGauge room;

    /**
     * Begins to listen for the other instances.
     *
     * @param endpoint this instance's endpoint for clients
     * @param listen where it listens for the other instances
     * @param folder for temporary files; the caller deletes it
     */
    public ElasticHost(
            String cluster,
            String endpoint,
            String listen,
            NodeTransport transport,
            ReplicaOptions options,
            Path folder,
            Nodes nodes)
            throws IOException {
        this.options = options;
        this.folder = folder;
        this.nodes = nodes;
        Memory heap = new Memory(Runtime.getRuntime().maxMemory(), options.logHeapBytes(), 0);
        this.room = new RoomGauge(heap.stateBytesMax());
        this.port = new RaftPort(cluster + SUFFIX, listen, transport, false);
        PeerPorts peerPorts = new PeerPorts();
        port.redirect(peerPorts::redirect);
        port.closeIdleConnections();
        this.client = port.newClient(endpoint + " (instance)");
        this.calls = new PortCalls(client, peerPorts);
        port.server().registerProcessor(calls);
        try {
            port.listen(PORT_REMEDY);
        } catch (IOException e) {
            closePort();
            throw e;
        }
    }

    @Override
    public InstanceCalls calls() {
        return calls;
    }

    @Override
    public Room room() {
        return room.measure();
    }

    @Override
    public int exhaustions() {
        return room.exhaustions();
    }

    @Override
    public Seat open(MemberId id, Seat.Owner owner) throws IOException {
        return new RaftSeat(id, owner, options, port, folder, nodes);
    }

    @Override
    public void close() {
        closePort();
        nodes.close();
    }

    private void closePort() {
        client.shutdown();
        port.close();
    }
}
