package io.whatnot.hibernate.internal.stale;

import org.jspecify.annotations.Nullable;

/** Follows the application's own writes to a row. A detached entity and its merged copies share it. */
final class WrittenRow implements KnownRow {
    /** How a transaction has ended. */
    static final class Outcome {
        volatile boolean hasEnded;
        volatile boolean isRolledBack;
    }

    private @Nullable RowVersion newest;

    /** The transaction that has written {@link #newest}; null if it was read. */
    private @Nullable Outcome writer;

    /** The version that a rollback of the writer brings back. */
    private @Nullable RowVersion before;

    WrittenRow(@Nullable RowVersion read) {
        this.newest = read;
    }

    @Override
    public synchronized @Nullable RowVersion current() {
        return writer != null && writer.isRolledBack ? before : newest;
    }

    /** @param version null for a delete */
    @SuppressWarnings("ReferenceEquality")
    synchronized void written(@Nullable RowVersion version, Outcome by) {
        before = by == writer ? before : current();
        newest = version;
        writer = by;
    }
}
