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
 * A table as the platform of one instance. The cluster has the row {@code record}, and a row for each instance, whose name is its
 * endpoint. Its content has the nonce, the port for peers, the word {@code outsider} if it is one, and the certificate of its {@link
 * KeyRing}, with blanks between them.
 */
public final class JdbcDirectory implements Directory, AutoCloseable {
    private static final Pattern INSTANCE = Pattern.compile("-?[0-9]+ ([0-9]{1,5})( outsider)?( .*)?");
    private static final String OUTSIDER = " outsider";

    /** Beside 0.7: it takes a row that ends after the port for one of 0.6, and then accepts the key in a leftover row "secret". */
    private static final String WITHOUT_KEY = " without-key";

    private final JdbcPeers peers;
    private final PeerTable table;
    private final String endpoint;
    private final @Nullable KeyRing keys;
    private final int peerPort;
    private final Logger log;
    private final JdbcRecord record;
    private final ProcessLock lock;
    private final Neighbours neighbours;

    private volatile boolean hasEntered;

    JdbcDirectory(
            JdbcPeers peers,
            PeerTable table,
            String endpoint,
            int peerPort,
            @Nullable ClusterSecret own,
            JdbcContext context) {
        this.peers = peers;
        this.table = table;
        this.endpoint = endpoint;
        this.keys = own == null ? null : new KeyRing(own, table, context);
        this.peerPort = peerPort;
        this.log = context.log();
        this.lock = new ProcessLock(context.folder(), table.cluster(), Endpoints.port(endpoint));
        this.neighbours = new Neighbours(table.cluster(), endpoint, lock, peers.isOfTest());
        this.record = new JdbcRecord(
                table, lock, neighbours, peers.fencedAfter().orElseThrow().toMillis(), context);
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
        return keys == null ? null : keys.credentials();
    }

    @Override
    public int keysHash() {
        return keys == null ? 0 : keys.hash();
    }

    @Override
    public void followKeys(int sign) {
        if (keys != null) {
            keys.follow(sign);
        }
    }

    /** Writes the own row each time. So a read-only database counts as down, and nobody takes over as soon as it is back. */
    @Override
    public Listing enter(long nonce, boolean isOutsider) throws IOException {
        record.lookFirst();
        neighbours.uses(table.dialect());
        String content = nonce + " " + peerPort + (isOutsider ? OUTSIDER : "")
                + (keys == null ? WITHOUT_KEY : " " + keys.ownCertificate());
        boolean wasMissing = !table.overwrite(endpoint, content);
        if (wasMissing && !table.insert(endpoint, content) && !table.overwrite(endpoint, content)) {
            throw table.wrongKey();
        }
        hasEntered = true;
        Map<String, Entry> entries = new LinkedHashMap<>();
        (keys == null ? table.readAll(Instances.ROWS_MAX) : keys.read())
                .stream()
                        .filter(JdbcDirectory::isOfInstance)
                        .forEach(row -> entries.put(Endpoints.checked(row.name()), entryOf(row)));
        entries.put(endpoint, new Entry(0, peerPort, isOutsider));
        return new Listing(entries, wasMissing);
    }

    /** An operator's row may have a name such as {@code ticket:4711}. */
    static boolean isOfInstance(PeerTable.Row row) {
        return Endpoints.isOne(row.name()) && !row.content().strip().startsWith("-----BEGIN");
    }

    private static Entry entryOf(PeerTable.Row row) {
        Matcher content = INSTANCE.matcher(row.content());
        return content.matches()
                ? new Entry(row.version(), Integer.parseInt(content.group(1)), content.group(2) != null)
                : new Entry(row.version(), 0, false);
    }

    @Override
    public boolean hasNonce(String other, long nonce) throws IOException {
        return table.beginsWith(other, nonce + " ");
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
            neighbours.close();
        }
    }
}
