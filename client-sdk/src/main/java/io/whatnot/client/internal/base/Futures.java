package io.whatnot.client.internal.base;

import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Small steps for chains of futures. */
public final class Futures {
    private Futures() {}

    /** An exception of the step fails the future. */
    public static <T extends @Nullable Object> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public static boolean hasCode(Throwable failure, ErrorCode... codes) {
        return causeOf(failure) instanceof WhatnotException refusal
                && List.of(codes).contains(refusal.code());
    }

    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
