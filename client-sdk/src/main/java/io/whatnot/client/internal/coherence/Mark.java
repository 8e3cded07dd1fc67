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
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One put of an element that hides keys from all readers while their data changes. Marks don't exclude each other, so their writers
 * may hold rows. A mark outlasts its writer's session, because a commit can do that too. Guarded by the client lock.
 */
public final class Mark {
    public static final Duration TTL = Duration.ofSeconds(60);

    /** For the readers. The rest of the ttl is for the commit. */
    public static final Duration WAIT = TTL.dividedBy(2);

    private final CacheClient client;
    private final Invalidation invalidation;
    private final long sentNanos;
    private final CompletableFuture<Void> ready;
    private @Nullable Revision putAt;
    private int putInCluster;

    Mark(CacheState cache, AbsolutePath path, CacheKeys keys) {
        this(cache, path, keys, CallHandler.whenDone(() -> {}));
    }

    /** @param observer gets the outcome of the put, and also an answer that follows its time-out */
    Mark(CacheState cache, AbsolutePath path, CacheKeys keys, CallHandler observer) {
        this.client = cache.client;
        this.invalidation = new Invalidation(Map.of(cache, keys));
        this.sentNanos = client.sessions.leaseNanos();
        this.ready = put(path, keys, observer).thenCompose(this::awaitReaders);
    }

    static AbsolutePath newPath(CacheState cache) {
        return cache.paths.resolve(CachePaths.MARKS + "/"
                + Long.toHexString(cache.client.context.random().nextLong()));
    }

    private CompletableFuture<Result> put(AbsolutePath path, CacheKeys keys, CallHandler observer) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        ClientLock lock = client.context.lock();
        client.requests.send(
                new ElementCommand.Put(
                        invalidation.namespace(),
                        path,
                        Value.of(keys.encode(), ""),
                        TTL.toMillis(),
                        false,
                        ElementCommand.Condition.NONE,
                        0),
                Deadlines.at(client.context.requestDeadline()),
                CallHandler.of(
                        answer -> {
                            putInCluster = client.clusterNumber;
                            observer.answered(answer);
                            lock.later(() -> result.complete(answer.result()));
                        },
                        why -> {
                            observer.failed(why);
                            lock.later(() -> result.completeExceptionally(why));
                        }));
        return result;
    }

    private CompletableFuture<Void> awaitReaders(Result result) {
        if (!(result instanceof Result.Written written)) {
            throw Errors.failureOf(result);
        }
        ClientLock lock = client.context.lock();
        CompletableFuture<Boolean> broadcast = lock.get(() -> {
            putAt = written.revision();
            return Broadcast.await(invalidation, session(), written.revision().value(), WAIT);
        });
        return invalidation.lockUnless(broadcast, Owners.FRESH, WAIT).thenRun(() -> {
            if (!lock.get(() -> holdsFor(Duration.ZERO))) {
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

    /** Completes when no process serves or stores the keys of these marks. It does so where no user's code may run. */
    static CompletableFuture<Void> allReady(Collection<Mark> marks) {
        return CompletableFuture.allOf(marks.stream().map(mark -> mark.ready).toArray(CompletableFuture<?>[]::new));
    }

    boolean isPending() {
        return !ready.isDone();
    }

    /** Whether it is ready, has been in force since then, and lasts for this time. */
    boolean hidesFor(Duration time) {
        return ready.isDone() && !ready.isCompletedExceptionally() && holdsFor(time);
    }

    /** A new epoch may lack the element. But nobody subscribes during a recovery, which outlasts the proof of any earlier session. */
    private boolean holdsFor(Duration time) {
        return putAt != null
                && putInCluster == client.clusterNumber
                && client.sessions.isProven(session(), putAt.epoch())
                && client.sessions.leaseNanos() - sentNanos
                        < (long) (TTL.minus(time).toNanos()
                                * (1 - client.context.options().drift()));
    }
}
