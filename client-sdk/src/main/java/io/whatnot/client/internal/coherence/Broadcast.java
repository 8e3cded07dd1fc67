package io.whatnot.client.internal.coherence;

import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.CacheCall;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.protocol.v1.V1;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tells the subscribers the keys of an {@link Invalidation} with one command, and waits for them. Guarded by the client lock. */
final class Broadcast {
    /** How often it begins, if the session or the epoch ends each time. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long WAIT_MILLIS_MAX = 1_000;

    private final Invalidation invalidation;
    private final CacheClient client;
    private final ClientContext context;
    private final long begunNanos;
    private final long waitNanos;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private int attempts;
    private boolean isOver;

    private Broadcast(Invalidation invalidation, Duration wait) {
        this.invalidation = invalidation;
        this.client = invalidation.client();
        this.context = client.context;
        this.begunNanos = context.nanoTime();
        this.waitNanos = wait.toNanos();
    }

    /** Completes with true when no process serves the keys. With false, the writer needs a {@link StripeLock}. Takes the lock. */
    static CompletableFuture<Boolean> send(Invalidation invalidation, Duration wait) {
        Broadcast broadcast = new Broadcast(invalidation, wait);
        broadcast.context.lock().run(broadcast::put);
        return broadcast.done;
    }

    /** The same if a revision in this session has told the subscribers already. */
    static CompletableFuture<Boolean> await(Invalidation invalidation, long session, long revision, Duration wait) {
        Broadcast broadcast = new Broadcast(invalidation, wait);
        broadcast.context.lock().run(() -> {
            if (broadcast.client.sessions.isProven(session, Revision.epochOf(revision))) {
                broadcast.awaitReaders(revision, 0);
            } else {
                broadcast.put();
            }
        });
        return broadcast.done;
    }

    private void put() {
        attempts++;
        if (!invalidation.fitsIntoOneCommand()) {
            succeed(false);
            return;
        }
        Map<CacheState, ElementCommand.Put> puts = new LinkedHashMap<>();
        invalidation.keys().forEach((cache, keys) -> puts.put(cache, cache.registration.put(keys)));
        Command command = puts.size() == 1
                ? puts.values().iterator().next()
                : new Transaction(
                        invalidation.namespace(),
                        List.of(),
                        puts.values().stream()
                                .<Transaction.Operation>map(Transaction.Operation.Change::new)
                                .toList(),
                        List.of());
        client.requests.send(
                command, deadlines(), CallHandler.of(answer -> wasPut(puts, answer.result()), this::failed));
    }

    private long endNanos() {
        return context.start().postpone(begunNanos) + waitNanos;
    }

    private Deadlines deadlines() {
        return new Deadlines(
                endNanos() + TimeUnit.MILLISECONDS.toNanos(context.requestMillis()),
                context.requestDeadline(),
                endNanos(),
                endNanos(),
                Deadlines.NEVER);
    }

    private void wasPut(Map<CacheState, ElementCommand.Put> puts, Result result) {
        Revision at = result instanceof Result.Written written
                ? written.revision()
                : result instanceof Result.Transacted transacted ? transacted.revision() : null;
        if (at != null) {
            puts.forEach((cache, put) -> cache.registration.wasPut(put, at));
            if (!isOver) {
                awaitReaders(at.value(), 0);
            }
        } else if (result instanceof Refused refused && refused.code() != ErrorCode.PERMISSION_DENIED) {
            succeed(false); // a lock needs no room for elements, and can wait for another lease
        } else {
            failed(Errors.failureOf(result));
        }
    }

    private void awaitReaders(long revision, long timeMillis) {
        V1.AwaitCacheReaders.Builder await = V1.AwaitCacheReaders.newBuilder()
                .setNamespace(invalidation.namespace())
                .setRevision(revision)
                .setTime(timeMillis);
        invalidation
                .keys()
                .keySet()
                .forEach(cache -> await.addCaches(cache.paths.path().toString()));
        long waitMillis =
                Math.max(1, Math.min(WAIT_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(endNanos() - context.nanoTime())));
        client.sessions
                .sender()
                .submit(new CacheCall(
                        client.sessions,
                        Objects.requireNonNull(client.sessions.current()),
                        waitMillis,
                        call -> call.setAwaitReaders(await),
                        deadlines(),
                        CallHandler.of(answer -> awaited(revision, answer.result()), this::failed)));
    }

    private void awaited(long revision, Result result) {
        if (!(result instanceof Result.CacheReaders readers)) {
            failed(Errors.failureOf(result));
        } else if (readers.needsLock()) {
            succeed(false);
        } else if (readers.lagging().isEmpty()) {
            succeed(true);
        } else if (endNanos() - context.nanoTime() > 0) {
            awaitReaders(revision, readers.timeMillis());
        } else {
            failed(new LockTimeoutException(
                    "a write of " + invalidation + " has waited in vain for the reader " + readers.lagging()
                            + "; let its writeWait be longer than the readerTimeout of all processes",
                    new Result.Detail.Blocked(0, List.of())));
        }
    }

    private void succeed(boolean hasReachedAll) {
        isOver = true;
        context.lock().later(() -> done.complete(hasReachedAll));
    }

    private void failed(WhatnotException why) {
        if (!isOver
                && attempts < ATTEMPTS_MAX
                && Futures.hasCode(why, ErrorCode.SESSION_EXPIRED, ErrorCode.COMPACTED)) {
            put();
        } else {
            isOver = true;
            context.lock().later(() -> done.completeExceptionally(why));
        }
    }
}
