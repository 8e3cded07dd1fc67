package io.whatnot.client.internal.peers;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A table as the platform of one instance. The cluster has the rows {@code record} and {@code secret}, and a row for
 * each instance, whose name is its endpoint. Its content has the nonce, the port for peers, and the word {@code outsider} if it is one,
 * with blanks between them. Release 0.4 leaves it empty.
 */
public final class JdbcDirectory implements Directory, AutoCloseable {
    private static final Pattern INSTANCE = Pattern.compile("-?[0-9]+ ([0-9]{1,5})( .*)?");
    private static final String OUTSIDER = " outsider";
    private static final String SECRET = "secret";

    private final JdbcPeers peers;
    private final PeerTable table;
    private final String endpoint;
    private final @Nullable CurrentSecret secret;
    private final int peerPort;
    private final Logger log;
    private final JdbcRecord record;
    private final ProcessLock lock;

    /** The text of the table's secret; empty until it has been read. */
    private volatile String adopted = "";

    private volatile boolean needsNewSecret;
    private volatile boolean hasEntered;

    JdbcDirectory(
            JdbcPeers peers,
            PeerTable table,
            String endpoint,
            int peerPort,
            @Nullable CurrentSecret secret,
            JdbcContext context) {
        this.peers = peers;
        this.table = table;
        this.endpoint = endpoint;
        this.secret = secret;
        this.peerPort = peerPort;
        this.log = context.log();
        this.lock = new ProcessLock(context.folder());
        this.record = new JdbcRecord(table, lock, log);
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
    public boolean alwaysAwaitsFence() {
        return peers.alwaysAwaitsFence();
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
    public Listing enter(long nonce, boolean isOutsider) throws IOException {
        if (needsNewSecret) {
            table.overwrite(SECRET, ClusterSecret.create(table.cluster()).text());
            needsNewSecret = false;
        }
        Map<String, PeerTable.Row> rows = new LinkedHashMap<>();
        table.readAll(Instances.COUNT_MAX + 2).forEach(row -> rows.put(row.name(), row));
        if (secret != null) {
            adopt(secret, Optional.ofNullable(rows.get(SECRET)));
        }
        String content = nonce + " " + peerPort + (isOutsider ? OUTSIDER : "");
        boolean wasMissing = !table.overwrite(endpoint, content);
        if (wasMissing && !table.insert(endpoint, content) && !table.overwrite(endpoint, content)) {
            throw table.wrongKey();
        }
        hasEntered = true;

        Map<String, Entry> entries = new LinkedHashMap<>();
        rows.values().stream()
                .filter(row -> Endpoints.isOne(row.name()))
                .forEach(row -> entries.put(Endpoints.checked(row.name()), entryOf(row)));
        entries.put(endpoint, new Entry(0, peerPort, isOutsider));
        PeerTable.Row recorded = rows.get(JdbcRecord.NAME);
        return new Listing(entries, recorded == null ? 0 : recorded.version(), wasMissing, table.incarnation(SECRET));
    }

    private static Entry entryOf(PeerTable.Row row) {
        Matcher content = INSTANCE.matcher(row.content());
        return new Entry(
                row.version(),
                content.matches() ? Integer.parseInt(content.group(1)) : 0,
                row.content().contains(OUTSIDER));
    }

    @Override
    public boolean hasNonce(String other, long nonce) throws IOException {
        return table.beginsWith(other, nonce + " ");
    }

    @Override
    public void discardSecret() {
        needsNewSecret = secret != null;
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
        return Optional.of(record);
    }

    @Override
    public Identity identify() {
        return new Identity("", lock.acquire(), "", "");
    }

    @Override
    public Fate fateOf(Identity process) {
        return lock.hasEnded(process.evidence())
                ? Fate.ended("its process on this machine has ended")
                : Fate.unknown("it runs, or has not run on this machine");
    }

    /** Call after the instance has stopped. If its row can't be deleted now, a leader does that later. */
    @Override
    public void close() {
        boolean isUnrecorded = false;
        try {
            if (hasEntered) {
                hasEntered = false;
                table.deleteAndClose(endpoint);
            } else {
                table.close();
            }
        } catch (IOException e) {
            isUnrecorded = true;
            log.warn(
                    "This instance could not tell its database that it has stopped. If it was the last one, the next start takes that for a crash. Close the NamespaceManager before its data source, and stop the database last. The failure: {}",
                    e.getMessage());
        } finally {
            lock.release(isUnrecorded);
        }
    }
}
