package io.whatnot.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future as users get it. The library completes it on a thread where users' code may run. Users may complete it first: by
 * {@code cancel}, {@code orTimeout}, {@code complete} or any other way. Then the library learns of it before any callback of
 * the users runs, so that it can withdraw the request even if such a callback blocks.
 *
 * @param <T> the type of its value
 */
public final class ClientFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private final Runnable abandoned;
    private final AtomicBoolean settled = new AtomicBoolean();

    /**
     * A future that {@link #settle} completes.
     *
     * @param abandoned run once if a user completes it first
     */
    public ClientFuture(Runnable abandoned) {
        this.abandoned = abandoned;
    }

    /** A future that follows another; completing it stops nothing. */
    public static <T extends @Nullable Object> CompletableFuture<T> of(
            CompletableFuture<T> source, Executor callbacks) {
        return of(source, callbacks, () -> {}, value -> {});
    }

    /**
     * A future that follows another.
     *
     * @param abandoned run once if a user completes the new future first
     * @param unused given the value of the source if a user completed the new future first
     */
    public static <T extends @Nullable Object> CompletableFuture<T> of(
            CompletableFuture<? extends T> source, Executor callbacks, Runnable abandoned, Consumer<T> unused) {
        ClientFuture<T> future = new ClientFuture<>(abandoned);
        source.whenCompleteAsync(
                (value, failure) -> {
                    if (!future.settle(value, failure) && failure == null) {
                        unused.accept(value);
                    }
                },
                callbacks);
        return future;
    }

    /** Completes it with a value, or with a failure if there is one. Returns false if a user was first. */
    public boolean settle(T value, @Nullable Throwable failure) {
        if (failure != null) {
            return fail(failure);
        }
        return settled.compareAndSet(false, true) && super.complete(value); // a user may have been faster even now
    }

    /** Completes it with a failure. Returns false if a user was first. */
    public boolean fail(Throwable failure) {
        return settled.compareAndSet(false, true)
                && super.completeExceptionally(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
    }

    /** Whether it is complete, or about to be. */
    public boolean isSettled() {
        return settled.get();
    }

    private void abandon() {
        if (settled.compareAndSet(false, true)) {
            abandoned.run();
        }
    }

    // ---- the ways in which users complete a future

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        abandon();
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean complete(T value) {
        abandon();
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        abandon();
        return super.completeExceptionally(failure);
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        executor.execute(() -> {
            try {
                complete(supplier.get());
            } catch (Throwable e) { // as the JDK's own method does
                completeExceptionally(e);
            }
        });
        return this;
    }

    @Override
    public void obtrudeValue(T value) {
        abandon();
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        abandon();
        super.obtrudeException(failure);
    }
}
