package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Only for a rolling update from 0.6, whose instances keep one secret in the table, and accept no other. An instance shows that secret
 * while one of them is listed, and deletes it afterwards. An instance of 0.6 that comes back writes a secret again.
 */
final class SharedSecret {
    static final String ROW = "secret";

    /** Each instance learns within the first time that the secret has gone, and accepts it for the second. */
    static final long POLL_MILLIS = 3_000;

    static final long LINGER_MILLIS = 20_000;

    private final ClusterSecret own;
    private final CurrentSecret credentials;
    private final PeerTable table;
    private final Logger log;

    /** The versions of the rows of 0.6 at the last read; null before the first. */
    private @Nullable Map<String, Long> versions;

    private String takenText = "";
    private String certificate = "";
    private volatile boolean isInTable;

    SharedSecret(ClusterSecret own, CurrentSecret credentials, PeerTable table, Logger log) {
        this.own = own;
        this.credentials = credentials;
        this.table = table;
        this.log = log;
    }

    /**
     * Returns the certificate of the secret as PEM; empty if nobody needs it. A running instance takes a secret only from an instance that
     * keeps writing its row, and so not from a restored dump.
     */
    synchronized String follow(List<PeerTable.Row> rows) throws IOException {
        Map<String, Long> before = versions;
        Map<String, Long> old = rows.stream()
                .filter(row -> Endpoints.isOne(row.name()) && JdbcDirectory.isOfRelease06(row))
                .collect(Collectors.toMap(PeerTable.Row::name, PeerTable.Row::version, Math::max));
        versions = old;
        String text = rows.stream()
                .filter(row -> row.name().equals(ROW))
                .map(PeerTable.Row::content)
                .findAny()
                .orElse("");
        if (!text.isEmpty() && old.isEmpty()) {
            table.delete(List.of(ROW));
            log.info("No instance of 0.6 is left, so its secret is deleted from the table.");
            text = "";
        }
        isInTable = !text.isEmpty();
        boolean isAlive = before == null
                || old.entrySet().stream()
                        .anyMatch(row -> !row.getValue().equals(before.getOrDefault(row.getKey(), row.getValue())));
        if (!text.equals(takenText) && (text.isEmpty() || isAlive)) {
            take(text);
        }
        return certificate;
    }

    boolean isInTable() {
        return isInTable;
    }

    private void take(String text) {
        takenText = text;
        certificate = "";
        ClusterSecret shown = own;
        try {
            if (!text.isEmpty()) {
                shown = ClusterSecret.parse(text, "the row \"secret\" of the table of peers")
                        .requireCluster(table.cluster());
                certificate = shown.certificate();
                log.info("An instance of 0.6 is listed, so the secret in the table counts until it has gone.");
            }
        } catch (IllegalArgumentException damaged) {
            log.warn(
                    "The row \"secret\" of the table of peers has no secret of this cluster, and is ignored. Delete it.");
        }
        credentials.show(shown);
    }
}
