package io.whatnot.client.internal.recipe;

import io.whatnot.client.Namespace;
import io.whatnot.client.RateLimiter;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.recipe.PermitQueue.Caller;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** A rate limiter. It has no state: all objects of a client for the same limit share one {@link PermitQueue}. */
public final class SharedRateLimiter implements RateLimiter {
    private static final long FOREVER_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final RecipeContext recipes;
    private final GrantedPermits permits;

    public SharedRateLimiter(
            RecipeContext recipes,
            IntPredicate mayHaveLevel,
            Namespace namespace,
            AbsolutePath path,
            int limit,
            Duration period) {
        if (path.isRoot()) {
            throw new IllegalArgumentException(
                    "a rate limiter can't use the root; choose a path such as /limits/mails");
        }
        if (limit < 1) {
            throw new IllegalArgumentException("the limit is " + limit + " permits, but must be at least 1");
        }
        long millis = Durations.millis(Objects.requireNonNull(period, "period must not be null"));
        if (millis < LeaseCommand.TTL_MILLIS_MIN || millis > ElementCommand.TTL_MILLIS_MAX) {
            throw new IllegalArgumentException("the period of the limit is " + ReadableDuration.of(period)
                    + ", but must be from 100 ms to ten years");
        }
        this.recipes = recipes;
        this.permits = new GrantedPermits(mayHaveLevel, namespace, path.toString(), limit, Duration.ofMillis(millis));
    }

    @Override
    public void acquire(int count) throws InterruptedException {
        await(() -> acquireAsync(count));
    }

    @Override
    public boolean tryAcquire(int count, Duration atMost) throws InterruptedException {
        return await(() -> tryAcquireAsync(count, atMost));
    }

    private static <T> T await(Supplier<CompletableFuture<T>> request) throws InterruptedException {
        if (Thread.interrupted()) { // before the request, which would use up permits
            throw new InterruptedException();
        }
        return Errors.awaitOrClose(request.get(), used -> {});
    }

    @Override
    public CompletableFuture<Void> acquireAsync(int count) {
        return ask(count, FOREVER_MILLIS, granted -> null);
    }

    @Override
    public CompletableFuture<Boolean> tryAcquireAsync(int count, Duration atMost) {
        long waitMillis = Durations.millis(Objects.requireNonNull(atMost, "atMost must not be null"));
        if (waitMillis < 0 || waitMillis > LeaseCommand.TTL_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "the time to wait is " + ReadableDuration.of(atMost) + ", but must be from 0 to a day");
        }
        return ask(count, waitMillis, granted -> granted);
    }

    private <T> CompletableFuture<T> ask(int count, long waitMillis, Function<Boolean, T> answer) {
        if (count < 1 || count > permits.limit()) {
            throw new IllegalArgumentException("permits is " + count + ", but must be from 1 to " + permits.limit()
                    + ", which is the limit at " + permits.path());
        }
        ClientContext context = recipes.client;
        Caller caller =
                context.lock().get(() -> PermitQueue.of(recipes, permits).add(count, waitMillis));
        return ClientFuture.of(
                caller.granted.thenApply(answer),
                context.callbacks(),
                () -> context.lock().run(() -> caller.answer(false)),
                _ -> {});
    }

    @Override
    public String toString() {
        return "rate limiter at " + permits.path();
    }
}
