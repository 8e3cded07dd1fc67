package io.whatnot.client.internal.peers;

import io.whatnot.core.platform.Platform;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The cluster's record, as a row of the table.
 *
 * <p>If a replica answers a read of the record, the leader goes on, but the next leader must wait for the lag.
 */
final class JdbcRecord implements Platform.RecordStore {
    static final String NAME = "record";

    /** Enough for a lag of an hour. */
    private static final int REPLACED_MAX = 1_000;

    private final PeerTable table;
    private final ProcessLock lock;
    private final Logger log;

    /** The versions that this instance has replaced since anybody else wrote. Only a replica that lags can still show them. */
    private final Deque<Long> replaced = new ArrayDeque<>();

    private PeerTable.@Nullable Row written;
    private boolean wasStale;
    private boolean hasWarned;

    JdbcRecord(PeerTable table, ProcessLock lock, Logger log) {
        this.table = table;
        this.lock = lock;
        this.log = log;
    }

    @Override
    public Optional<Version> read() throws IOException {
        return table.read(NAME).map(this::orNewer).map(row -> new Version(row.content(), Long.toString(row.version())));
    }

    /** If the old version was restored instead, the next write finds that out. */
    private synchronized PeerTable.Row orNewer(PeerTable.Row read) {
        wasStale = replaced.contains(read.version());
        return wasStale ? Objects.requireNonNull(written) : read;
    }

    @Override
    public boolean create(String text) throws IOException {
        table.requireOnlyHome();
        return table.insert(NAME, text);
    }

    @Override
    public boolean replace(Version read, String text) throws IOException {
        long expected = Long.parseLong(read.tag());
        PeerTable.Row next = new PeerTable.Row(NAME, table.newVersion(), text);
        boolean isWritten = table.replace(expected, next);
        remember(expected, isWritten ? next : null);
        if (isWritten) {
            lock.recordWritten(text);
        }
        return isWritten;
    }

    private synchronized void remember(long expected, PeerTable.@Nullable Row next) {
        written = next;
        if (next == null) {
            replaced.clear();
            return;
        }
        replaced.add(expected);
        if (replaced.size() > REPLACED_MAX) {
            replaced.remove();
        }
        if (wasStale && !hasWarned) {
            hasWarned = true;
            log.warn(
                    "the database has answered from a replica that lags. This leader goes on, but the next must wait for the lag. Let the data source of the peers read from the primary");
        }
    }
}
