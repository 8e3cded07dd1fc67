package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.ListedKeys;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The TLS of an instance whose user has set no secret. Its private key never leaves the process. Its row has its certificate, and it
 * accepts the certificates in the cluster's rows. So joining needs the right to write there, and reading gives nothing.
 *
 * <p>A handshake can't wait for a read. An unknown certificate is therefore refused and looked up, and its owner tries again.
 */
final class KeyRing implements ListedKeys {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

    /** An instance's row may be lost, or removed while it is cut off. It is back long before this time. */
    private static final long LINGER_MILLIS = 600_000;

    /** Strangers cause at most one read in this time, after a burst. */
    private static final long READ_MILLIS = 1_000;

    private static final int BURST = 10;
    private static final int KEYS_MAX = 4 * Instances.COUNT_MAX;

    private final Row.Source source;
    private final PeersContext context;
    private final String own;
    private final CurrentSecret credentials;

    /** The accepted certificates, each with the time until which it stays if its row goes. The least recently listed are first. */
    private final Map<String, Long> listed = new LinkedHashMap<>();

    /** The refused certificates, each with the number of reads that had begun before it was first shown. */
    private final Map<String, Long> refused = new HashMap<>();

    private long begunReads;

    /** The number of the last read; 0 if it has failed. */
    private long doneRead;

    private long limitedUntil;

    private int sign;
    private boolean isDue;
    private boolean isReading;
    private boolean hasWarned;
    private volatile int hash;

    KeyRing(ClusterSecret own, Row.Source source, PeersContext context) {
        this.source = source;
        this.context = context;
        this.own = own.certificate();
        this.credentials = new CurrentSecret(own, this);
        this.limitedUntil = context.now() - BURST * READ_MILLIS;
    }

    CurrentSecret credentials() {
        return credentials;
    }

    /** As PEM in one line. */
    String ownCertificate() {
        return own.replace('\n', ' ').strip();
    }

    /** Reads the cluster's rows, and takes their keys. */
    List<Row> read() throws IOException {
        long number = begin();
        try {
            List<Row> rows = source.readAll();
            take(number, rows);
            return rows;
        } catch (IOException e) {
            failed();
            throw e;
        }
    }

    private synchronized long begin() {
        isDue = false;
        return ++begunReads;
    }

    private synchronized void failed() {
        doneRead = 0;
        isDue = true;
    }

    private synchronized void take(long number, List<Row> rows) {
        long now = context.now();
        listed.values().removeIf(until -> now - until >= 0);
        for (Row row : rows) {
            if (!row.content().contains("PRIVATE KEY")) {
                accept(row.content(), RowDirectory.isOfInstance(row) ? now + LINGER_MILLIS : now);
            } else if (!hasWarned) {
                hasWarned = true;
                context.log()
                        .warn(
                                "The entry \"{}\" among the peers is ignored, because it has a private key, which everybody knows who can read there. Delete it, make a new secret, and add only its certificate.",
                                row.name());
            }
        }
        doneRead = number;
        hash = listed.keySet().hashCode();
    }

    private void accept(String text, long until) {
        for (Matcher block = CERTIFICATE.matcher(text); block.find(); ) {
            String certificate = block.group(1).replaceAll("\\\\+[nrt]|\\s", "");
            listed.remove(certificate);
            listed.put(certificate, until);
            refused.remove(certificate);
            if (listed.size() > KEYS_MAX) {
                listed.remove(listed.keySet().iterator().next());
            }
        }
    }

    @Override
    public synchronized Verdict verdictOn(String certificate) {
        Long until = listed.get(certificate);
        if (until != null) {
            if (context.now() - until >= 0) {
                readSoon(); // its row may be gone
            }
            return Verdict.LISTED;
        }
        if (refused.size() >= Instances.COUNT_MAX) {
            refused.clear();
        }
        long before = refused.computeIfAbsent(certificate, first -> begunReads);
        readSoon();
        return doneRead > before ? Verdict.NOT_LISTED : Verdict.UNKNOWN;
    }

    int hash() {
        return hash;
    }

    /** See {@link io.whatnot.core.embedded.Directory#followKeys}. */
    synchronized void follow(int nextSign) {
        if (isDue || nextSign != sign) {
            sign = nextSign;
            readSoon();
        }
    }

    private void readSoon() {
        isDue = true;
        long now = context.now();
        if (!isReading && now - limitedUntil >= 0) {
            limitedUntil = Math.max(limitedUntil, now - BURST * READ_MILLIS) + READ_MILLIS;
            context.threads().execute(this::readInBackground);
            isReading = true;
        }
    }

    private void readInBackground() {
        try {
            read();
        } catch (IOException e) {
            context.log().debug("the keys can't be read", e); // the leader reports an outage
        } finally {
            synchronized (this) {
                isReading = false;
            }
        }
    }
}
