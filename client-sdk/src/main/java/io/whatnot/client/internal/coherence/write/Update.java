package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LossReason;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A {@link MarkedCommit} under a lease, which excludes other updates of its stripes. Wait until it is {@link #ready}, change the data, and {@link #finish} it. */
public final class Update {
    /** How often it begins, if it loses its lease or its session each time before it is ready. */
    private static final int ATTEMPTS_MAX = 3;

    private final CacheWriter writer;
    private final ClientLock lock;
    private final CacheKeys keys;
    private final LeaseRequest request;
    private final Duration wait;
    private final CompletableFuture<LeaseContext> ready = new CompletableFuture<>();
    private final RestartableTimer renewal;

    // Guarded by the client lock.
    private @Nullable MarkedCommit commit;
    private boolean isFinished;

    /**
     * Begins an update of some keys, at least one.
     *
     * @param owner that of the lease. An update inside another must have the same, or it may wait for the outer one
     * @param wait for readers and other writers
     */
    public Update(CacheWriter writer, CacheKeys keys, String owner, Duration wait) {
        this.writer = writer;
        this.lock = writer.lock;
        this.keys = keys;
        this.wait = wait;
        this.renewal = writer.client.context.timer(
                () -> writer.hideWhile(writer.sharedMarks.itemsFor(keys), () -> !isFinished));
        String section = writer.cache.resolve(CachePaths.UPDATES).toString();
        BitSet stripes = keys.stripes();
        Target[] targets = stripes.cardinality() >= LeaseCommand.NARROW_TARGETS_MAX
                ? new Target[] {Target.prefix(section)}
                : stripes.stream()
                        .mapToObj(stripe -> Target.element(section + "/" + stripe))
                        .toArray(Target[]::new);
        this.request = ClientLeaseRequest.awaitingRelease(writer.namespace.leaseAll(targets))
                .owner(owner)
                .label(CachePaths.UPDATE_LABEL)
                .waitTimeout(wait);
        begin(1);
    }

    /** The mark shares its frame with the request for the lease, which is mostly free. */
    private void begin(int attempt) {
        lock.run(() -> {
            lock.later(() -> await(Futures.attempt(request::acquireAsync), attempt));
            commit = writer.ownMarks.areFew() ? mark() : null;
            if (commit != null) {
                commit.awaitLease();
            }
        });
    }

    private void await(CompletableFuture<LeaseContext> granted, int attempt) {
        ready.whenComplete((lease, failure) -> granted.cancel(false));
        granted.thenCompose(lease -> lock.get(this::markAfterGrant).thenApply(hidden -> requireHeld(lease)))
                .whenComplete((lease, failure) -> {
                    if (failure == null && ready.complete(lease)) {
                        return;
                    }
                    granted.thenAccept(LeaseContext::releaseAsync);
                    lock.run(this::cancel);
                    if (failure != null
                            && attempt < ATTEMPTS_MAX
                            && Futures.hasCode(failure, ErrorCode.LEASE_LOST, ErrorCode.SESSION_EXPIRED)) {
                        begin(attempt + 1);
                    } else if (failure != null) {
                        ready.completeExceptionally(Futures.causeOf(failure));
                    }
                });
    }

    private MarkedCommit mark() {
        return new MarkedCommit(writer, keys, writer.sharedMarks.itemsFor(keys), wait);
    }

    /** An update that takes long gets shared marks before its own has too little time left. */
    private CompletableFuture<Void> markAfterGrant() {
        if (commit == null || !commit.claimFor(SharedMarks.LEFT_MIN.plusSeconds(10))) {
            cancel();
            commit = mark();
        }
        renewal.start(Mark.TTL.minus(SharedMarks.LEFT_MIN).minusSeconds(10).toMillis());
        return commit.ready();
    }

    private LeaseContext requireHeld(LeaseContext lease) {
        if (!lease.isHeld()) {
            throw new LeaseLostException(
                    LossReason.UNPROVEN,
                    "an update of " + writer.cache + " lost its lease before it could begin; repeat it");
        }
        return lease;
    }

    private void cancel() {
        renewal.stop();
        if (commit != null) {
            commit.cancel();
        }
    }

    /**
     * Completes when no process serves the keys, and none will serve a value that it has loaded so far. If it fails, the update
     * holds nothing. To give up, cancel it; if it has completed already, finish it.
     */
    public CompletableFuture<LeaseContext> ready() {
        return ready;
    }

    /**
     * Ends an update that is ready, also if the change has failed. Fails if readers may have the old data; the client keeps trying then.
     *
     * @param isKnown false if the change may still be committed. Its keys then stay hidden until the mark expires
     */
    public CompletableFuture<Void> finish(boolean isKnown) {
        CompletableFuture<Void> done = lock.get(() -> {
            isFinished = true;
            renewal.stop();
            MarkedCommit marked = Objects.requireNonNull(commit);
            if (isKnown) {
                return marked.release(true);
            }
            return writer.hideUnknown(keys).thenRun(marked::cancel);
        });
        ready.join().releaseAsync();
        return done;
    }
}
