package io.whatnot.client.internal.peers;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table as the platform of one instance. The cluster has the rows {@code record} and {@code secret}, and an empty row for
 * each instance, whose name is its endpoint.
 */
public final class JdbcDirectory implements Directory, AutoCloseable {
    private static final String RECORD = "record";
    private static final String SECRET = "secret";

    private final JdbcPeers peers;
    private final PeerTable table;
    private final String endpoint;
    private final @Nullable CurrentSecret secret;

    /** The text of the table's secret; empty until it has been read. */
    private volatile String adopted = "";

    JdbcDirectory(JdbcPeers peers, PeerTable table, String endpoint, @Nullable CurrentSecret secret) {
        this.peers = peers;
        this.table = table;
        this.endpoint = endpoint;
        this.secret = secret;
    }

    @Override
    public String service() {
        return peers.service();
    }

    @Override
    public String ownEndpoint() {
        return endpoint;
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return peers.fencedAfter();
    }

    @Override
    public @Nullable CurrentSecret secret() {
        return secret;
    }

    /**
     * Writes the own row each time. So a read-only database counts as down, and nobody takes over as soon as it is back. The
     * secret comes first, because the other instances call this one once it is listed.
     */
    @Override
    public List<String> endpoints() throws IOException {
        List<PeerTable.Row> rows = table.readAll(Instances.COUNT_MAX + 2);
        if (secret != null) {
            adopt(secret, rows.stream().filter(row -> row.name().equals(SECRET)).findAny());
        }
        if (!table.touch(endpoint) && !table.insert(endpoint, "") && !table.touch(endpoint)) {
            throw table.wrongKey();
        }
        return Stream.concat(rows.stream().map(PeerTable.Row::name), Stream.of(endpoint))
                .filter(Endpoints::isOne)
                .distinct()
                .toList();
    }

    /** If the row was deleted, a running instance puts it back. */
    private void adopt(CurrentSecret current, Optional<PeerTable.Row> found) throws IOException {
        String text = found.isPresent() ? found.get().content() : propose();
        if (text.equals(adopted)) {
            return;
        }
        try {
            current.replace(
                    ClusterSecret.parse(text, "the secret in the database").requireCluster(table.cluster()));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    e.getMessage() + ". To get a new one, delete the row \"secret\" of " + peers.tableName(), e);
        }
        adopted = text;
    }

    private String propose() throws IOException {
        String own = adopted.isEmpty() ? ClusterSecret.create(table.cluster()).text() : adopted;
        return table.insert(SECRET, own)
                ? own
                : table.read(SECRET)
                        .orElseThrow(() -> new IOException("the database does not show a row that it has. Let the data"
                                + " source read from the primary, and not from a replica. The table's primary key must be"
                                + " (cluster_name, name)"))
                        .content();
    }

    @Override
    public void remove(Collection<String> endpoints) throws IOException {
        table.delete(endpoints);
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(new RecordStore() {
            @Override
            public Optional<Version> read() throws IOException {
                return table.read(RECORD).map(row -> new Version(row.content(), Long.toString(row.version())));
            }

            @Override
            public boolean create(String text) throws IOException {
                table.requireOnlyHome();
                return table.insert(RECORD, text);
            }

            @Override
            public boolean replace(Version read, String text) throws IOException {
                return table.replace(RECORD, Long.parseLong(read.tag()), text);
            }
        });
    }

    /** Call after the instance has stopped. If its row can't be deleted now, a leader does that later. */
    @Override
    public void close() {
        table.deleteAndClose(endpoint);
    }
}
