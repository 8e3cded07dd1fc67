package io.whatnot.client.internal.coherence;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hides keys from all readers while their data changes. Wait until it is {@link #ready}, commit, and {@link #release} it. Marks don't
 * exclude each other, so their writers may hold rows. A mark outlasts its writer's session, because a commit can do that too. Leave it
 * to its ttl if the outcome is unknown.
 */
public final class Mark {
    public static final Duration TTL = Duration.ofSeconds(60);

    /** For the readers. The rest of the ttl is for the commit. */
    public static final Duration WAIT = TTL.dividedBy(2);

    private final CacheClient client;
    private final Invalidation invalidation;
    private final AbsolutePath path;
    private final long sentNanos;
    private final CompletableFuture<Void> ready;

    /** Guarded by the client lock. */
    private @Nullable Revision putAt;

    /** Requires the client lock. */
    Mark(CacheState cache, CacheKeys keys) {
        this.client = cache.client;
        this.invalidation = new Invalidation(Map.of(cache, keys));
        this.path = cache.paths.resolve(CachePaths.MARKS + "/"
                + Long.toHexString(client.context.random().nextLong()));
        this.sentNanos = client.sessions.leaseNanos();
        WhatnotException refusal = cache.refusal();
        this.ready = refusal != null
                ? CompletableFuture.failedFuture(refusal)
                : put(keys).thenCompose(this::awaitReaders);
    }

    private CompletableFuture<Result> put(CacheKeys keys) {
        return send(new ElementCommand.Put(
                invalidation.namespace(),
                path,
                Value.of(keys.encode(), ""),
                TTL.toMillis(),
                false,
                ElementCommand.Condition.NONE,
                0));
    }

    private CompletableFuture<Result> send(Command command) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        ClientLock lock = client.context.lock();
        client.requests.send(
                command,
                Deadlines.at(client.context.requestDeadline()),
                CallHandler.of(
                        answer -> lock.later(() -> result.complete(answer.result())),
                        why -> lock.later(() -> result.completeExceptionally(why))));
        return result;
    }

    private CompletableFuture<Void> awaitReaders(Result result) {
        if (!(result instanceof Result.Written written)) {
            throw Errors.failureOf(result);
        }
        CompletableFuture<Boolean> broadcast = client.context.lock().get(() -> {
            putAt = written.revision();
            return Broadcast.await(invalidation, session(), written.revision().value(), WAIT);
        });
        return invalidation.lockUnless(broadcast, Owners.FRESH, WAIT).thenRun(() -> {
            if (!holdsFor(Duration.ZERO)) {
                throw new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "this process has lost its cluster while it marked keys of " + invalidation);
            }
        });
    }

    private long session() {
        ClientSession current = client.sessions.current();
        return current == null ? 0 : current.id();
    }

    /** Completes when no process serves or stores the keys. It does so where no user's code may run. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /**
     * Whether it has been in force until now, and its ttl lasts for this time. A new epoch may lack it. But nobody subscribes during a
     * recovery, which outlasts the proof of any earlier session.
     */
    public boolean holdsFor(Duration time) {
        return client.context
                .lock()
                .get(() -> putAt != null
                        && client.sessions.isProven(session(), putAt.epoch())
                        && client.sessions.leaseNanos() - sentNanos
                                < (long) (TTL.minus(time).toNanos()
                                        * (1 - client.context.options().drift())));
    }

    /** Ends it after a change. The future is complete unless the mark may have lapsed, in which case the keys are invalidated. */
    public CompletableFuture<Void> release() {
        boolean hasHeld = holdsFor(Duration.ZERO);
        delete().thenAccept(result -> {
            if (hasHeld && !(result instanceof Result.Deleted)) { // as after the deletion of a tree around it
                invalidation.runUnattended(Owners.FRESH, WAIT);
            }
        });
        return hasHeld ? CompletableFuture.completedFuture(null) : invalidation.runUnattended(Owners.FRESH, WAIT);
    }

    /** Ends it without a change, also if it is not ready. */
    public void cancel() {
        ready.whenComplete((nothing, failure) -> client.context.lock().run(() -> {
            if (putAt != null) {
                delete();
            }
        }));
    }

    private CompletableFuture<Result> delete() {
        return client.context
                .lock()
                .get(() -> send(new ElementCommand.Delete(
                        invalidation.namespace(), path, false, ElementCommand.Condition.NONE, 0)));
    }
}
