package io.whatnot.node.members.elastic.base;

import io.whatnot.core.time.Scheduler;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The one thread on which an instance decides, its clocks, and the way to the platform, whose calls block. */
public final class Loop implements Executor {
    static final long PLATFORM_MILLIS = 15_000;

    private final Scheduler scheduler;
    private final Executor platformCalls;
    private final LongSupplier timeOfDay;

    public Loop(Scheduler scheduler, Executor platformCalls, LongSupplier timeOfDay) {
        this.scheduler = scheduler;
        this.platformCalls = platformCalls;
        this.timeOfDay = timeOfDay;
    }

    /** Monotonic milliseconds. */
    public long now() {
        return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime());
    }

    /** A time before all that matter, from which differences don't overflow. */
    public long longAgo() {
        return now() - TimeUnit.DAYS.toMillis(365);
    }

    /** Milliseconds since 1970. */
    public long timeOfDay() {
        return timeOfDay.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        scheduler.schedule(0, task);
    }

    public Scheduler.Timer after(long millis, Runnable task) {
        return scheduler.schedule(millis, task);
    }

    /** For work that must go on after an {@link OutOfMemoryError}. */
    public Scheduler.Timer every(long millis, Runnable task) {
        return scheduler.repeat(millis, task);
    }

    /** Returns a future that completes on the loop. */
    public <T> CompletableFuture<T> back(CompletableFuture<T> elsewhere) {
        return elsewhere.whenCompleteAsync((result, failure) -> {}, this);
    }

    /** Calls the platform on another thread. The future completes on the loop, also if the call hangs. */
    public <T> CompletableFuture<T> platform(String method, Callable<T> call) {
        String name = "Peers." + method + "()";
        CompletableFuture<T> result = new CompletableFuture<>();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try {
                return result.complete(Objects.requireNonNull(call.call(), "it has returned null"));
            } catch (IOException e) {
                return result.completeExceptionally(e);
            } catch (Exception | LinkageError e) {
                return result.completeExceptionally(new IOException(name + " has failed: " + e, e));
            }
        });
        Scheduler.Timer limit = after(PLATFORM_MILLIS, () -> {
            result.completeExceptionally(
                    new IOException(name + " did not answer within " + PLATFORM_MILLIS / 1_000 + " s"));
            task.cancel(true);
        });
        try {
            platformCalls.execute(task);
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new IOException("too many calls to the platform are unanswered", e));
        }
        return back(result).whenComplete((done, failure) -> limit.cancel());
    }

    /** The text of a failure, without the wrappers of futures. */
    public static String reason(Throwable failure) {
        Throwable cause = cause(failure);
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
