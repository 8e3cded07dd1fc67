package io.whatnot.node.cluster;

import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.h2.tools.Server;

/** An H2 server on loopback, in which processes of any version keep their table of peers. */
final class PeersDatabase implements AutoCloseable {
    private final String name = "mem:" + UUID.randomUUID();
    private final int port = FreePorts.port("127.0.0.1");
    private final Connection own = DriverManager.getConnection("jdbc:h2:" + name);
    private final Server server;

    PeersDatabase() throws IOException, SQLException {
        server = Server.createTcpServer("-tcpPort", Integer.toString(port), "-tcpDaemon")
                .start();
    }

    String url() {
        return "jdbc:h2:tcp://127.0.0.1:" + port + "/" + name;
    }

    /** It keeps its data. */
    void stop() {
        server.stop();
    }

    void restart() throws SQLException {
        server.start();
    }

    String content(String row) throws SQLException {
        return String.join("", query("select content from whatnot_peers where name = '" + row + "'"));
    }

    /** The statements that create the table with its rows. */
    List<String> dump() throws SQLException {
        return query("script simple columns nopasswords nosettings noversion table whatnot_peers").stream()
                .filter(statement -> !statement.startsWith("CREATE USER") && !statement.startsWith("--"))
                .toList();
    }

    void restore(Path dump) throws IOException, SQLException {
        try (Statement statement = own.createStatement()) {
            statement.execute(Files.readString(dump));
        }
    }

    private List<String> query(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = own.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    @Override
    public void close() throws SQLException {
        server.stop();
        own.close();
    }
}
