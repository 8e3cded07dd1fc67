package io.whatnot.node.members.elastic.base;

import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.seat.Generation;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads and writes the {@link ClusterRecord}. Futures complete on the loop. */
public final class Records {
    /** The time for the last write of a generation. */
    public static final long END_MILLIS = 3_000;

    private static final long RETRY_MILLIS = 250;

    private final Loop loop;
    private final Platform.RecordStore store;
    private @Nullable ClusterRecord last;
    private @Nullable ClusterRecord outdated;
    private long topSerial;

    public Records(Loop loop, Platform.RecordStore store) {
        this.loop = loop;
        this.store = store;
    }

    /**
     * What a read has found, which may be stale. The first two are null if there was no record.
     *
     * @param incarnation see {@link RestorableStore.Reading}, also for the rest
     */
    public record Read(
            @Nullable ClusterRecord record,
            Platform.RecordStore.@Nullable Version version,
            String incarnation,
            boolean isIntact,
            @Nullable Set<Integer> neighbours) {
        /** Whether it is proven that no generation can serve of which this record does not tell. */
        public boolean isComplete() {
            return isIntact && record != null && !record.isDoubted();
        }
    }

    /** Finds no record if the platform keeps none. */
    public static CompletableFuture<Read> readAny(@Nullable Records records) {
        return records == null
                ? CompletableFuture.completedFuture(new Read(null, null, "", false, null))
                : records.read();
    }

    public CompletableFuture<Read> read() {
        return loop.platform("recordOf(...).read", this::readStore).thenApply(this::compared);
    }

    /** Any other store promises to keep what it has confirmed. */
    private Read readStore() throws IOException {
        RestorableStore.Reading found = store instanceof RestorableStore restorable
                ? restorable.inspect()
                : new RestorableStore.Reading(store.read().orElse(null), "", true, null);
        Platform.RecordStore.Version version = found.version();
        return new Read(
                version == null ? null : ClusterRecord.parse(version.text()),
                version,
                found.incarnation(),
                version != null && found.isIntact(),
                found.neighbours());
    }

    /** Whatever the store says, it has gone back in time if it shows an older record than before. */
    private Read compared(Read read) {
        ClusterRecord record = read.record();
        if (record == null) {
            return read;
        }
        if (last != null && record.isOlderThan(last)) {
            outdated = record;
        }
        last = record;
        topSerial = Math.max(topSerial, record.serial());
        return record.equals(outdated)
                ? new Read(record, read.version(), read.incarnation(), false, read.neighbours())
                : read;
    }

    public boolean mayGoBack() {
        return store instanceof RestorableStore;
    }

    /** The serial for the next write. It also grows if the record was lost. */
    public long nextSerial() {
        return ++topSerial;
    }

    /** Completes with false unless the store still has what was read. After a failure, the write may have happened. */
    public CompletableFuture<Boolean> replace(Read read, ClusterRecord next) {
        Platform.RecordStore.Version version = read.version();
        return loop.platform(
                version == null ? "recordOf(...).create" : "recordOf(...).replace",
                () -> version == null ? store.create(next.text()) : store.replace(version, next.text()));
    }

    /** Notes that the last voter of a generation has stopped. Completes with whether that has succeeded. */
    public CompletableFuture<Boolean> end(Generation generation, boolean hasHolders) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        loop.after(END_MILLIS, () -> written.complete(false));
        writeEnd(generation, hasHolders, written);
        return written;
    }

    private void writeEnd(Generation generation, boolean hasHolders, CompletableFuture<Boolean> written) {
        read().thenCompose(read -> {
                    ClusterRecord old = read.record();
                    return old == null || !old.generation().isGroupOf(generation)
                            ? CompletableFuture.completedFuture(false)
                            : replace(read, old.ended(hasHolders, !read.isComplete(), loop.timeOfDay()));
                })
                .whenComplete((isWritten, failure) -> {
                    if (failure != null || isWritten) {
                        written.complete(failure == null);
                    } else if (!written.isDone()) {
                        loop.after(RETRY_MILLIS, () -> writeEnd(generation, hasHolders, written));
                    }
                });
    }
}
