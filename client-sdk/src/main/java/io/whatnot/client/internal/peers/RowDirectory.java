package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.embedded.Directory;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The platform of one instance, with a row for each instance, whose name is its endpoint. Its content has the nonce, the port for peers,
 * the word {@code outsider} if it is one, and the certificate of its {@link KeyRing}, with blanks between them.
 */
public abstract sealed class RowDirectory implements Directory, AutoCloseable permits JdbcDirectory, FileDirectory {
    private static final Pattern INSTANCE = Pattern.compile("-?[0-9]+ ([0-9]{1,5})( outsider)?( .*)?");
    private static final String OUTSIDER = " outsider";

    /** Beside 0.7: it takes a row that ends after the port for one of 0.6, and then accepts the key in a leftover row "secret". */
    private static final String WITHOUT_KEY = " without-key";

    private final Peers peers;
    private final Row.Source rows;
    private final String endpoint;
    private final int peerPort;
    private final @Nullable KeyRing keys;

    RowDirectory(
            Peers peers,
            Row.Source rows,
            String endpoint,
            int peerPort,
            @Nullable ClusterSecret own,
            PeersContext context) {
        this.peers = peers;
        this.rows = rows;
        this.endpoint = endpoint;
        this.peerPort = peerPort;
        this.keys = own == null ? null : new KeyRing(own, rows, context);
    }

    /** Writes the row of this instance, and returns whether it was missing. */
    abstract boolean writeOwnRow(String content) throws IOException;

    /** Call after the instance has stopped. If its row can't be deleted now, a leader does that later. */
    @Override
    public abstract void close();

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

    /** Writes the own row each time. So a read-only store counts as down, and nobody takes over as soon as it is back. */
    @Override
    public Listing enter(long nonce, boolean isOutsider) throws IOException {
        boolean wasMissing = writeOwnRow(nonce + " " + peerPort + (isOutsider ? OUTSIDER : "")
                + (keys == null ? WITHOUT_KEY : " " + keys.ownCertificate()));
        Map<String, Entry> entries = new LinkedHashMap<>();
        (keys == null ? rows.readAll() : keys.read())
                .stream()
                        .filter(RowDirectory::isOfInstance)
                        .forEach(row -> entries.put(Endpoints.checked(row.name()), entryOf(row)));
        entries.put(endpoint, new Entry(0, peerPort, isOutsider));
        return new Listing(entries, wasMissing);
    }

    /** An operator's row may have a name such as {@code ticket:4711}. */
    static boolean isOfInstance(Row row) {
        return Endpoints.isOne(row.name()) && !row.content().strip().startsWith("-----BEGIN");
    }

    private static Entry entryOf(Row row) {
        Matcher content = INSTANCE.matcher(row.content());
        return content.matches()
                ? new Entry(row.version(), Integer.parseInt(content.group(1)), content.group(2) != null)
                : new Entry(row.version(), 0, false);
    }
}
