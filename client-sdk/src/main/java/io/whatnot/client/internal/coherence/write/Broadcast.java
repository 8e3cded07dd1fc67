package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.CacheCall;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.protocol.v1.V1;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a command that writes caches, and waits until their readers have it. Guarded by the client lock. */
final class Broadcast {
    /** How often it begins, if the session or the epoch ends each time. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long WAIT_MILLIS_MAX = 1_000;
    private static final Backoff BEHIND_A_LEASE = new Backoff(10, 200);

    /** What is sent. */
    interface Write {
        /** At least one, and all of one namespace. */
        List<CachePaths> caches();

        /** A short one names all keys in place of a list, for which there is no room. */
        Command command(boolean isShort);

        /** The command has taken effect. That can happen again, and after a time-out. */
        void written(Result result);

        /** The last attempt has not, or its outcome is unknown. */
        default void notWritten(WhatnotException why) {}
    }

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Writing client;
    private final ClientContext context;
    private final Write write;
    private final long begunNanos;
    private final long waitNanos;
    private int attempts = 1;
    private int pauses;
    private boolean isShort;
    private boolean isOver;

    Broadcast(Writing client, Write write, Duration wait) {
        this.client = client;
        this.context = client.context;
        this.write = write;
        this.begunNanos = context.nanoTime();
        this.waitNanos = wait.toNanos();
    }

    /** Whether no earlier copy of its command can still take effect. */
    boolean isFirstAttempt() {
        return attempts == 1;
    }

    /** Completes when no process serves the keys. It does so where no user's code may run. */
    CompletableFuture<Void> send() {
        client.requests.send(write.command(isShort), deadlines(), CallHandler.of(this::answered, this::notWritten));
        return done;
    }

    private long endNanos() {
        return context.start().postpone(begunNanos) + waitNanos;
    }

    private long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(endNanos() - context.nanoTime());
    }

    private Deadlines deadlines() {
        return new Deadlines(
                endNanos() + TimeUnit.MILLISECONDS.toNanos(context.requestMillis()),
                context.requestDeadline(),
                endNanos(),
                endNanos(),
                Deadlines.NEVER);
    }

    private void answered(Answered answer) {
        if (answer.result() instanceof Refused refused) {
            refused(refused);
            return;
        }
        write.written(answer.result());
        if (answer.readersHaveIt()) {
            end(null);
        } else if (!isOver) {
            awaitReaders(Result.revisionOf(answer.result()).value(), 0);
        }
    }

    private void refused(Refused refused) {
        if (!isOver && refused.code() == ErrorCode.RESOURCE_EXHAUSTED && !isShort) {
            isShort = true;
            send();
        } else if (refused.code() != ErrorCode.LOCKED) {
            notWritten(Errors.of(refused));
        } else if (!isOver && leftMillis() > 0) {
            context.timer(this::send).start(Math.min(leftMillis(), BEHIND_A_LEASE.millis(++pauses, context.random())));
        } else {
            notWritten(timeOut("a lease: " + refused.message()));
        }
    }

    private void notWritten(WhatnotException why) {
        if (!isRepeatedAfter(why)) {
            write.notWritten(why);
            end(why);
        }
    }

    private void awaitReaders(long revision, long timeMillis) {
        V1.AwaitCacheReaders.Builder await = V1.AwaitCacheReaders.newBuilder()
                .setNamespace(write.caches().get(0).namespace())
                .setRevision(revision)
                .setTime(timeMillis);
        write.caches().forEach(cache -> await.addCaches(cache.path().toString()));
        ClientSession session = client.sessions.current();
        if (session == null || session.id() == 0) {
            failed(new WhatnotException(ErrorCode.SESSION_EXPIRED, Outcome.UNKNOWN, "its session has ended"));
            return;
        }
        client.sessions
                .sender()
                .submit(new CacheCall(
                        client.sessions,
                        session,
                        Math.clamp(leftMillis(), 1, WAIT_MILLIS_MAX),
                        call -> call.setAwaitReaders(await),
                        deadlines(),
                        CallHandler.of(answer -> awaited(revision, answer.result()), this::failed)));
    }

    private void awaited(long revision, Result result) {
        if (!(result instanceof Result.CacheReaders readers)) {
            failed(Errors.failureOf(result));
        } else if (readers.lagging().isEmpty()) {
            end(null);
        } else if (leftMillis() > 0) {
            awaitReaders(revision, readers.timeMillis());
        } else {
            end(timeOut("the reader " + readers.lagging()
                    + "; let its writeWait be longer than the readerTimeout of all processes"));
        }
    }

    private WhatnotException timeOut(String whom) {
        return new LockTimeoutException(
                "a write of " + nameOf(write.caches()) + " has waited in vain for " + whom,
                new Result.Detail.Blocked(0, List.of()));
    }

    static String nameOf(List<CachePaths> caches) {
        return caches.get(0) + (caches.size() == 1 ? "" : " and " + (caches.size() - 1) + " more");
    }

    private void failed(WhatnotException why) {
        if (!isRepeatedAfter(why)) {
            end(why);
        }
    }

    private boolean isRepeatedAfter(WhatnotException why) {
        boolean repeats = !isOver
                && attempts < ATTEMPTS_MAX
                && Futures.hasCode(why, ErrorCode.SESSION_EXPIRED, ErrorCode.COMPACTED);
        if (repeats) {
            attempts++;
            send();
        }
        return repeats;
    }

    private void end(@Nullable WhatnotException why) {
        isOver = true;
        context.lock().later(why == null ? () -> done.complete(null) : () -> done.completeExceptionally(why));
    }
}
