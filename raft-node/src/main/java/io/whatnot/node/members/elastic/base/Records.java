package io.whatnot.node.members.elastic.base;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.seat.Generation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads and writes the {@link ClusterRecord}. Futures complete on the loop. */
public final class Records {
    /** The time for the last write of a generation. */
    public static final long END_MILLIS = 3_000;

    private static final long RETRY_MILLIS = 250;

    private final Loop loop;
    private final Platform.RecordStore store;

    public Records(Loop loop, Platform.RecordStore store) {
        this.loop = loop;
        this.store = store;
    }

    /** What a read has found, which may be stale. Both are null if there was no record. */
    public record Read(@Nullable ClusterRecord record, Platform.RecordStore.@Nullable Version version) {
        public long nextSerial() {
            return record == null ? 1 : record.serial() + 1;
        }
    }

    /** Finds no record if the platform keeps none. */
    public static CompletableFuture<Read> readAny(@Nullable Records records) {
        return records == null ? CompletableFuture.completedFuture(new Read(null, null)) : records.read();
    }

    public CompletableFuture<Read> read() {
        return loop.platform("recordOf(...).read", () -> {
            Platform.RecordStore.Version version = store.read().orElse(null);
            return new Read(version == null ? null : ClusterRecord.parse(version.text()), version);
        });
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
                            : replace(read, old.ended(hasHolders));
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
