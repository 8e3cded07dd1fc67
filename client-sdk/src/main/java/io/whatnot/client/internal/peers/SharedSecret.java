package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.util.List;

/**
 * Only for a rolling update from 0.6, whose instances keep one secret in the table, and accept no other. An instance shows that secret
 * while one of them is listed, and deletes it afterwards. An instance of 0.6 that comes back writes a secret again.
 */
final class SharedSecret {
    static final String ROW = "secret";

    /** Each instance learns within the first time that the secret has gone, and accepts it for the second. */
    static final long POLL_MILLIS = 5_000;

    static final long LINGER_MILLIS = 20_000;

    private final ClusterSecret own;
    private final CurrentSecret credentials;
    private final PeerTable table;
    private String shownText = "";
    private String certificate = "";

    SharedSecret(ClusterSecret own, CurrentSecret credentials, PeerTable table) {
        this.own = own;
        this.credentials = credentials;
        this.table = table;
    }

    /** Returns the certificate of the secret as PEM; empty if nobody needs it. */
    synchronized String follow(List<PeerTable.Row> rows) throws IOException {
        String text = rows.stream()
                .filter(row -> row.name().equals(ROW))
                .map(PeerTable.Row::content)
                .findAny()
                .orElse("");
        if (!text.isEmpty()
                && rows.stream().allMatch(row -> !Endpoints.isOne(row.name()) || KeyRing.hasCertificate(row))) {
            table.delete(List.of(ROW));
            text = "";
        }
        if (!text.equals(shownText)) {
            ClusterSecret shown = text.isEmpty() ? own : parse(text);
            credentials.show(shown);
            certificate = text.isEmpty() ? "" : shown.certificate();
            shownText = text;
        }
        return certificate;
    }

    private ClusterSecret parse(String text) throws IOException {
        try {
            return ClusterSecret.parse(text, "the secret in the database").requireCluster(table.cluster());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage() + ". Or delete the row \"secret\" of the table of peers", e);
        }
    }
}
