package io.whatnot.client.internal.coherence.write;

import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A commit whose keys are hidden from all readers. Wait until it is {@link #ready}, commit, and {@link #release} it. If the outcome of
 * the commit is unknown, drop this object, and the keys stay hidden until their mark expires. Safe for any number of threads.
 */
public final class MarkedCommit {
    private final CacheWriter writer;
    private final CacheKeys keys;
    private final Duration wait;
    private final CompletableFuture<Void> ready;

    /** Null if it relies on shared marks. */
    private final OwnMarks.@Nullable Element own;

    /** Requires the client lock. */
    MarkedCommit(CacheWriter writer, CacheKeys keys, Collection<Long> groups, Duration wait) {
        this.writer = writer;
        this.keys = keys;
        this.wait = wait;
        this.own = writer.client.refusal(writer.cache) == null
                ? writer.ownMarks.put(keys, CacheKeys.of(groups), wait)
                : null;
        this.ready = own != null ? own.ready : writer.sharedMarks.hide(groups);
    }

    /**
     * Begins to mark the keys of a commit, at least one.
     *
     * @param groups they cover all the keys, and are marked instead if this client has too many marks
     */
    public static MarkedCommit begin(CacheWriter writer, CacheKeys keys, Collection<Long> groups) {
        return writer.lock.get(() -> new MarkedCommit(writer, keys, groups, Mark.WAIT));
    }

    /** Completes when no process serves or stores the keys. It does so where no user's code may run. If it fails, {@link #cancel}. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** A client that closes deletes the mark of an update that waits. */
    void awaitLease() {
        if (own != null) {
            own.awaitsLease = true;
        }
    }

    /** The update has its lease. Returns whether the mark can last for this time. */
    boolean claimFor(Duration time) {
        if (own == null || writer.client.hasLeft) {
            return false;
        }
        own.awaitsLease = false;
        return own.isUsableFor(time);
    }

    /**
     * Ends it after the commit. The future is complete unless a mark may have lapsed, in which case its items are invalidated. So are
     * the keys of a commit without its own mark, because no deletion proves that the shared marks were there.
     */
    public CompletableFuture<Void> release() {
        return release(false);
    }

    /** @param isAttended whether a thread waits until the readers store the keys again, so that nothing may fail early */
    CompletableFuture<Void> release(boolean isAttended) {
        Supplier<CompletableFuture<Void>> invalidate =
                () -> writer.invalidator.run(Map.of(writer.registration, keys), wait, isAttended);
        return writer.lock.get(() -> {
            if (own == null || !own.hidesFor(Duration.ZERO)) {
                cancel();
                return invalidate.get();
            }
            CompletableFuture<Void> shown = own.end(isAttended).thenCompose(wasMissing -> {
                if (!wasMissing) {
                    return CompletableFuture.completedFuture(null);
                }
                writer.lock.run(writer.sharedMarks::forget); // as after the deletion of a tree around it
                return invalidate.get();
            });
            return isAttended ? shown : CompletableFuture.completedFuture(null);
        });
    }

    /** Ends it without a commit, also if it is not ready. */
    public void cancel() {
        if (own != null) {
            writer.lock.run(own::cancel);
        }
    }
}
