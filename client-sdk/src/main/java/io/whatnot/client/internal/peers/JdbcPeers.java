package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The options of {@code Peers.jdbc}. Each instance {@linkplain #open opens} a directory of its own with them. */
public final class JdbcPeers implements Peers.Jdbc, SelfListedPeers {
    private static final Pattern TABLE =
            Pattern.compile("([A-Za-z_][A-Za-z0-9_]{0,62}\\.)?[A-Za-z_][A-Za-z0-9_]{0,62}");

    private final DataSource database;
    private final String table;
    private final @Nullable String host;
    private final Duration fence;
    private final boolean isOfTest;

    private JdbcPeers(DataSource database, String table, @Nullable String host, Duration fence, boolean isOfTest) {
        this.database = database;
        this.table = table;
        this.host = host;
        this.fence = fence;
        this.isOfTest = isOfTest;
    }

    /** See {@link Peers#jdbc}. */
    public static Peers.Jdbc of(DataSource database) {
        return new JdbcPeers(
                Objects.requireNonNull(database, "database must not be null"),
                "whatnot_peers",
                null,
                FenceTime.USUAL,
                false);
    }

    @Override
    public Peers.Jdbc table(String name) {
        String stripped = Objects.requireNonNull(name, "name must not be null").strip();
        if (!TABLE.matcher(stripped).matches()) {
            throw new IllegalArgumentException("the table is named \"" + name + "\". Use at most 63 letters, digits and"
                    + " underscores, with a letter first; a schema and a dot may come before them");
        }
        return new JdbcPeers(database, stripped, host, fence, isOfTest);
    }

    @Override
    public Peers.Jdbc host(String name) {
        return new JdbcPeers(database, table, OwnAddress.checkedHost(name), fence, isOfTest);
    }

    @Override
    public Peers.Jdbc fenceAfter(Duration time) {
        return new JdbcPeers(database, table, host, FenceTime.checked(time), isOfTest);
    }

    /** For a database that this process has started for a test, so that no other process has instances in it. */
    public Peers.Jdbc ofTest() {
        return new JdbcPeers(database, table, host, fence, true);
    }

    boolean isOfTest() {
        return isOfTest;
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return Optional.of(fence);
    }

    /** Does not name the table, which instances may write with and without its schema. */
    @Override
    public String service() {
        return "the instances in its database";
    }

    /** Its ports are free now. Another process may yet take them first. */
    @Override
    public String ownEndpoint() throws IOException {
        return OwnAddress.withFreePorts(host != null ? host : OwnAddress.host(new SystemNetwork()));
    }

    @Override
    public JdbcDirectory open(
            String cluster, String endpoint, int peerPort, @Nullable ClusterSecret own, PeersContext context) {
        long restoreMillis =
                fence.toMillis() * 2 / 5; // the leader notices after another fifth, so its fence stays open
        PeerTable rows = new PeerTable(new KeptConnection(database, context), table, cluster, restoreMillis, context);
        return new JdbcDirectory(this, rows, endpoint, peerPort, own, context);
    }

    @Override
    public String toString() {
        return "the instances in the table " + table;
    }
}
