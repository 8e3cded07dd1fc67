package io.whatnot.client.internal.lease.request;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.HeldLease;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Work that begins when a lease is granted. The lease is released when the work has ended, however it ends, and at once if
 * the work never begins.
 */
final class UnderLease {
    private UnderLease() {}

    /**
     * Begins the work once the lease is there.
     *
     * @param acquired the lease that was asked for
     * @param begin begins the work, and returns a stage that completes when the work has ended
     * @param abandoned run if a user completes the future before the work has ended
     * @return a future of what the work returns; it completes after the lease is closed
     */
    static <T extends @Nullable Object> CompletableFuture<T> start(
            CompletableFuture<LeaseContext> acquired,
            Function<LeaseContext, ? extends CompletionStage<T>> begin,
            Runnable abandoned) {
        ClientFuture<T> result = new ClientFuture<>(() -> {
            acquired.cancel(false); // does nothing once the lease is granted
            abandoned.run();
        });
        acquired.whenComplete((lease, failure) -> {
            if (lease == null) {
                result.fail(failure);
            } else if (result.isSettled()) {
                lease.releaseAsync();
            } else {
                begun(lease, begin).whenComplete((value, thrown) -> end(lease, result, value, thrown));
            }
        });
        return result;
    }

    private static <T extends @Nullable Object> void end(
            LeaseContext lease, ClientFuture<T> result, T value, @Nullable Throwable thrown) {
        try {
            HeldLease held = (HeldLease) lease;
            CompletableFuture<Void> closed = held.closeAsync();
            if (closed.isDone()) {
                result.settle(value, thrown);
            } else {
                ClientFuture.of(closed, held.context.callbacks()).whenComplete((_, _) -> result.settle(value, thrown));
            }
        } catch (RuntimeException | Error e) { // for example out of memory; the release itself is retried
            result.settle(value, thrown == null ? e : thrown);
        }
    }

    /** Starts the work. Never throws: a failure of the user's function fails the returned future. */
    private static <T extends @Nullable Object> CompletableFuture<T> begun(
            LeaseContext lease, Function<LeaseContext, ? extends CompletionStage<T>> begin) {
        CompletableFuture<T> ended = new CompletableFuture<>();
        try {
            CompletionStage<T> stage = begin.apply(lease);
            if (stage == null) {
                throw new NullPointerException("the function returned null instead of a stage");
            }
            stage.whenComplete((value, failure) -> {
                if (failure == null) {
                    ended.complete(value);
                } else {
                    ended.completeExceptionally(failure);
                }
            });
        } catch (Throwable e) { // also checked exceptions, which other languages than Java throw here
            ended.completeExceptionally(e);
        }
        return ended;
    }
}
