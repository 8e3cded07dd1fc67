package io.whatnot.client.internal.coherence.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A commit whose keys are hidden from all readers. Wait until it is {@link #ready}, commit, and {@link #release} it. If the outcome of
 * the commit is unknown, drop this object, and the keys stay hidden until their mark expires. Safe for any number of threads.
 */
public final class MarkedCommit {
    private final Writing client;
    private final SharedMarks shared;
    private final Supplier<CompletableFuture<Void>> invalidate;
    private final CompletableFuture<Void> ready;

    /** Null if it relies on shared marks. */
    private final OwnMarks.@Nullable Element own;

    /** @param invalidate drops the keys everywhere */
    MarkedCommit(
            Writing client,
            SharedMarks shared,
            OwnMarks.@Nullable Element own,
            CompletableFuture<Void> ready,
            Supplier<CompletableFuture<Void>> invalidate) {
        this.client = client;
        this.shared = shared;
        this.own = own;
        this.ready = ready;
        this.invalidate = invalidate;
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
        if (own == null || client.hasLeft) {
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

    /** @param awaitsReaders whether the future also waits until they store the keys again */
    CompletableFuture<Void> release(boolean awaitsReaders) {
        return client.context.lock().get(() -> {
            if (own == null || !own.hidesFor(Duration.ZERO)) {
                cancel();
                return invalidate.get();
            }
            CompletableFuture<Void> shown = own.end(awaitsReaders).thenCompose(outcome -> {
                if (outcome != OwnMarks.Deletion.MISSING) {
                    return CompletableFuture.completedFuture(null);
                }
                client.context.lock().run(shared::forget); // as after the deletion of a tree around it
                return invalidate.get();
            });
            return awaitsReaders ? shown : CompletableFuture.completedFuture(null);
        });
    }

    /** Ends it without a commit, also if it is not ready. */
    public void cancel() {
        if (own != null) {
            client.context.lock().run(own::cancel);
        }
    }
}
