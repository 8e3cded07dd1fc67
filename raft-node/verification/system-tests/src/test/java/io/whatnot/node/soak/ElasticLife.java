package io.whatnot.node.soak;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.h2.tools.Server;

/**
 * Four instances with TLS and a database, and a client. All instances share one temporary folder, as on one machine.
 *
 * <p>Two instances never restart. One loses its vote again and again, and so builds its node anew. That would hide a leak
 * within a node, so the other keeps its vote.
 */
final class ElasticLife implements Life {
    private static final int CHANGING = 2;

    /** Long enough for an election, and too short for the new leader to remove the old one. */
    private static final long LEADERS_PAUSE_MILLIS = 2_500;

    private final Path folder;
    private final Server database;
    private final int port;
    private final Deployment others = new Deployment(number -> instance("instance-" + number, 1 + number));
    private final List<NodeProcess> steady = new ArrayList<>();

    ElasticLife(Path folder) throws IOException, SQLException {
        this.folder = folder;
        String endpoint = FreePorts.pairs(1).get(0);
        port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        Files.writeString(
                folder.resolve(Application.SECRET_FILE),
                ClusterSecret.create(Application.CLUSTER).text());
        System.setProperty("h2.bindAddress", "127.0.0.1");
        database = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
        DriverManager.getConnection("jdbc:h2:mem:soak;DB_CLOSE_DELAY=-1").close();
    }

    /** Each instance has an address of its own on loopback, as a pod has in its network. */
    private String endpoint(int number) {
        return "127.1." + number / 250 + "." + (1 + number % 250) + ":" + port;
    }

    private NodeProcess instance(String name, int number) throws IOException {
        String url = "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:soak";
        return Application.start(folder, name, folder.resolve("tmp-instances"), "instance", url, endpoint(number));
    }

    @Override
    public List<Probe> begin() throws IOException {
        steady.add(instance("instance", 0));
        steady.add(instance(Probe.REJOINING, 1));
        for (int i = 0; i < CHANGING; i++) {
            others.add();
        }
        steady.add(Application.start(folder, "client", folder.resolve("tmp-client"), "client", endpoint(2)));
        return List.of(
                new Probe("instance", steady.get(0), folder, folder.resolve("tmp-instances")),
                new Probe(Probe.REJOINING, steady.get(1), folder, folder.resolve("tmp-instances")),
                new Probe("client", steady.get(2), folder, folder.resolve("tmp-client")));
    }

    @Override
    public void update() throws IOException, InterruptedException {
        others.update();
    }

    @Override
    public void crash() throws IOException, InterruptedException {
        others.crash();
    }

    @Override
    public void pause() throws IOException, InterruptedException {
        String log = steady.get(0).output();
        if (log.lastIndexOf("This node is the leader") > log.lastIndexOf("Following ")) {
            Life.pause(steady.get(0), LEADERS_PAUSE_MILLIS);
        }
        Life.pause(steady.get(1), PAUSE_MILLIS);
    }

    @Override
    public void close() {
        others.close();
        steady.forEach(NodeProcess::close);
        database.stop();
    }
}
