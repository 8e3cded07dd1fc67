package io.whatnot.client.internal.base;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.DeadlockException;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.wire.StreamFailure;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Converts refusals to exceptions. */
public final class Errors {
    /** The text for other things than requests that end because the client closes. */
    public static final String CLOSED = "this client is closed";

    private Errors() {}

    /** Returns the failure of a request that is made after the client was closed. */
    public static WhatnotException closed() {
        return new ClientClosedException(Outcome.NOT_APPLIED);
    }

    /** Returns the failure of a request whose answer has the wrong type. */
    public static WhatnotException unexpected(Result answer) {
        return new WhatnotException(
                ErrorCode.INTERNAL,
                Outcome.UNKNOWN,
                "the node gave an unexpected answer of the type "
                        + answer.getClass().getSimpleName());
    }

    public static WhatnotException of(Refused refused) {
        return of(refused, Outcome.NOT_APPLIED);
    }

    /** Converts a refusal, and adds a hint if a lock of the given session blocked the write. */
    public static WhatnotException of(Refused refused, long session) {
        boolean isOwn = refused.code() == ErrorCode.LOCKED
                && refused.detail() instanceof Detail.Blocked blocked
                && blocked.blockers().stream().anyMatch(by -> by.id().session() == session);
        return isOwn
                ? of(new Refused(
                        refused.code(),
                        refused.message()
                                + ". This client holds the lock, but for another thread or owner. If the call takes options,"
                                + " name the lease, as in Put.with().lease(lease); otherwise release the lock first",
                        refused.detail()))
                : of(refused);
    }

    /** Whether a stream ended because the node does not serve this client. Another node, or a later attempt, may. */
    public static boolean isRefusal(StreamFailure why) {
        return why.kind() == StreamFailure.Kind.REFUSED || why.kind() == StreamFailure.Kind.UNAUTHENTICATED;
    }

    /** Converts the end of a stream for which {@link #isRefusal} is true. */
    public static WhatnotException ofRefusal(String endpoint, StreamFailure why, Outcome outcome) {
        return why.kind() == StreamFailure.Kind.UNAUTHENTICATED
                ? new WhatnotException(
                        ErrorCode.UNAUTHENTICATED,
                        outcome,
                        endpoint + " refuses this client's credentials: " + why.message())
                : new WhatnotException(
                        ErrorCode.UNAVAILABLE, outcome, endpoint + " refuses this client: " + why.message());
    }

    /** Describes the first blocker as a message suffix; empty if no blocker is known. */
    public static String inTheWay(Detail detail) {
        if (!(detail instanceof Detail.Blocked blocked) || blocked.blockers().isEmpty()) {
            return "";
        }
        Blocker first = blocked.blockers().get(0);
        return ": " + first.holder() + (first.waiting() ? " waits for " : " holds ") + first.target()
                + (first.label().isEmpty() ? "" : ", for \"" + first.label() + "\"");
    }

    public static WhatnotException of(Refused refused, Outcome outcome) {
        if (refused.code() == ErrorCode.LOCK_TIMEOUT && refused.detail() instanceof Detail.Blocked blocked) {
            return new LockTimeoutException(refused.message(), blocked);
        }
        if (refused.code() == ErrorCode.DEADLOCK && refused.detail() instanceof Detail.Deadlock deadlock) {
            return new DeadlockException(refused.message(), deadlock);
        }
        if (refused.code() == ErrorCode.LEASE_LOST) {
            return new LeaseLostException(reason(refused), refused.message());
        }
        return new WhatnotException(refused.code(), outcome, refused.message(), refused.detail());
    }

    public static LossReason reason(Refused refused) {
        if (refused.detail() instanceof Detail.Ended ended) {
            return reason(ended.cause());
        }
        return refused.code() == ErrorCode.SESSION_EXPIRED ? LossReason.SESSION_ENDED : LossReason.EXPIRED;
    }

    /** The reason with its meaning. */
    public static String explain(LossReason why) {
        return why + ", "
                + switch (why) {
                    case UNPROVEN ->
                        "the cluster did not confirm it in time, as after a network failure or a long pause of this process";
                    case EXPIRED -> "its ttl has passed";
                    case SESSION_ENDED -> "the client's session has ended";
                    case REVOKED -> "an operator has ended it";
                    case MEMORY_LOST -> "the cluster has lost its memory";
                };
    }

    private static LossReason reason(Cause cause) {
        return switch (cause) {
            case EXPIRED -> LossReason.EXPIRED;
            case SESSION_ENDED -> LossReason.SESSION_ENDED;
            case ADMIN, REQUEST -> LossReason.REVOKED;
        };
    }

    /** Waits for a future of this library, and throws its failure unwrapped. */
    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw unwrapped(e);
        } catch (CancellationException e) {
            throw new IllegalStateException("the request was cancelled", e);
        }
    }

    /** Like {@link #await}. After an interrupt it cancels the future, or closes a result that came just before. */
    public static <T> T awaitOrClose(CompletableFuture<T> future, Consumer<T> close) throws InterruptedException {
        try {
            return await(future);
        } catch (InterruptedException e) {
            future.cancel(false);
            future.thenAccept(close);
            throw e;
        }
    }

    /** Like {@link #await}, but keeps waiting after an interrupt and restores the interrupt flag on return. */
    public static <T> T awaitUninterruptibly(CompletableFuture<T> future) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return await(future);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static RuntimeException unwrapped(ExecutionException e) {
        Throwable cause = e.getCause();
        if (cause instanceof WhatnotException failure) {
            // The caller's stack trace is useful; that of the thread that received the answer is not.
            failure.setStackTrace(new Throwable().getStackTrace());
            return failure;
        }
        return cause instanceof RuntimeException exception ? exception : new IllegalStateException(cause);
    }

    /** The exception for an answer that is not the wanted one. */
    public static WhatnotException failureOf(Result answer) {
        return answer instanceof Refused refused ? of(refused) : unexpected(answer);
    }
}
