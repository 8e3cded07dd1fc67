package io.whatnot.client.internal.peers;

import io.whatnot.core.embedded.RestorableStore;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's record, as a row of the table. A {@link Stamp} follows its text, and shows whether the database has gone back in time.
 *
 * <p>If a replica answers a read of the record, the leader goes on, but the next leader must wait for the lag.
 */
final class JdbcRecord implements RestorableStore {
    static final String NAME = "record";

    /** Enough for a lag of an hour. */
    private static final int REPLACED_MAX = 1_000;

    /** After the database has refused to give evidence, it is not asked for this time. */
    private static final long REFUSAL_MILLIS = 60_000;

    /** The last instance deletes its row just after the record's last write, and MySQL's times are whole seconds. */
    private static final long LAST_WRITE_SECONDS = 2;

    private final PeerTable table;
    private final ProcessLock lock;
    private final Neighbours neighbours;
    private final long fenceMillis;
    private final PeersContext context;

    /** The versions that this instance has replaced since anybody else wrote. Only a replica that lags can still show them. */
    private final Deque<Long> replaced = new ArrayDeque<>();

    private final Object firstLook = new Object();
    private boolean hasLooked;

    /** A version from before this instance, which somebody may have loaded into the table; 0 for none. */
    private volatile long unproven;

    private volatile long refusedAt;

    /** The incarnation at the last read that found no record. */
    private volatile String withoutRecord = "";

    /** MySQL's time at the last read. */
    private volatile long seconds;

    private @Nullable Row written;
    private long writtenAt;
    private boolean wasStale;
    private boolean hasWarned;

    JdbcRecord(PeerTable table, ProcessLock lock, Neighbours neighbours, long fenceMillis, PeersContext context) {
        this.table = table;
        this.lock = lock;
        this.neighbours = neighbours;
        this.fenceMillis = fenceMillis;
        this.context = context;
        this.refusedAt = context.now() - REFUSAL_MILLIS;
    }

    /**
     * Call it before this instance writes. Only PostgreSQL tells who has written a row. MySQL tells when the table was last changed, so
     * a record is proven if nobody has touched the table since its write.
     */
    void lookFirst() throws IOException {
        synchronized (firstLook) {
            if (hasLooked) {
                return;
            }
            Row row = readRow().orElse(null);
            if (row != null && !table.dialect().isPostgres()) {
                boolean isUntouched = table.dialect().isMySql()
                        && table.changedAt() - LAST_WRITE_SECONDS
                                <= Stamp.in(row.content()).mark();
                unproven = isUntouched ? 0 : row.version();
            }
            hasLooked = true;
        }
    }

    private Optional<Row> readRow() throws IOException {
        if (context.now() - refusedAt < REFUSAL_MILLIS) {
            return table.read(NAME, false);
        }
        try {
            return table.read(NAME, true);
        } catch (IOException e) {
            if (!(e.getCause() instanceof SQLException refusal && SqlFailure.isUnknown(refusal))) {
                throw e;
            }
            Optional<Row> plain = table.read(NAME, false);
            refusedAt = context.now();
            return plain;
        }
    }

    @Override
    public Reading inspect() throws IOException {
        lookFirst();
        Row row = readRow().map(this::orNewer).orElse(null);
        if (row == null) {
            String now = context.now() - refusedAt < REFUSAL_MILLIS ? "" : table.incarnation();
            withoutRecord = now;
            return new Reading(null, now, false, neighbours.ports(table));
        }
        Stamp now = Stamp.parse(row.evidence());
        Stamp then = Stamp.in(row.content());
        boolean isIntact = now.equals(Stamp.NONE)
                ? hasJustWritten(row)
                : table.dialect().isPostgres()
                        ? now.equals(then)
                        : now.incarnation().equals(then.incarnation()) && row.version() != unproven;
        // The tag has the incarnation, so that a write which reaches another server is not stamped as that server's.
        String tag =
                row.version() + " " + now.incarnation() + " " + (table.dialect().isPostgres() ? now.mark() : 0);
        seconds = table.dialect().isMySql() ? now.mark() : 0;
        return new Reading(
                new Version(Stamp.textOf(row.content()), tag),
                now.incarnation(),
                isIntact,
                isIntact ? null : neighbours.ports(table));
    }

    /** Nobody can have waited for the fence since. That is all that is known of a database which gives no evidence. */
    private synchronized boolean hasJustWritten(Row row) {
        return written != null && written.version() == row.version() && context.now() - writtenAt < fenceMillis;
    }

    /** If the old version was restored instead, the next write finds that out. */
    private synchronized Row orNewer(Row read) {
        wasStale = replaced.contains(read.version());
        return wasStale ? Objects.requireNonNull(written) : read;
    }

    @Override
    public boolean create(String text) throws IOException {
        table.requireOnlyHome();
        return write(0, withoutRecord, text);
    }

    @Override
    public boolean replace(Version read, String text) throws IOException {
        String[] tag = read.tag().split(" ", -1);
        return write(Long.parseLong(tag[0]), tag[1], text);
    }

    /** @param expected 0 if there is no record */
    private boolean write(long expected, String incarnation, String text) throws IOException {
        Dialect dialect = table.dialect();
        boolean isStampedThere = dialect.isPostgres() && !incarnation.isEmpty();
        String content = Stamp.append(text, incarnation, isStampedThere ? "" : Long.toString(seconds));
        String parameter = isStampedThere ? dialect.stampedContent() : "?";
        Row next = new Row(NAME, table.newVersion(), content, "");
        long sentAt = context.now();
        boolean isWritten = expected == 0
                ? table.insert(NAME, next.version(), content, parameter)
                : table.replace(expected, next, parameter);
        remember(expected, isWritten ? next : null, sentAt);
        if (isWritten) {
            lock.recordWritten(text);
        }
        return isWritten;
    }

    private synchronized void remember(long expected, @Nullable Row next, long sentAt) {
        written = next;
        writtenAt = sentAt;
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
            context.log()
                    .warn(
                            "the database has answered from a replica that lags. This leader goes on, but the next must wait for the lag. Let the data source of the peers read from the primary");
        }
    }
}
